import { hasWrongPort, readAddress } from '../../../src-main/contract/clusters/address.ts';
import { productOf, readStoreAddress } from '../../../src-main/contract/clusters/store-address.ts';
import { MAX_ENDPOINTS } from '../../lib/limits.ts';

export type AddressProblem =
  | { key: 'errNone' }
  | { key: 'errAddress' | 'errPort' | 'errStore'; address: string }
  | { key: 'errTooMany' };

/** Splits a list of addresses at commas, semicolons and whitespace. A ZooKeeper or Consul address stays whole. */
export function splitAddresses(text: string): string[] {
  if (productOf(text) !== undefined) return [text.trim()];
  return text.split(/[\s,;，、]+/u).filter((part) => part !== '');
}

export function addressProblem(text: string): AddressProblem | null {
  const addresses = splitAddresses(text);
  if (addresses.length === 0) return { key: 'errNone' };
  if (productOf(text) !== undefined) {
    return readStoreAddress(text) === null ? { key: 'errStore', address: '' } : null;
  }
  if (addresses.length > MAX_ENDPOINTS) return { key: 'errTooMany' };
  const wrong = addresses.find((address) => readAddress(address) === null);
  if (wrong === undefined) return null;
  return { key: hasWrongPort(wrong) ? 'errPort' : 'errAddress', address: wrong };
}

export function isLoopback(address: string): boolean {
  const store = readStoreAddress(address);
  if (store !== null) return store.servers.every(isLoopback);
  return /^(?:http:\/\/)?(?:localhost|127[\d.]+|\[::1\])(?::\d+)?\/?$/i.test(address);
}
