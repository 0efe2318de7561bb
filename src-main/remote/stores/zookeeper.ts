/** Reads the nodes of a ZooKeeper ensemble as keys. */
import { isUtf8 } from 'node:buffer';
import type { Stat } from 'node-zookeeper-client';
import { batches } from '#base/batches.ts';
import { untilAborted } from '#base/until-aborted.ts';
import type { ZooKeeperAcl, ZooKeeperMetadata } from '#contract/keys/metadata.ts';
import { driverMessage } from '#messages/store-drivers.ts';
import { failure } from '../failure.ts';
import type {
  ChildCount,
  KeyBatch,
  ReadOptions,
  ReadResult,
  StoreInfo,
  TreeStore,
  ZooKeeperOptions,
} from './key-store.ts';
import { Failover, isTransient, type StoreLink } from './store-link.ts';
import { type AclEntry, ZooKeeperSession } from './zookeeper-session.ts';

/** The nodes that one call requests at a time. A server stops reading at 1,000 outstanding requests by default. */
const PIPELINE_NODES = 500;
/** Holds the server's quotas and configuration. */
const SERVER_SUBTREE = '/zookeeper';
/** A server closes the connection on a request above jute.maxbuffer, so no node has a longer path. */
const MAX_PATH_BYTES = 1_000_000;
/** The letters of zkCli, with their bits. */
const PERMISSIONS = Object.entries({ c: 4, d: 8, r: 1, w: 2, a: 16 });

export class ZooKeeperStore implements TreeStore {
  readonly #options: ZooKeeperOptions;
  /** Without a trailing slash. */
  readonly #chroot: string;
  readonly #servers: Failover;
  readonly #closed = new AbortController();
  #session: ZooKeeperSession | undefined;
  #opening: Promise<ZooKeeperSession> | undefined;
  readonly #versions = new WeakMap<ZooKeeperSession, Promise<string | null>>();

  constructor(options: ZooKeeperOptions) {
    this.#options = options;
    this.#chroot = options.chroot.replace(/\/$/, '');
    this.#servers = new Failover('ZooKeeper', options);
  }

  /** ZooKeeper accepts any digest login. A wrong password shows only as a node that cannot be read. */
  probe(signal: AbortSignal): Promise<StoreInfo> {
    return this.#run(signal, async (session) => {
      if ((await this.#root(session)) === 'denied') {
        const message = driverMessage('rootDenied', { path: this.#path('/') });
        throw failure('PermissionDenied', message, driverMessage('rootDeniedHint'));
      }
      const version = this.#versions.getOrInsertComputed(session, () =>
        serverVersion(session.link, this.#closed.signal),
      );
      return { version: await version };
    });
  }

  /** Walks depth first, so that it holds only the unvisited siblings of the current nodes. */
  async *list(prefix: Buffer, signal: AbortSignal): AsyncIterable<KeyBatch> {
    const { unvisited, ...first } = await this.#run(signal, (session) =>
      this.#start(session, prefix),
    );
    if (first.keys.length + first.unreadable.length > 0) yield first;
    while (unvisited.length > 0) {
      const keys = unvisited.splice(-PIPELINE_NODES);
      const replies = await this.#run(signal, (session) =>
        Promise.all(keys.map((key) => session.children(this.#path(key)))),
      );
      const batch: KeyBatch = { keys: [], unreadable: [] };
      for (const [i, reply] of replies.entries()) {
        if (reply === 'missing') continue;
        const key = keys[i] as string;
        batch.keys.push(Buffer.from(key));
        if (reply === 'denied') batch.unreadable.push(Buffer.from(key));
        else for (const name of reply.value) unvisited.push(`${key}/${name}`);
      }
      yield batch;
    }
  }

  async level(prefix: Buffer, signal: AbortSignal): Promise<KeyBatch> {
    const { keys, unreadable, unvisited } = await this.#run(signal, (session) =>
      this.#start(session, prefix),
    );
    return { keys: [...keys, ...unvisited.map((key) => Buffer.from(key))], unreadable };
  }

  childCounts(keys: readonly Buffer[], signal: AbortSignal): Promise<ChildCount[]> {
    return this.#forEach(keys, signal, async (session, key) => {
      const stat = await session.stat(this.#path(key.toString()));
      return typeof stat === 'string' ? stat : stat.numChildren;
    });
  }

  read(keys: readonly Buffer[], { signal, withAcl = false }: ReadOptions): Promise<ReadResult[]> {
    return this.#forEach(keys, signal, (session, key) => this.#readNode(session, key, withAcl));
  }

  close(): void {
    this.#closed.abort(failure('Cancelled', driverMessage('closed', { store: 'ZooKeeper' })));
    this.#session?.close(this.#closed.signal.reason);
  }

  /** Finds the topmost nodes that match a prefix: children of the node that its last slash ends. */
  async #start(
    session: ZooKeeperSession,
    prefix: Buffer,
  ): Promise<KeyBatch & { unvisited: string[] }> {
    const found = { keys: [] as Buffer[], unreadable: [] as Buffer[], unvisited: [] as string[] };
    const root = await this.#root(session);
    const full = prefix.length === 0 ? Buffer.from('/') : prefix;
    const slashAt = full.lastIndexOf('/');
    const parent = full.subarray(0, Math.max(slashAt, 1));
    if (slashAt < 0 || !this.#isKey(parent)) return found;
    if (full.length === 1 && root !== 'denied' && root.dataLength > 0) found.keys.push(parent);
    const reply = await session.children(this.#path(parent.toString()));
    if (reply === 'denied') {
      found.unreadable.push(parent);
      // ACLs are not inherited, so a child that the prefix names exactly may still be readable.
      if (full.length > parent.length && this.#isKey(full)) found.unvisited.push(full.toString());
    } else if (reply !== 'missing') {
      const folder = full.subarray(0, slashAt + 1).toString();
      const matches = (key: Buffer) =>
        key.subarray(0, full.length).equals(full) && this.#isKey(key);
      found.unvisited = reply.value
        .map((name) => folder + name)
        .filter((key) => matches(Buffer.from(key)));
    }
    return found;
  }

  /** Throws NotFound if the chroot does not exist, which would otherwise look like an empty store. */
  async #root(session: ZooKeeperSession): Promise<Stat | 'denied'> {
    const path = this.#path('/');
    const reply = isPath(path) ? await session.data(path) : 'missing';
    if (reply !== 'missing') return reply === 'denied' ? reply : reply.stat;
    throw failure('NotFound', driverMessage('noChroot', { path }), driverMessage('noChrootHint'));
  }

  async #readNode(session: ZooKeeperSession, key: Buffer, withAcl: boolean): Promise<ReadResult> {
    const path = this.#path(key.toString());
    if (!isNodeName(key) || !isPath(path)) return 'missing';
    const [data, acl] = await Promise.all([session.data(path), withAcl ? session.acl(path) : null]);
    if (typeof data === 'string') return data;
    if (key.length === 1 && data.stat.dataLength === 0) return 'missing';
    const entries = acl === null || typeof acl === 'string' ? null : acl.value.map(toAcl);
    return { value: data.value ?? Buffer.alloc(0), metadata: toMetadata(data.stat, entries) };
  }

  #isKey(key: Buffer): boolean {
    return isNodeName(key) && !`${this.#path(key.toString())}/`.startsWith(`${SERVER_SUBTREE}/`);
  }

  #path(key: string): string {
    return key === '/' ? this.#chroot || '/' : this.#chroot + key;
  }

  /** Sends the requests for many keys, in pipelined groups. */
  async #forEach<T>(
    keys: readonly Buffer[],
    signal: AbortSignal,
    read: (session: ZooKeeperSession, key: Buffer) => Promise<T>,
  ): Promise<T[]> {
    const results: T[] = [];
    for (const group of batches(keys, () => 1, PIPELINE_NODES)) {
      const readAll = (session: ZooKeeperSession) =>
        Promise.all(group.map((key) => read(session, key)));
      results.push(...(await this.#run(signal, readAll)));
    }
    return results;
  }

  /**
   * Runs reads in a session, after a sync, because a follower or observer serves its own copy however old it is. If the
   * session is lost or has expired, repeats them once in a new one.
   */
  async #run<T>(signal: AbortSignal, reads: (session: ZooKeeperSession) => Promise<T>): Promise<T> {
    signal.throwIfAborted();
    const synced = async (session: ZooKeeperSession): Promise<T> =>
      (await Promise.all([session.sync(), reads(session)]))[1];
    const session = await untilAborted(this.#connect(), signal);
    try {
      return await untilAborted(synced(session), signal);
    } catch (error) {
      if (signal.aborted || !isTransient(error)) throw error;
      return untilAborted(this.#connect().then(synced), signal);
    }
  }

  async #connect(): Promise<ZooKeeperSession> {
    const { signal } = this.#closed;
    signal.throwIfAborted();
    if (this.#session?.isOpen) return this.#session;
    const open = async (link: StoreLink) => {
      this.#session = await ZooKeeperSession.open(link, this.#options.digest, signal);
      if (signal.aborted) this.#session.close(signal.reason);
      return this.#session;
    };
    this.#opening ??= this.#servers.run(open).finally(() => {
      this.#opening = undefined;
    });
    return this.#opening;
  }
}

function isNodeName(key: Buffer): boolean {
  return key.length <= MAX_PATH_BYTES && isUtf8(key) && isPath(key.toString());
}

function isPath(text: string): boolean {
  return text === '/' || (text.startsWith('/') && !/\/\.{0,2}(\/|$)/.test(text));
}

/** Sends `srvr`, the only four-letter command that servers allow by default. Returns null if it fails. */
async function serverVersion(link: StoreLink, signal: AbortSignal): Promise<string | null> {
  const socket = await link.open(signal).catch(() => null);
  if (socket === null) return null;
  const watchdog = link.watchdog(() => socket.destroy());
  const response = new Promise<string>((resolve) => {
    socket.once('data', (chunk: Buffer) => resolve(chunk.toString()));
    socket.once('close', () => resolve(''));
    socket.write('srvr');
  });
  const text = await untilAborted(response, signal).catch(() => '');
  watchdog.stop();
  socket.destroy();
  return /version: (\d+(?:\.\d+)+)/i.exec(text)?.[1] ?? null;
}

function toMetadata(stat: Stat, acl: ZooKeeperAcl[] | null): ZooKeeperMetadata {
  const hex = (long: Buffer) => `0x${long.readBigUInt64BE().toString(16)}`;
  const owner = hex(stat.ephemeralOwner);
  return {
    store: 'zookeeper',
    createdZxid: hex(stat.czxid),
    modifiedZxid: hex(stat.mzxid),
    createdAtMs: Number(stat.ctime.readBigInt64BE()),
    modifiedAtMs: Number(stat.mtime.readBigInt64BE()),
    dataVersion: stat.version,
    childVersion: stat.cversion,
    aclVersion: stat.aversion,
    childCount: stat.numChildren,
    ephemeralOwner: owner === '0x0' ? null : owner,
    acl,
  };
}

function toAcl({ perms, id: { scheme, id } }: AclEntry): ZooKeeperAcl {
  const letters = PERMISSIONS.filter(([, bit]) => perms & bit).map(([letter]) => letter);
  return {
    scheme,
    id: scheme === 'digest' ? id.replace(/:.*/s, '') : id,
    permissions: letters.join(''),
  };
}
