/** The IP addresses of this machine. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { endianness, networkInterfaces } from 'node:os';
import { systemErrorCode } from '#base/errors.ts';
import { orElse } from '#base/or-else.ts';
import { ipAddressOf } from '#common/clusters/client-host.ts';

export interface OwnAddress {
  address: string;
  /** The name of the network interface. */
  device: string;
}

/** Tests by binding, because no list of addresses is complete. Other errors are left to the caller's own bind. */
export async function isOwnAddress(host: string): Promise<boolean> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen({ host, port: 0, exclusive: true }), 'listening');
    return true;
  } catch (error) {
    return !['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EINVAL'].includes(systemErrorCode(error) ?? '');
  } finally {
    server.close();
  }
}

/** Lists the addresses that a server can listen on, IPv4 first. */
export function ownAddresses(): OwnAddress[] {
  const listed = Object.entries(networkInterfaces()).flatMap(([device, infos = []]) =>
    infos.map(({ address }) => ({ address, device })),
  );
  const unlisted = routedAddresses().filter(({ address }) =>
    listed.every((one) => one.address !== address),
  );
  const isIpv6 = ({ address }: OwnAddress) => Number(address.includes(':'));
  return [...listed, ...unlisted]
    .filter(({ address }) => ipAddressOf(address) !== undefined)
    .sort((a, b) => isIpv6(a) - isIpv6(b));
}

/**
 * Returns the IPv4 addresses in Linux's routing tables. Node.js omits interfaces without a carrier, and a bridge has
 * none until its first container starts.
 */
function routedAddresses(): OwnAddress[] {
  const networks = procLines('route')
    .slice(1)
    .map((line) => line.split(/\s+/))
    .map(([device = '', network = '', , , , , , mask = '']) => ({
      device,
      network: fromHex(network),
      mask: fromHex(mask),
    }))
    .filter(({ mask }) => mask !== 0)
    .sort((a, b) => b.mask - a.mask);
  const trie = procLines('fib_trie').join('\n');
  const local = [...trie.matchAll(/([\d.]+)\n\s*\/32 host LOCAL/g)].map(([, found = '']) => found);
  return [...new Set(local)].flatMap((address) => {
    const bits = Buffer.from(address.split('.').map(Number)).readUInt32BE();
    const route = networks.find(({ network, mask }) => (bits & mask) >>> 0 === network);
    return route === undefined ? [] : [{ address, device: route.device }];
  });
}

/** The kernel prints an address as a number in the machine's byte order. */
function fromHex(text: string): number {
  const bytes = Buffer.from(text.padStart(8, '0'), 'hex');
  return endianness() === 'LE' ? bytes.readUInt32LE() : bytes.readUInt32BE();
}

function procLines(name: string): string[] {
  // Only Linux has these files.
  return orElse(() => readFileSync(`/proc/net/${name}`, 'latin1').trim().split('\n'), []);
}
