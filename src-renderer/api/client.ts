import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import type { StreamInput, StreamItem, StreamName } from '#contract/streams.ts';
import { type ServerFrame, STREAM_CREDITS, type Transport } from '#contract/wire.ts';
import { rendererMessage } from '#messages/renderer.ts';
import { ContractCallError, clientError } from './errors.ts';

export {
  asCallError,
  asSentence,
  ContractCallError,
  errorText,
  isDeclined,
  isPortTaken,
  localize,
  writeErrorText,
} from './errors.ts';

/** The limit on calls that are in flight or queued. It equals the main process's limit per client. */
export const MAX_PENDING_CALLS = 512;
/** The limit on open streams. It equals the main process's limit per client. */
export const MAX_OPEN_STREAMS = 128;

export type ConnectionState = 'connecting' | 'open' | 'closed';

/** Streams whose items are complete states, so reopening them after a lost connection loses nothing. */
const RESUMED_STREAMS: ReadonlySet<StreamName> = new Set<StreamName>([
  'clusters.follow',
  'cluster.overview',
  'leases.follow',
  'leases.count',
  'storage.follow',
  'raft.follow',
  'consistency.follow',
  'keys.operations',
]);

/** The streams that pause while the window is hidden. The cluster list stays open for notifications. */
const DISPLAY_STREAMS: ReadonlySet<StreamName> = new Set(
  [...RESUMED_STREAMS].filter((name) => name !== 'clusters.follow'),
);

/** What a component or model needs to send calls to one cluster. */
export interface ClusterAccess {
  client: ContractClient;
  clusterId: string;
}

export interface CallOptions {
  signal?: AbortSignal;
  /** The call is another attempt at the previous one of its name, so a guarded cluster does not prompt again. */
  isRetry?: boolean;
}

export interface StreamHandlers<N extends StreamName> {
  /**
   * Receives a batch, oldest item first. The batch's credit is granted only after this returns or its promise settles.
   */
  onItems(items: StreamItem<N>[]): void | Promise<void>;
  /** Called when the stream ends, with null if it ended normally. Never called after `close`. */
  onEnd?(error: ContractCallError | null): void;
  /**
   * Called when the connection is lost and the stream will reopen automatically. Watches and logs get `onEnd` with the
   * code Unavailable instead, because only their view knows where to resume.
   */
  onInterrupted?(): void;
}

export interface StreamHandle {
  close(): void;
}

interface PendingCall {
  name: CallName;
  input: unknown;
  isRetry: boolean;
  sent: boolean;
  resolve(output: unknown): void;
  reject(error: ContractCallError): void;
  release(): void;
}

interface OpenStream {
  name: StreamName;
  input: unknown;
  handlers: StreamHandlers<StreamName>;
  /** The id on the wire. A reopened stream gets a new id. */
  id: number;
  sent: boolean;
  /** The number of consumed batches whose credits have not been granted yet. */
  consumed: number;
}

/** The renderer's side of the contract: typed calls and streams over the host's transport. */
export class ContractClient {
  readonly #transport: Transport;
  readonly #calls = new Map<number, PendingCall>();
  readonly #streams = new Map<number, OpenStream>();
  readonly #stateListeners = new Set<(state: ConnectionState) => void>();
  #state: ConnectionState = 'connecting';
  #wasOpen = false;
  #isHidden = false;
  #nextId = 1;
  #received = 0;

  constructor(transport: Transport) {
    this.#transport = transport;
    transport.onFrame((frame) => this.#onFrame(frame));
    transport.onState((state) => this.#onState(state));
  }

  get state(): ConnectionState {
    return this.#state;
  }

  /** The number of frames received. An increase shows that the main process is alive. */
  get received(): number {
    return this.#received;
  }

  /** Calls the listener with the current state and after every change. Returns a function that unsubscribes. */
  onState(listener: (state: ConnectionState) => void): () => void {
    this.#stateListeners.add(listener);
    listener(this.#state);
    return () => this.#stateListeners.delete(listener);
  }

  /**
   * Closes the display-only streams while the window is hidden, so that the main process stops polling the clusters for
   * them. They reopen when the window is visible again.
   */
  setHidden(isHidden: boolean): void {
    if (isHidden === this.#isHidden) return;
    this.#isHidden = isHidden;
    if (this.#state !== 'open') return;
    for (const stream of [...this.#streams.values()]) {
      if (!isHidden) this.#sendOpen(stream);
      else if (stream.sent && DISPLAY_STREAMS.has(stream.name)) {
        this.#closeStream(stream);
        this.#hold(stream);
      }
    }
  }

  /**
   * Makes a call. Rejects with a ContractCallError: Unavailable if the connection is lost, Cancelled if the signal
   * aborts, or the code from the main process. A call that was in flight when the connection broke may or may not have
   * been applied.
   */
  call<N extends CallName>(
    name: N,
    input: CallInput<N>,
    options: CallOptions = {},
  ): Promise<CallOutput<N>> {
    const { signal, isRetry = false } = options;
    return new Promise<CallOutput<N>>((resolve, reject) => {
      if (signal?.aborted) return reject(cancelled(false));
      if (!this.#canWait()) return reject(unavailable(false));
      if (this.#calls.size >= MAX_PENDING_CALLS) {
        return reject(
          clientError(
            'Unavailable',
            rendererMessage('tooManyCalls', { max: MAX_PENDING_CALLS }),
            'notApplied',
          ),
        );
      }
      const id = this.#nextId++;
      const onAbort = () => this.#cancel(id);
      signal?.addEventListener('abort', onAbort, { once: true });
      const call: PendingCall = {
        name,
        input,
        isRetry,
        sent: false,
        resolve: (output) => resolve(output as CallOutput<N>),
        reject,
        release: () => signal?.removeEventListener('abort', onAbort),
      };
      this.#calls.set(id, call);
      if (this.#state === 'open') this.#sendCall(id, call);
    });
  }

  /**
   * Opens a stream. It stays open until it is closed or ends. Watches and logs also end when the connection is lost.
   */
  open<N extends StreamName>(
    name: N,
    input: StreamInput<N>,
    handlers: StreamHandlers<N>,
  ): StreamHandle {
    const stream: OpenStream = {
      name,
      input,
      // The map erases N. The cast is safe because frames are matched by id.
      handlers: handlers as unknown as StreamHandlers<StreamName>,
      id: this.#nextId++,
      sent: false,
      consumed: 0,
    };
    const refusal = this.#openError(name);
    if (refusal !== null) {
      let closed = false;
      queueMicrotask(() => {
        if (!closed) handlers.onEnd?.(refusal);
      });
      return {
        close: () => {
          closed = true;
        },
      };
    }
    this.#streams.set(stream.id, stream);
    this.#sendOpen(stream);
    return { close: () => this.#closeStream(stream) };
  }

  /** Requests wait for the first connection. After that, they fail immediately while the connection is down. */
  #canWait(): boolean {
    return this.#state === 'open' || (this.#state === 'connecting' && !this.#wasOpen);
  }

  #openError(name: StreamName): ContractCallError | null {
    if (this.#streams.size >= MAX_OPEN_STREAMS) {
      return clientError(
        'Unavailable',
        rendererMessage('tooManyStreams', { max: MAX_OPEN_STREAMS }),
        'notApplied',
      );
    }
    return this.#canWait() || RESUMED_STREAMS.has(name) ? null : unavailable(false);
  }

  #sendCall(id: number, call: PendingCall): void {
    call.sent = true;
    try {
      this.#transport.send({ t: 'call', id, name: call.name, input: call.input }, call.isRetry);
    } catch (error) {
      this.#calls.delete(id);
      call.release();
      call.reject(sendError(error));
    }
  }

  /** Sends the open frame, unless it has been sent or the stream must wait. */
  #sendOpen(stream: OpenStream): void {
    if (stream.sent || this.#state !== 'open') return;
    if (this.#isHidden && DISPLAY_STREAMS.has(stream.name)) return;
    stream.sent = true;
    stream.consumed = 0;
    const { id, name, input } = stream;
    try {
      this.#transport.send({ t: 'open', id, name, input, credits: STREAM_CREDITS });
    } catch (error) {
      this.#streams.delete(id);
      stream.handlers.onEnd?.(sendError(error));
    }
  }

  #cancel(id: number): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    if (call.sent && this.#state === 'open') this.#transport.send({ t: 'cancel', id });
    call.reject(cancelled(call.sent));
  }

  #closeStream(stream: OpenStream): void {
    if (!this.#streams.delete(stream.id)) return;
    if (stream.sent && this.#state === 'open') this.#transport.send({ t: 'close', id: stream.id });
  }

  #onFrame(frame: ServerFrame): void {
    this.#received++;
    switch (frame.t) {
      case 'result':
        this.#takeCall(frame.id)?.resolve(frame.output);
        break;
      case 'error':
        this.#takeCall(frame.id)?.reject(ContractCallError.from(frame.error));
        break;
      case 'items':
        void this.#onItems(frame.id, frame.items);
        break;
      case 'end': {
        const stream = this.#streams.get(frame.id);
        if (stream === undefined || !this.#streams.delete(frame.id)) return;
        const { error } = frame;
        stream.handlers.onEnd?.(error === undefined ? null : ContractCallError.from(error));
      }
    }
  }

  #takeCall(id: number): PendingCall | undefined {
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    call?.release();
    return call;
  }

  async #onItems(id: number, items: unknown[]): Promise<void> {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    try {
      await stream.handlers.onItems(items as StreamItem<StreamName>[]);
    } catch (error) {
      // A handler that throws on one batch must not stall the stream.
      reportError(error);
    }
    if (this.#streams.get(id) !== stream || this.#state !== 'open') return;
    stream.consumed++;
    if (stream.consumed < STREAM_CREDITS / 2) return;
    this.#transport.send({ t: 'credit', id, credits: stream.consumed });
    stream.consumed = 0;
  }

  #onState(state: ConnectionState): void {
    if (state === this.#state) return;
    const wasOpen = this.#state === 'open';
    this.#state = state;
    if (state === 'open') this.#onOpen();
    else if (wasOpen || state === 'closed') this.#onLost();
    for (const listener of [...this.#stateListeners]) listener(state);
  }

  #onOpen(): void {
    this.#wasOpen = true;
    for (const [id, call] of [...this.#calls]) if (!call.sent) this.#sendCall(id, call);
    for (const stream of [...this.#streams.values()]) this.#sendOpen(stream);
  }

  #onLost(): void {
    const calls = [...this.#calls.values()];
    this.#calls.clear();
    for (const call of calls) {
      call.release();
      call.reject(unavailable(call.sent));
    }
    for (const stream of [...this.#streams.values()]) {
      // A handler may have closed this stream during the loop.
      if (!this.#streams.delete(stream.id)) continue;
      if (!RESUMED_STREAMS.has(stream.name)) {
        stream.handlers.onEnd?.(unavailable(stream.sent));
        continue;
      }
      const wasSent = stream.sent;
      this.#hold(stream);
      if (wasSent) stream.handlers.onInterrupted?.();
    }
  }

  /** Queues a stream for reopening under a new id, so that late frames for the old id are dropped. */
  #hold(stream: OpenStream): void {
    stream.id = this.#nextId++;
    stream.sent = false;
    this.#streams.set(stream.id, stream);
  }
}

function unavailable(wasSent: boolean): ContractCallError {
  const outcome = wasSent ? 'unknown' : 'notApplied';
  return clientError('Unavailable', rendererMessage('connectionLost'), outcome);
}

function cancelled(wasSent: boolean): ContractCallError {
  return clientError('Cancelled', rendererMessage('cancelled'), wasSent ? 'unknown' : 'notApplied');
}

function sendError(error: unknown): ContractCallError {
  if (error instanceof ContractCallError) return error;
  const message = error instanceof Error ? error.message : String(error);
  return new ContractCallError('Internal', message, null, { outcome: 'notApplied' });
}
