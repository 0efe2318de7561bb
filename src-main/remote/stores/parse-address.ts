// Separate from open-store.ts, so that a command can check an address without loading gRPC.
import { readStoreAddress, type StoreAddress } from '#contract/clusters/store-address.ts';
import { storesMessage } from '#messages/stores.ts';
import { failure } from '../failure.ts';

/** Throws InvalidArgument. The message omits the text, because it may contain a password. */
export function parseStoreAddress(text: string): StoreAddress {
  const address = readStoreAddress(text);
  if (address !== null) return address;
  throw failure(
    'InvalidArgument',
    storesMessage('invalidAddress'),
    storesMessage('invalidAddressHint'),
  );
}
