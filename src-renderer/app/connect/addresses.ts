import { hasWrongPort, readAddress } from '../../../src-main/contract/clusters/address.ts';
import { MAX_ENDPOINTS } from '../../lib/limits.ts';

export type AddressProblem =
  | { key: 'errNone' }
  | { key: 'errAddress' | 'errPort'; address: string }
  | { key: 'errTooMany' };

/** Splits a list of addresses at commas, semicolons and whitespace. */
export function splitAddresses(text: string): string[] {
  return text.split(/[\s,;，、]+/u).filter((part) => part !== '');
}

export function addressProblem(text: string): AddressProblem | null {
  const addresses = splitAddresses(text);
  if (addresses.length === 0) return { key: 'errNone' };
  if (addresses.length > MAX_ENDPOINTS) return { key: 'errTooMany' };
  const wrong = addresses.find((address) => readAddress(address) === null);
  if (wrong === undefined) return null;
  return { key: hasWrongPort(wrong) ? 'errPort' : 'errAddress', address: wrong };
}

export function isLoopback(address: string): boolean {
  return /^(?:http:\/\/)?(?:localhost|127[\d.]+|\[::1\])(?::\d+)?\/?$/i.test(address);
}
