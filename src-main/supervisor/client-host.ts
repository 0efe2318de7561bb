/** Resolves a client host, and derives the node flags that open a cluster to it. Test clusters use this too. */
import { lookup } from 'node:dns/promises';
import { CodedError } from '#base/errors.ts';
import {
  isDefaultHost,
  isLoopbackAddress,
  isWildcard,
  parseClientHost,
  urlOn,
} from '#common/clusters/client-host.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import { clientHostMessage } from '#messages/client-host.ts';
import { supervisorError } from './errors.ts';
import { LOOPBACK } from './layout.ts';
import { isOwnAddress, ownAddresses } from './ports/own-addresses.ts';

/** A node has this flag if, and only if, its cluster has a client host. */
export const WHITELIST_FLAG = '--host-whitelist';
const DOCKER_HOST_NAME = 'host.docker.internal';
const DOCKER_BRIDGE = 'docker0';

/**
 * Returns undefined for the default. A name is resolved only here, so that a later change in DNS cannot open the cluster
 * to another network. Throws InvalidArgument, AddressUnavailable.
 */
export async function resolveClientHost(text: string): Promise<ClientHost | undefined> {
  const typed = parseClientHost(text);
  if ('error' in typed) throw new CodedError('InvalidArgument', typed.error, { hint: typed.hint });
  if (isDefaultHost(typed)) return undefined;
  const { name } = typed;
  const address = typed.address ?? (await addressOf(name));
  if (address === undefined) {
    throw new CodedError('InvalidArgument', clientHostMessage('unknownName', { name }), {
      hint: clientHostMessage('unknownNameHint', { name }),
    });
  }
  const host = { name, address };
  await requireAddress(host);
  return host;
}

async function addressOf(name: string): Promise<string | undefined> {
  if (name === DOCKER_HOST_NAME) {
    // Docker Desktop forwards to the loopback interface, although on Windows the name resolves to the LAN address.
    if (process.platform !== 'linux') return LOOPBACK;
    return ownAddresses().find(({ device }) => device === DOCKER_BRIDGE)?.address;
  }
  const found = await lookup(name, { all: true }).catch(() => []);
  for (const { address } of found.sort((a, b) => a.family - b.family)) {
    // Many systems map their own name to a loopback address, which a container cannot reach.
    const isUsable = !isLoopbackAddress(address) && !isWildcard(address);
    if (isUsable && (await isOwnAddress(address))) return address;
  }
  return undefined;
}

/** Throws AddressUnavailable if this machine does not have the address now, as when Docker has not started yet. */
export async function requireAddress(host: ClientHost | undefined): Promise<void> {
  if (host === undefined || (await isOwnAddress(host.address))) return;
  const addresses = ownAddresses()
    .map(({ address, device }) => `${address} (${device})`)
    .join(', ');
  throw supervisorError(
    'AddressUnavailable',
    clientHostMessage('missingAddress', { address: host.address, addresses }),
    { hint: clientHostMessage('missingAddressHint') },
  );
}

/** Returns the addresses of a node's client port. They always cover 127.0.0.1, where the app connects. */
export function listenAddresses(host: ClientHost | undefined): string[] {
  if (host === undefined || host.address === LOOPBACK) return [LOOPBACK];
  return isWildcard(host.address) ? [host.address] : [LOOPBACK, host.address];
}

/** Returns the value of --listen-client-urls. */
export function listenUrls(host: ClientHost | undefined, loopbackUrl: string): string {
  return listenAddresses(host)
    .map((address) => urlOn(address, loopbackUrl))
    .join();
}

/** Returns the names under which clients may reach the nodes, for their certificate and for --host-whitelist. */
export function serverNames(host: ClientHost | undefined): string[] {
  const added = host === undefined ? [] : [host.name, host.address];
  return [...new Set([LOOPBACK, '::1', 'localhost', ...added])].filter((one) => !isWildcard(one));
}

/** Returns the flags that keep web pages and Raftdeck's own RPCs away from an opened address. */
export function protectionFlags(host: ClientHost | undefined, engine: 'etcd' | 'own'): string[] {
  if (host === undefined) return [];
  // After DNS rebinding a page sends a GET request without an Origin header, so only its Host header reveals it.
  const flags = [WHITELIST_FLAG, serverNames(host).join()];
  return engine === 'etcd' ? flags : [...flags, '--experimental-private-rpcs'];
}
