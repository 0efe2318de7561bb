/**
 * One ZooKeeper session on one connection. node-zookeeper-client speaks the protocol, over a connection that we give it.
 *
 * The library's own connection handling cannot use a tunnel or TLS, has no timeouts, retries forever, and throws from a
 * socket's event handler if a response is malformed. So this class replaces it, which is why package.json pins the
 * version. A reader has no watches or ephemeral nodes, so a lost session is never resumed: the store opens a new one.
 */
import type { Duplex } from 'node:stream';
import zookeeper, { type Client, type Stat } from 'node-zookeeper-client';
import { driverMessage } from '#messages/store-drivers.ts';
import { failure } from '../failure.ts';
import type { ZooKeeperOptions } from './key-store.ts';
import { MAX_RESPONSE_BYTES, type StoreLink, type Watchdog } from './store-link.ts';

/** The parts of the library's ConnectionManager that its own socket would drive. */
interface ConnectionManager {
  socket: {
    write(packet: Buffer): boolean;
    destroy(): void;
    /** Schedules the next ping. */
    setTimeout(delayMs: number, ping: () => void): void;
  };
  queue(request: RawRequest, done: (error: unknown) => void): void;
  setState(state: number): void;
  onSocketConnected(): void;
  onSocketData(packet: Buffer): void;
}

/** The library assigns `xid` before it serializes the request, and decodes the response by `type`. */
interface RawRequest {
  header: { xid: number; type: number };
  toBuffer(): Buffer;
}

// The library's ACL class throws for an entry without permissions, which ZooKeeper allows. Keep the plain records.
Object.assign(zookeeper.ACL, { fromRecord: (record: AclEntry): AclEntry => record });

export interface AclEntry {
  perms: number;
  id: { scheme: string; id: string };
}

export type Reply<T> = { value: T; stat: Stat } | 'missing' | 'denied';
type Callback<T> = (error: unknown, value: T, stat: Stat) => void;

const STATE_CONNECTING = 1;
const OP_SYNC = 9;
const OP_SET_WATCHES = 101;
const LENGTH_BYTES = 4;
/** The response to the handshake has 37 bytes. Other protocols start with what looks like a huge length. */
const MAX_HANDSHAKE_BYTES = 256;
/** A response's error code follows its length, request ID and zxid. */
const ERROR_CODE_AT = 16;
/** The server requires SASL. The library does not know this code. */
const AUTH_SCHEME_REQUIRED = -124;
/** How long a closing session waits for the server to close the connection. */
const CLOSE_MS = 1_000;

export class ZooKeeperSession {
  readonly link: StoreLink;
  readonly #socket: Duplex;
  readonly #client: Client;
  readonly #manager: ConnectionManager;
  /** Rejects each request in progress. */
  readonly #pending = new Set<(error: unknown) => void>();
  /** Runs while requests are pending. Responses are pipelined, so it limits silence rather than each request. */
  #watchdog: Watchdog | undefined;
  #pingTimer: NodeJS.Timeout | undefined;
  #chunks: Buffer[] = [];
  #receivedBytes = 0;
  #neededBytes = LENGTH_BYTES;
  #isEstablished = false;
  #error: unknown;

  private constructor(link: StoreLink, socket: Duplex) {
    this.link = link;
    this.#socket = socket;
    // The library never dials this address.
    this.#client = zookeeper.createClient('unused.invalid');
    this.#manager = (
      this.#client as Client & { connectionManager: ConnectionManager }
    ).connectionManager;
    this.#manager.socket = {
      write: (packet) => this.#write(packet),
      destroy: () => this.#fail(link.wrongProtocol()),
      setTimeout: (delayMs, ping) => {
        this.#pingTimer = setTimeout(ping, delayMs).unref();
      },
    };
    this.#client.on('expired', () => this.#fail(link.broken()));
    this.#client.on('authenticationFailed', () => this.#fail(this.#loginRejected()));
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', (error) => this.#fail(link.broken(error)));
    for (const event of ['end', 'close']) socket.on(event, () => this.#fail(link.broken()));
  }

  static async open(
    link: StoreLink,
    digest: ZooKeeperOptions['digest'],
    signal: AbortSignal,
  ): Promise<ZooKeeperSession> {
    const session = new ZooKeeperSession(link, await link.open(signal));
    const abort = () => session.#fail(signal.reason);
    signal.addEventListener('abort', abort);
    if (signal.aborted) abort();
    // A server that is cut off from its leader may still accept a session, but cannot sync.
    await session
      .#handshake(digest)
      .then(() => session.sync())
      .finally(() => signal.removeEventListener('abort', abort));
    return session;
  }

  get isOpen(): boolean {
    return this.#error === undefined;
  }

  /** The value is undefined for a node that was created without data. */
  data(path: string): Promise<Reply<Buffer | undefined>> {
    return this.#request((done) => this.#client.getData(path, done));
  }

  children(path: string): Promise<Reply<string[]>> {
    return this.#request((done) => this.#client.getChildren(path, done));
  }

  async stat(path: string): Promise<Stat | 'missing' | 'denied'> {
    const reply = await this.#request<Stat | null>((done) =>
      this.#client.exists(path, (error, stat) => done(error, stat, stat)),
    );
    return typeof reply === 'string' ? reply : (reply.value ?? 'missing');
  }

  /** Makes the server catch up with the leader. It holds back the session's later requests until then. */
  sync(): Promise<void> {
    return this.#track((resolve) =>
      this.#manager.queue(syncRequest(), (error) =>
        error ? this.#fail(this.#rejected(String((error as Error).name))) : resolve(),
      ),
    );
  }

  acl(path: string): Promise<Reply<AclEntry[]>> {
    return this.#request((done) => this.#client.getACL(path, done as Callback<unknown>));
  }

  /** Ends the session on the server too, which would otherwise keep it until it expires. */
  close(reason: unknown): void {
    if (!this.isOpen) return;
    this.#client.close();
    this.#stop(reason);
    this.#socket.end();
    setTimeout(() => this.#socket.destroy(), CLOSE_MS).unref();
  }

  #handshake(digest: ZooKeeperOptions['digest']): Promise<void> {
    return this.#track((resolve) => {
      this.#client.once('connected', () => {
        this.#isEstablished = true;
        resolve();
      });
      if (digest)
        this.#client.addAuthInfo('digest', Buffer.from(`${digest.user}:${digest.password}`));
      this.#manager.setState(STATE_CONNECTING);
      this.#manager.onSocketConnected();
    });
  }

  #request<T>(send: (done: Callback<T>) => void): Promise<Reply<T>> {
    return this.#track((resolve) =>
      send((error, value, stat) => {
        const { code, name } = (error ?? {}) as { code?: number; name?: string };
        if (!error) resolve({ value, stat });
        else if (code === zookeeper.Exception.NO_NODE) resolve('missing');
        else if (code === zookeeper.Exception.NO_AUTH) resolve('denied');
        else this.#fail(this.#rejected(String(name)));
      }),
    );
  }

  /** Runs an exchange with the server, which fails if the session does. */
  #track<T>(start: (resolve: (result: T) => void) => void): Promise<T> {
    if (!this.isOpen) return Promise.reject(this.#error);
    return new Promise((resolve, reject) => {
      this.#pending.add(reject);
      this.#watchdog ??= this.link.watchdog((error) => this.#fail(error));
      start((result) => {
        this.#pending.delete(reject);
        if (this.#pending.size === 0) {
          this.#watchdog?.stop();
          this.#watchdog = undefined;
        }
        resolve(result);
      });
    });
  }

  /** Sends the requests of one tick together. The store limits how many are in flight. */
  #write(packet: Buffer): boolean {
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(packet);
    return true;
  }

  /** Passes complete packets to the library, which would copy a large one again for every chunk. */
  #receive(chunk: Buffer): void {
    if (!this.isOpen) return;
    this.#watchdog?.feed();
    this.#chunks.push(chunk);
    this.#receivedBytes += chunk.length;
    if (this.#receivedBytes < this.#neededBytes) return;
    let rest = Buffer.concat(this.#chunks);
    while (this.isOpen) {
      this.#neededBytes = LENGTH_BYTES + (rest.length < LENGTH_BYTES ? 0 : rest.readUInt32BE(0));
      if (!this.#isEstablished && this.#neededBytes > MAX_HANDSHAKE_BYTES) {
        this.#fail(this.link.wrongProtocol());
      } else if (this.#neededBytes > MAX_RESPONSE_BYTES) this.#fail(this.link.tooLarge());
      if (!this.isOpen || rest.length < this.#neededBytes) break;
      this.#deliver(rest.subarray(0, this.#neededBytes));
      rest = rest.subarray(this.#neededBytes);
    }
    this.#chunks = [rest];
    this.#receivedBytes = rest.length;
  }

  #deliver(packet: Buffer): void {
    try {
      this.#manager.onSocketData(packet);
    } catch {
      // The library throws for a malformed packet, and for an error code that is newer than ZooKeeper 3.4.
      const hasCode = this.#isEstablished && packet.length >= ERROR_CODE_AT + 4;
      const code = hasCode ? packet.readInt32BE(ERROR_CODE_AT) : 0;
      if (code === AUTH_SCHEME_REQUIRED) this.#fail(this.#loginRejected());
      else this.#fail(code === 0 ? this.link.wrongProtocol() : this.#rejected(String(code)));
    }
  }

  #loginRejected(): Error {
    const message = driverMessage('loginRejected', this.link.names);
    return failure('Unauthenticated', message, driverMessage('loginRejectedHint'));
  }

  #rejected(cause: string): Error {
    const message = driverMessage('rejected', { store: 'ZooKeeper', cause });
    return failure('Unavailable', message, driverMessage('rejectedHint'));
  }

  #fail(error: unknown): void {
    this.#stop(error);
    this.#socket.destroy();
  }

  #stop(error: unknown): void {
    this.#error ??= error;
    this.#watchdog?.stop();
    clearTimeout(this.#pingTimer);
    for (const reject of this.#pending) reject(this.#error);
    this.#pending.clear();
  }
}

/** The library lacks `sync`, so it is set up to expect the response to another request, whose body it ignores. */
function syncRequest(): RawRequest {
  const header = { xid: 0, type: OP_SET_WATCHES };
  const toBuffer = (): Buffer => {
    // The packet's length, the request ID, the operation, and the path "/" after its length.
    const packet = Buffer.alloc(4 * LENGTH_BYTES + 1, '/');
    const fields = [packet.length - LENGTH_BYTES, header.xid, OP_SYNC, 1];
    for (const [i, field] of fields.entries()) packet.writeInt32BE(field, i * LENGTH_BYTES);
    return packet;
  };
  return { header, toBuffer };
}
