import { iterate } from '#node/rpc/iterate.ts';
import type { BidiHandler, CallContext, RequestStream, ResponseSink } from '#node/rpc/service.ts';
import type { SimClient } from './sim-client.ts';
import type { SimMember } from './sim-member.ts';

/** The number of in-flight responses at which the sink reports backpressure. */
const WINDOW_RESPONSES = 4;
const LATENCY_MS = 0.2;

export interface ClientStreamEvents {
  received(bytes: Buffer): void;
  /** Called once, when the member dies, the call ends or the client closes it. */
  closed(): void;
}

/** A simulated bidirectional call to a member, with a configurable read speed. */
export class ClientStream {
  /** The mean time that the client takes to read a response. */
  readMs: number;
  readonly #client: SimClient;
  readonly #member: SimMember;
  readonly #events: ClientStreamEvents;
  readonly #abort = new AbortController();
  readonly #forget: () => void;
  #open = true;
  #inFlight = 0;
  #full = false;
  #lastMs = 0;
  #paused = false;
  #backlog: Buffer[] = [];
  #onMessage: ((bytes: Buffer) => void) | undefined;
  #onDrain = () => {};

  constructor(
    client: SimClient,
    member: SimMember,
    invoke: BidiHandler<Buffer, Buffer>,
    readMs: number,
    events: ClientStreamEvents,
  ) {
    this.#client = client;
    this.#member = member;
    this.#events = events;
    this.readMs = readMs;
    const { world, chance } = client;
    this.#forget = member.onDeath(() => world.after(chance.around(1), () => this.close()));
    const source = this.#source();
    const { signal } = this.#abort;
    const requests = { ...source, [Symbol.asyncIterator]: () => iterate(source, signal) };
    const end = () => this.close();
    world.after(
      chance.around(LATENCY_MS),
      () => invoke(requests, this.#sink(), contextOf(signal)).then(end, end),
      member.process,
    );
  }

  send(bytes: Buffer): void {
    if (!this.#open) return;
    const { world, chance } = this.#client;
    const arrive = () => {
      this.#backlog.push(bytes);
      this.#flush();
    };
    world.after(chance.around(LATENCY_MS), arrive, this.#member.process);
  }

  close(): void {
    if (!this.#open) return;
    this.#open = false;
    this.#forget();
    this.#client.world.after(0.1, () => this.#abort.abort(), this.#member.process);
    this.#events.closed();
  }

  #source(): Pick<RequestStream<Buffer>, 'onMessage' | 'onEnd' | 'pause' | 'resume'> {
    return {
      onMessage: (listener) => {
        this.#onMessage = listener;
        this.#flush();
      },
      onEnd: () => {},
      pause: () => {
        this.#paused = true;
      },
      resume: () => {
        this.#paused = false;
        this.#flush();
      },
    };
  }

  #sink(): ResponseSink<Buffer> {
    const { process } = this.#member;
    return {
      write: (bytes) => {
        if (!this.#open || !process.alive) return true;
        this.#transmit(bytes);
        if (this.#inFlight >= WINDOW_RESPONSES) this.#full = true;
        return !this.#full;
      },
      onDrain: (listener) => {
        this.#onDrain = listener;
      },
    };
  }

  /** Delivers responses in order. In-flight responses arrive even after the member has died. */
  #transmit(bytes: Buffer): void {
    const { world, chance } = this.#client;
    this.#inFlight++;
    this.#lastMs = Math.max(this.#lastMs, world.nowMs) + chance.around(this.readMs);
    world.after(this.#lastMs - world.nowMs, () => {
      this.#inFlight--;
      if (this.#open) this.#events.received(bytes);
      if (!this.#full || this.#inFlight > 0) return;
      this.#full = false;
      world.after(0, () => this.#onDrain(), this.#member.process);
    });
  }

  #flush(): void {
    while (this.#open && !this.#paused && this.#onMessage !== undefined) {
      const bytes = this.#backlog.shift();
      if (bytes === undefined) return;
      this.#onMessage(bytes);
    }
  }
}

export function contextOf(signal: AbortSignal): CallContext {
  return {
    signal,
    get aborted() {
      return signal.aborted;
    },
    deadline: undefined,
    peer: 'client',
    metadata: { get: () => undefined },
  };
}
