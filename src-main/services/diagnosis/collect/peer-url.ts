import { hostname, networkInterfaces } from 'node:os';
import { readAddress } from '#contract/clusters/address.ts';
import { hostAndPort, isLoopback, isSocketPath, parseEndpoint } from '#remote/endpoint.ts';
import type { MemberSnapshot } from '../rules/observations.ts';

/**
 * Returns the URL at which to read a member's peer certificate, if it has one with TLS. The loopback address of another
 * host is left out, because it could lead to an unrelated server here.
 */
export function peerTlsUrlOf({
  url,
  peerUrls,
}: Pick<MemberSnapshot, 'url' | 'peerUrls'>): string | undefined {
  return peerUrls
    .filter((peerUrl) => readAddress(peerUrl)?.scheme === 'https')
    .find((peerUrl) => !isLoopback(parseEndpoint(peerUrl)) || isOnThisHost(url));
}

function isOnThisHost(url: string): boolean {
  if (url === '') return false;
  const endpoint = parseEndpoint(url);
  if (isLoopback(endpoint) || isSocketPath(endpoint.address)) return true;
  const { host } = hostAndPort(endpoint.address);
  const interfaces = Object.values(networkInterfaces()).flat();
  return (
    host.toLowerCase() === hostname().toLowerCase() ||
    interfaces.some((one) => one?.address === host)
  );
}
