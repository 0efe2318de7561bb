/** A contract client for the command line, connected to an app in this process or to a running one. */

import { connect as connectSocket } from 'node:net';
import { encode } from '@msgpack/msgpack';
import { CodedError } from '#base/errors.ts';
import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import { type Declared, isWrite } from '#contract/define.ts';
import type { ContractError, ContractErrorCode } from '#contract/errors.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import {
  type ClientFrame,
  type Confirmed,
  type ServerFrame,
  STREAM_CREDITS,
} from '#contract/wire.ts';
import type { App } from '#services/app/app.ts';
import { decodeFrame } from '../browser/frame-codec.ts';
import { type ControlAddress, readAddress } from './address.ts';
import { Heartbeat, SilentAppError } from './heartbeat.ts';
import { LocalWebSocket } from './local-web-socket.ts';

interface Waiting {
  onFrame(frame: ServerFrame): void;
  onClose(): void;
}

export class ContractClient {
  /** The name of a guarded cluster, sent with every call and stream to confirm destructive ones. */
  confirm: string | undefined;
  /** See Confirmed. */
  distinctFrom: string[] | undefined;
  /** The data folder that the command named, for the commands that its hints suggest. */
  dataDir: string | undefined;
  /** Runs before each call and stream. If it returns a promise, the request waits for it. */
  beforeRequest:
    | ((name: CallName | StreamName, input: unknown) => Promise<unknown> | undefined)
    | undefined;
  /** Returns an error that names the app's process if that is not responding at the moment. */
  findObstacle: () => CodedError | undefined = () => undefined;
  /** If set, a silent app is reported here instead of failing the requests, for a command that outlasts outages. */
  warnOfSilence: ((problem: string) => void) | undefined;
  readonly #send: (frame: ClientFrame) => void;
  readonly #close: () => void;
  readonly #waiting = new Map<number, Waiting>();
  #nextId = 1;
  #isClosed = false;
  #closeReason: Error | undefined;
  #dryRun: true | undefined;
  /** The calls and streams that this connection has sent. */
  readonly #sent = new Set<string>();

  constructor(send: (frame: ClientFrame) => void, close: () => void) {
    this.#send = send;
    this.#close = close;
  }

  /** From now on, the app rejects everything that the contract declares to change a cluster. */
  forbidWrites(): void {
    this.#dryRun = true;
  }

  /** Returns whether this connection has sent anything that the contract declares to change a cluster. */
  async hasSentWrite(): Promise<boolean> {
    const writes = await listWrites();
    return [...this.#sent].some((name) => writes.has(name));
  }

  async call<N extends CallName>(name: N, input: CallInput<N>): Promise<CallOutput<N>> {
    const before = this.beforeRequest?.(name, input);
    if (before !== undefined) await before;
    return this.#request(
      (id) => ({ t: 'call', id, name, input, ...this.#confirmed() }),
      (frame, resolve, reject) => {
        if (frame.t === 'result') resolve(frame.output as CallOutput<N>);
        else if (frame.t === 'error') reject(new CallError(frame.error, name, input));
      },
    );
  }

  /**
   * Passes each item to `take` until the stream ends or `take` returns true. Items are queued while `take` is busy.
   * `onArrival` sees each item before it is queued. Resolves with whether `take` stopped the stream.
   */
  async follow<N extends StreamName>(
    name: N,
    input: StreamInput<N>,
    take: (item: StreamItem<N>) => boolean | Promise<boolean>,
    onArrival?: (item: StreamItem<N>) => void,
  ): Promise<boolean> {
    const before = this.beforeRequest?.(name, input);
    if (before !== undefined) await before;
    let taking: Promise<boolean> = Promise.resolve(false);
    let streamId = 0;
    return this.#request<boolean>(
      (id) => {
        streamId = id;
        return { t: 'open', id, name, input, credits: STREAM_CREDITS, ...this.#confirmed() };
      },
      (frame, resolve, reject) => {
        if (frame.t === 'items') for (const item of frame.items) onArrival?.(item as StreamItem<N>);
        taking = taking.then(async (isDone) => {
          if (isDone) return true;
          if (frame.t === 'end') {
            if (frame.error === undefined) resolve(false);
            else reject(new CallError(frame.error, name, input));
          }
          if (frame.t !== 'items') return false;
          for (const item of frame.items) {
            if ((await take(item as StreamItem<N>)) === false) continue;
            this.#send({ t: 'close', id: streamId });
            resolve(true);
            return true;
          }
          this.#send({ t: 'credit', id: streamId, credits: 1 });
          return false;
        });
        taking.catch((error: unknown) => {
          this.#send({ t: 'close', id: streamId });
          reject(error);
        });
      },
    );
  }

  receive(frame: ServerFrame): void {
    this.#waiting.get(frame.id)?.onFrame(frame);
  }

  /** Closes the connection and rejects all pending and later calls. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#close();
    for (const waiting of [...this.#waiting.values()]) waiting.onClose();
  }

  /** Like `close`, with the error that the calls get. */
  fail(reason: Error): void {
    if (!this.#isClosed) this.#closeReason = reason;
    this.close();
  }

  throwIfFailed(): void {
    if (this.#closeReason !== undefined) throw this.#closeReason;
  }

  #confirmed(): Confirmed {
    return { confirm: this.confirm, distinctFrom: this.distinctFrom, dryRun: this.#dryRun };
  }

  #request<T>(
    frameOf: (id: number) => ClientFrame,
    onFrame: (
      frame: ServerFrame,
      resolve: (value: T) => void,
      reject: (error: unknown) => void,
    ) => void,
  ): Promise<T> {
    const id = this.#nextId++;
    return new Promise<T>((resolve, reject) => {
      const onClose = () =>
        reject(
          this.#closeReason ??
            new CodedError<ContractErrorCode>('Unavailable', 'the app exited during the request'),
        );
      if (this.#isClosed) return onClose();
      const request = frameOf(id);
      if ('name' in request) this.#sent.add(request.name);
      this.#waiting.set(id, { onFrame: (frame) => onFrame(frame, resolve, reject), onClose });
      this.#send(request);
    }).finally(() => this.#waiting.delete(id));
  }
}

async function listWrites(): Promise<ReadonlySet<string>> {
  // Imported lazily, because the schemas are slow to load.
  const { CALLS } = await import('#contract/calls.ts');
  const { STREAMS } = await import('#contract/streams.ts');
  const declared = [...Object.entries<Declared>(CALLS), ...Object.entries<Declared>(STREAMS)];
  return new Set(declared.flatMap(([name, { effect }]) => (isWrite(effect) ? name : [])));
}

/** Connects to an app in this process. */
export function clientOf(app: App): ContractClient {
  const session = app.openSession((frame) => client.receive(frame));
  const client = new ContractClient(
    (frame) => void session.receive(frame),
    () => session.dispose(),
  );
  return client;
}

/** A deadline of the caller. Its signal is read only if there is an app to wait for. */
export interface WaitLimit {
  readonly signal: AbortSignal;
  error(obstacle?: CodedError): Error;
}

/** Fails the client's requests once the limit has passed. */
export function limitClient(client: ContractClient, limit: WaitLimit): void {
  const fail = () => client.fail(limit.error(client.findObstacle()));
  if (limit.signal.aborted) fail();
  else limit.signal.addEventListener('abort', fail, { once: true });
}

/**
 * Connects to the app that holds this data folder, and returns null if none listens. This call and the client's
 * requests throw SilentAppError if the app does not respond, and the error of a limit that has passed.
 */
export async function connectToApp(
  dataDir: string,
  limits: readonly WaitLimit[] = [],
): Promise<ContractClient | null> {
  const address = readAddress(dataDir);
  return address === null ? null : connect(address, limits);
}

async function connect(
  { pid, path, token }: ControlAddress,
  limits: readonly WaitLimit[],
): Promise<ContractClient | null> {
  const connection = connectSocket(path);
  const socket = new LocalWebSocket(connection, token, (message) =>
    client.receive(decodeFrame(message) as ServerFrame),
  );
  const client = new ContractClient(
    (frame) => socket.send(encode(frame, { ignoreUndefined: true })),
    // A closing handshake would wait for a suspended app.
    () => connection.destroy(),
  );
  let isOpen = false;
  const heartbeat = new Heartbeat({
    received: () => connection.bytesRead,
    ping: () => isOpen && socket.ping(),
    onSilence: (isFirst) => {
      const error = new SilentAppError(pid, isOpen);
      if (client.warnOfSilence === undefined) client.fail(error);
      else if (isFirst) client.warnOfSilence(error.message);
    },
  });
  client.findObstacle = () =>
    isOpen && !heartbeat.isSilent ? undefined : new SilentAppError(pid, isOpen);
  connection.on('close', () => {
    heartbeat.dispose();
    client.close();
  });
  for (const limit of limits) limitClient(client, limit);
  // The address may be stale: nothing listens there, or another process does.
  isOpen = await socket.opened;
  client.throwIfFailed();
  return isOpen ? client : null;
}

/** An error from the app. */
export class CallError extends CodedError<ContractErrorCode> {
  /** What became of a write, if the app has stated it. */
  readonly outcome: ContractError['outcome'];
  /** The id of the message in its catalogue, if it has one. */
  readonly messageId: string | undefined;
  /** The call or stream that has failed. */
  readonly request: { name: string; clusterId: string | undefined } | undefined;

  constructor(
    { code, message, hint, outcome, messageRef }: ContractError,
    name?: string,
    input?: unknown,
  ) {
    super(code, message, { hint });
    const { clusterId } = (input ?? {}) as { clusterId?: string };
    this.request = name === undefined ? undefined : { name, clusterId };
    this.messageId = messageRef?.id;
    this.outcome = outcome;
  }
}
