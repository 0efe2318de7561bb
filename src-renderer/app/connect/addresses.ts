import { hasWrongPort, isEndpoint, readSocket } from '#contract/clusters/address.ts';
import { productOf, readStoreAddress } from '#contract/clusters/store-address.ts';
import { MAX_ENDPOINTS } from '#lib/limits.ts';

export type AddressProblem =
  | { key: 'errNone' }
  | { key: 'errAddress' | 'errPort' | 'errStore'; address: string }
  | { key: 'errTooMany' };

/** Whitespace that is followed by another address, and so is not part of a socket's path. */
const NEXT_ADDRESS = /\s+(?=unixs?:|https?:\/\/|[\w.:[\]-]+:\d+(?:\s|$))/i;

/** Many applications name a cluster as `etcd://host:port,host:port/prefix`. The group has the addresses. */
const ETCD_SCHEME =
  /(?<![^\s,;])etcd(?:v?3)?:\/\/([^\s/?@]+?)(?:[/?][^\s,;]*|(?=\s|$|[,;]etcd(?:v?3)?:\/\/))/gi;

/**
 * Splits a list of addresses at commas, semicolons and whitespace. A ZooKeeper or Consul address stays whole, and the
 * path of a socket may contain spaces.
 */
export function splitAddresses(text: string): string[] {
  if (productOf(text) !== undefined) return [text.trim()];
  return text
    .replaceAll('：', ':')
    .replace(ETCD_SCHEME, '$1')
    .split(/[\n,;，；、]/u)
    .flatMap((part) => part.trim().split(NEXT_ADDRESS))
    .flatMap((part) => (readSocket(part) === null ? part.split(/\s+/) : part))
    .filter((part) => part !== '');
}

export function addressProblem(text: string): AddressProblem | null {
  const addresses = splitAddresses(text);
  if (addresses.length === 0) return { key: 'errNone' };
  if (productOf(text) !== undefined) {
    return readStoreAddress(text) === null ? { key: 'errStore', address: '' } : null;
  }
  if (addresses.length > MAX_ENDPOINTS) return { key: 'errTooMany' };
  const wrong = addresses.find((address) => !isEndpoint(address));
  if (wrong === undefined) return null;
  return { key: hasWrongPort(wrong) ? 'errPort' : 'errAddress', address: wrong };
}

/** Returns whether a direct connection to the address stays on this machine. */
export function isLoopback(address: string): boolean {
  if (readSocket(address) !== null) return true;
  const store = readStoreAddress(address);
  if (store !== null) return store.servers.every(isLoopback);
  return /^(?:http:\/\/)?(?:localhost|127[\d.]+|\[::1\])(?::\d+)?\/?$/i.test(address);
}
