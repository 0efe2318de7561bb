/**
 * Gives grpc-js the addresses of one connection attempt. grpc-js passes each address to `net.connect`, so an address
 * with a signal is the only way to close a socket that is still connecting.
 */
import { lookup } from 'node:dns/promises';
import { type ChannelOptions, experimental } from '@grpc/grpc-js';
import { hostAndPort } from '../endpoint.ts';

const SCHEME = 'raftdeck';
const ADDRESSES_OPTION = 'raftdeck.addresses';

/** The target of every client. The option that `withAddresses` returns decides where it connects. */
export const FIXED_TARGET: string = `${SCHEME}:endpoint`;

export type DialAddress = experimental.SubchannelAddress & { signal: AbortSignal };

export function withAddresses(addresses: () => readonly DialAddress[]): ChannelOptions {
  return { [ADDRESSES_OPTION]: addresses };
}

/** Returns the addresses of host:port, or the local socket if there is one. Throws the error of the DNS lookup. */
export async function resolveAddresses(
  address: string,
  socketPath: string | null,
  signal: AbortSignal,
): Promise<DialAddress[]> {
  if (socketPath !== null) return [{ path: socketPath, signal }];
  const { host, port } = hostAndPort(address);
  return (await lookupOnce(host)).map((found) => ({ host: found, port, signal }));
}

const lookups = new Map<string, Promise<string[]>>();

/** A lookup cannot be cancelled and occupies a thread of Node's pool, so concurrent attempts share one. */
function lookupOnce(host: string): Promise<string[]> {
  return lookups.getOrInsertComputed(host, () =>
    lookup(host, { all: true })
      .then((found) => found.map(({ address }) => address))
      .finally(() => lookups.delete(host)),
  );
}

class FixedResolver implements experimental.Resolver {
  readonly #listener: experimental.ResolverListener;
  readonly #addresses: () => readonly DialAddress[];
  #isReported = false;
  #isDestroyed = false;

  constructor(_target: unknown, listener: experimental.ResolverListener, options: ChannelOptions) {
    this.#listener = listener;
    this.#addresses = options[ADDRESSES_OPTION];
  }

  static getDefaultAuthority(): string {
    return 'localhost';
  }

  updateResolution(): void {
    if (this.#isReported) return;
    this.#isReported = true;
    // grpc-js requires an asynchronous call, and would revive a closed channel.
    process.nextTick(() => {
      if (this.#isDestroyed) return;
      const value = this.#addresses().map((address) => ({ addresses: [address] }));
      this.#listener({ ok: true, value }, {}, null, '');
    });
  }

  destroy(): void {
    this.#isDestroyed = true;
  }
}

experimental.registerResolver(SCHEME, FixedResolver);
