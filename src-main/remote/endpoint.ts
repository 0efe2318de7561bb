import { CodedError } from '../base/errors.ts';
import { readAddress } from '../contract/clusters/address.ts';
import type { ContractErrorCode } from '../contract/errors.ts';
import { remoteMessage } from '../messages/remote.ts';

export interface Endpoint {
  /** The canonical form, scheme://host:port. */
  url: string;
  /** host:port, the host in brackets if it is an IPv6 address. */
  address: string;
  secure: boolean;
}

/** Parses an endpoint. The default scheme is http. Throws InvalidArgument. */
export function parseEndpoint(text: string): Endpoint {
  const found = readAddress(text);
  if (found === null) {
    throw new CodedError<ContractErrorCode>(
      'InvalidArgument',
      remoteMessage('invalidEndpoint', { text }),
    );
  }
  const { scheme, address } = found;
  return { url: `${scheme ?? 'http'}://${address}`, address, secure: scheme === 'https' };
}

export function isLoopback(endpoint: Endpoint): boolean {
  return /^(127\.\d+\.\d+\.\d+|localhost|\[::1\]):\d+$/.test(endpoint.address);
}

/** Splits host:port. An IPv6 host loses its brackets, as the socket API requires. */
export function hostAndPort(address: string): { host: string; port: number } {
  const at = address.lastIndexOf(':');
  const host = address.slice(0, at).replace(/^\[|\]$/g, '');
  return { host, port: Number(address.slice(at + 1)) };
}
