/**
 * Connects frames to services: validates each frame and input, runs the call or stream, and converts any error into a
 * ContractError. Each client has its own Session, so a misbehaving client affects only itself.
 */
import { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { untilAborted } from '#base/until-aborted.ts';
import type { CallName, CallOutput, CallParsed } from '#contract/calls.ts';
import { type Calls, type Declared, isWrite } from '#contract/define.ts';
import type { ContractError } from '#contract/errors.ts';
import type { StreamItem, StreamName, StreamParsed } from '#contract/streams.ts';
import type { ClientFrame, Confirmed, ServerFrame } from '#contract/wire.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { failure, toContractError } from '../shared/errors.ts';
import { RequestOutcome } from './request-outcome.ts';
import {
  type ItemSize,
  OutgoingStream,
  type StreamMode,
  type StreamSink,
  type StreamSource,
  sizeOfSmall,
} from './stream.ts';

export interface CallContext extends Confirmed {
  /** Aborted when the client cancels the call or disconnects. */
  signal: AbortSignal;
  /** Aborted when the client disconnects. Use it to release resources that the client holds between calls. */
  sessionEnded?: AbortSignal;
}

export type CallHandlers = {
  [N in CallName]: (
    input: CallParsed<N>,
    context: CallContext,
  ) => CallOutput<N> | Promise<CallOutput<N>>;
};

export interface StreamHandler<N extends StreamName> {
  mode: StreamMode;
  /** If absent, every item counts as one. */
  sizeOf?: (item: StreamItem<N>) => ItemSize;
  open(
    input: StreamParsed<N>,
    sink: StreamSink<StreamItem<N>>,
    context: Confirmed,
  ): StreamSource | Promise<StreamSource>;
}

export type StreamHandlers = { [N in StreamName]: StreamHandler<N> };

/** The handlers of some calls and streams, with their entries in the contract. */
export interface Feature {
  declared: Calls;
  calls: Partial<CallHandlers>;
  streams: Partial<StreamHandlers>;
}

export interface Features {
  /** Loads the feature that handles a call or stream. Resolves with undefined for an unknown name. */
  find(name: string): Promise<Feature | undefined>;
  /** Rewrites an error for the cluster that the input refers to. */
  explain?: (error: unknown, input: unknown) => unknown;
}

/** The maximum number of concurrent calls per client. */
export const MAX_CALLS = 512;
/** The maximum number of open streams per client. */
export const MAX_STREAMS = 128;
const MAX_NAME_CHARS = 64;
const MAX_DISTINCT = 100;

const id = z.number().int().nonnegative().max(Number.MAX_SAFE_INTEGER);
const name = z.string().max(MAX_NAME_CHARS);
const credits = z.number().int().positive();
/** Encoders omit undefined properties. */
const input = z.unknown().default({});
const confirm = z.string().max(MAX_NAME_CHARS).optional();
const distinctFrom = z.array(name).max(MAX_DISTINCT).optional();
const confirmed = { confirm, distinctFrom, dryRun: z.literal(true).optional() };
const frameSchema = z.discriminatedUnion('t', [
  z.strictObject({ t: z.literal('call'), id, name, input, ...confirmed }),
  z.strictObject({ t: z.literal('cancel'), id }),
  z.strictObject({ t: z.literal('open'), id, name, input, credits, ...confirmed }),
  z.strictObject({ t: z.literal('credit'), id, credits }),
  z.strictObject({ t: z.literal('close'), id }),
]);
/** The minimum needed to respond to a malformed frame. */
const withId = z.object({ id });

type AnyStreamHandler = StreamHandler<StreamName>;
type AnyCallHandler = (input: unknown, context: CallContext) => unknown;

/** The feature of a request, or the error that has prevented its loading. */
type Found = PromiseSettledResult<Feature | undefined>;

export class Session implements Disposable {
  readonly #features: Features;
  /** A frame that waits for its feature holds back the later ones, which may cancel it or depend on it. */
  readonly #frames = new Sequencer();
  readonly #sendFrame: (frame: ServerFrame) => void;
  readonly #logger: Logger;
  readonly #calls = new Map<number, AbortController>();
  readonly #streams = new Map<number, OutgoingStream>();
  readonly #onDispose: () => void;
  readonly #ended = new AbortController();
  #disposed = false;

  constructor(
    features: Features,
    send: (frame: ServerFrame) => void,
    logger: Logger,
    onDispose: () => void = () => {},
  ) {
    this.#features = features;
    this.#onDispose = onDispose;
    this.#sendFrame = send;
    this.#logger = logger;
  }

  /**
   * Handles any value that the client sent. Returns false if the frame is too malformed to respond to, and the host
   * then closes the connection.
   */
  receive(value: unknown): boolean {
    if (this.#disposed) return true;
    const parsed = frameSchema.safeParse(value);
    if (parsed.success) {
      void this.#frames.take(() => this.#onFrame(parsed.data));
      return true;
    }
    this.#logger.warn('malformed frame', { issues: parsed.error.issues.length });
    const target = withId.safeParse(value);
    if (!target.success) return false;
    this.#sendError(target.data.id, failure('InvalidArgument', 'malformed frame'));
    return true;
  }

  /** Aborts the session's calls and closes its streams. Nothing is sent afterwards. */
  dispose(): void {
    if (this.#disposed) return;
    this.#disposed = true;
    this.#onDispose();
    for (const controller of this.#calls.values()) controller.abort();
    for (const stream of this.#streams.values()) stream.dispose();
    this.#calls.clear();
    this.#streams.clear();
    this.#ended.abort();
  }

  async #onFrame(frame: ClientFrame): Promise<void> {
    switch (frame.t) {
      case 'call':
      case 'open': {
        const [found] = await Promise.allSettled([this.#features.find(frame.name)]);
        if (this.#disposed) return;
        void (frame.t === 'call' ? this.#call(frame, found) : this.#open(frame, found));
        break;
      }
      case 'cancel':
        this.#calls.get(frame.id)?.abort();
        break;
      case 'credit':
        // The client may grant credits before it learns that the stream has ended.
        this.#streams.get(frame.id)?.grant(frame.credits);
        break;
      case 'close':
        this.#streams.get(frame.id)?.dispose();
        this.#streams.delete(frame.id);
        break;
    }
  }

  async #call(frame: Extract<ClientFrame, { t: 'call' }>, found: Found): Promise<void> {
    const controller = new AbortController();
    const outcome = outcomeOf(frame.name, found);
    let isOurs = false;
    try {
      const { declared, handler } = admit<AnyCallHandler>(frame, found);
      this.#assertFreeId(frame.id);
      if (this.#calls.size >= MAX_CALLS) {
        throw failure('Unavailable', clustersMessage('tooManyCalls', { max: MAX_CALLS }));
      }
      this.#calls.set(frame.id, controller);
      isOurs = true;
      const input: unknown = declared.input.parse(frame.input ?? {});
      const sessionEnded = this.#ended.signal;
      const context = {
        signal: controller.signal,
        sessionEnded,
        confirm: frame.confirm,
        distinctFrom: frame.distinctFrom,
      };
      const work = outcome.track(() => handler(input, context));
      // A handler that cannot be stopped must not keep the client waiting.
      const output = await untilAborted(Promise.resolve(work), controller.signal).catch(
        (error: unknown) => {
          throw controller.signal.aborted
            ? failure('Cancelled', clustersMessage('cancelled'))
            : error;
        },
      );
      this.#send({ t: 'result', id: frame.id, output });
    } catch (error) {
      const explained = this.#toError(this.#explained(error, frame.input));
      const known = outcome.of(error, controller.signal.aborted);
      this.#send({ t: 'error', id: frame.id, error: { ...explained, ...known } });
    } finally {
      if (isOurs) this.#calls.delete(frame.id);
    }
  }

  async #open(frame: Extract<ClientFrame, { t: 'open' }>, found: Found): Promise<void> {
    const outcome = outcomeOf(frame.name, found);
    let stream: OutgoingStream | undefined;
    try {
      const { declared, handler } = admit<AnyStreamHandler>(frame, found);
      this.#assertFreeId(frame.id);
      if (this.#streams.size >= MAX_STREAMS) {
        throw failure('Unavailable', clustersMessage('tooManyStreams', { max: MAX_STREAMS }));
      }
      const input = declared.input.parse(frame.input ?? {});
      stream = this.#newStream(frame, handler, outcome);
      this.#streams.set(frame.id, stream);
      const context = { confirm: frame.confirm, distinctFrom: frame.distinctFrom };
      const sink = stream;
      const open = () => handler.open(input as StreamParsed<StreamName>, sink, context);
      stream.attach(await outcome.track(open));
    } catch (error) {
      if (stream !== undefined) stream.end(error);
      else
        this.#send({
          t: 'end',
          id: frame.id,
          error: { ...this.#toError(error), ...outcome.of(error) },
        });
    }
  }

  #newStream(
    frame: Extract<ClientFrame, { t: 'open' }>,
    handler: AnyStreamHandler,
    outcome: RequestOutcome,
  ): OutgoingStream {
    const stream: OutgoingStream = new OutgoingStream({
      id: frame.id,
      mode: handler.mode,
      sizeOf: (item) => handler.sizeOf?.(item as StreamItem<StreamName>) ?? sizeOfSmall(),
      credits: frame.credits,
      send: (out) => this.#send(out),
      toError: (error) => ({
        ...this.#toError(this.#explained(error, frame.input)),
        ...outcome.of(error),
      }),
      onEnd: () => {
        if (this.#streams.get(frame.id) === stream) this.#streams.delete(frame.id);
      },
    });
    return stream;
  }

  #assertFreeId(frameId: number): void {
    if (!this.#calls.has(frameId) && !this.#streams.has(frameId)) return;
    throw failure('InvalidArgument', `id ${frameId} is in use`);
  }

  #sendError(frameId: number, error: unknown): void {
    this.#send({ t: 'error', id: frameId, error: this.#toError(error) });
  }

  #explained(error: unknown, input: unknown): unknown {
    return this.#features.explain?.(error, input) ?? error;
  }

  #toError(error: unknown): ContractError {
    return toContractError(error, this.#logger);
  }

  #send(frame: ServerFrame): void {
    if (this.#disposed) return;
    try {
      this.#sendFrame(frame);
    } catch (error) {
      // A frame that cannot be encoded must not end the session.
      this.#logger.error('cannot send a frame', { t: frame.t, error: String(error) });
    }
  }
}

function outcomeOf(name: string, found: Found): RequestOutcome {
  const declared = found.status === 'fulfilled' ? found.value?.declared[name] : undefined;
  return new RequestOutcome(name, declared?.effect ?? 'read');
}

/** Returns the declaration and the handler of a request. Throws Unsupported, and PermissionDenied for a dry run's write. */
function admit<Handler>(
  { t, name, dryRun }: Extract<ClientFrame, { t: 'call' | 'open' }>,
  found: Found,
): { declared: Declared; handler: Handler } {
  if (found.status === 'rejected') throw found.reason;
  const declared = found.value?.declared[name];
  const handlers: Record<string, unknown> = found.value?.[t === 'call' ? 'calls' : 'streams'] ?? {};
  if (declared === undefined || !Object.hasOwn(handlers, name)) {
    const kind = t === 'call' ? 'call' : 'stream';
    throw failure('Unsupported', `unknown ${kind} ${JSON.stringify(name)}`);
  }
  if (dryRun && isWrite(declared.effect)) {
    throw failure('PermissionDenied', `a dry run cannot write, so ${name} was not run`);
  }
  return { declared, handler: handlers[name] as Handler };
}
