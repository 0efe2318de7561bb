import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import type { FaultsView, NodeFaults } from '#contract/raft/raft.ts';
import type { FaultSet } from '#proto/raftdeck/inspect.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { Poller } from '../shared/poller.ts';
import { faultsOf, namesOf } from './raft-model.ts';

/** How often a node without an open stream is read, and the faults of one that hangs are checked for expiry. */
export const FAULTS_POLL_MS = 2_000;

export interface InjectedFaultsOptions {
  /** Returns the nodes with the state of their processes. */
  nodes(): readonly NodeView[];
  /** Calls the listener when a node may have changed. */
  onNodes(listener: () => void): Disposable;
  read(node: string): Promise<FaultSet>;
  /** Yields the faults and every change of them. */
  watch(node: string, signal: AbortSignal): AsyncIterable<FaultSet>;
  clock: Clock;
  wallClockMs(): number;
}

interface Reading {
  /** Faults last only as long as this process. */
  pid: number | null;
  set: FaultSet;
  /** Unix milliseconds. */
  atMs: number;
}

/** Tracks the injected faults of a local cluster's nodes, through a stream that each poll reopens if it has ended. */
export class InjectedFaults implements Disposable {
  readonly #options: InjectedFaultsOptions;
  readonly #poller: Poller;
  readonly #changes = new Emitter<void>();
  readonly #readings = new Map<string, Reading>();
  /** The nodes with a read in flight or an open stream, each with the controller that closes it. */
  readonly #pending = new Map<string, AbortController>();

  constructor(options: InjectedFaultsOptions) {
    this.#options = options;
    // A round does not wait for its reads, so that a hung node cannot delay the others.
    const read = async (): Promise<void> => {
      for (const node of options.nodes()) void this.#read(node);
    };
    this.#poller = new Poller({ read, intervalMs: FAULTS_POLL_MS, clock: options.clock });
  }

  follow(sink: StreamSink<NodeFaults[]>): StreamSource {
    let sent: NodeFaults[] | null = null;
    const send = (): void => {
      const list = this.#list();
      if (!isDeepStrictEqual(list, sent)) sink.push(list);
      sent = list;
    };
    const subscriptions = [
      this.#changes.on(send),
      this.#options.onNodes(send),
      this.#poller.follow(send),
    ];
    return {
      dispose: () => {
        for (const subscription of subscriptions) subscription.dispose();
        if (!this.#poller.hasListeners) this.#closeStreams();
      },
    };
  }

  /** Records the faults with which a node responded to a change. */
  note(name: string, set: FaultSet): void {
    const node = this.#options.nodes().find((one) => one.name === name);
    if (node !== undefined) this.#record(node, set);
  }

  dispose(): void {
    this.#poller.dispose();
    this.#closeStreams();
  }

  #closeStreams(): void {
    for (const controller of this.#pending.values()) controller.abort();
    this.#pending.clear();
  }

  async #read(node: NodeView): Promise<void> {
    const { name, process } = node;
    const canRespond = process !== null && process.pid !== null && process.state !== 'paused';
    if (!canRespond || this.#pending.has(name)) return;
    const before = this.#readings.get(name);
    const controller = new AbortController();
    const { signal } = controller;
    this.#pending.set(name, controller);
    try {
      // A stream needs a new connection, so a read first shows that the node responds and that the user is allowed.
      const set = await this.#options.read(name);
      // A change that was noted in the meantime may be newer than this response.
      if (this.#readings.get(name) === before) this.#record(node, set);
      if (signal.aborted) return;
      for await (const changed of this.#options.watch(name, signal)) this.#record(node, changed);
    } catch {
      // The last reading stays, because a fault may be the reason why the node does not respond.
    } finally {
      if (!signal.aborted) this.#pending.delete(name);
    }
  }

  #record({ name, process }: NodeView, set: FaultSet): void {
    this.#readings.set(name, { pid: process?.pid ?? null, set, atMs: this.#options.wallClockMs() });
    this.#changes.emit();
  }

  #list(): NodeFaults[] {
    const nodes = this.#options.nodes();
    const names = namesOf(nodes);
    const nowMs = this.#options.wallClockMs();
    return nodes.flatMap(({ name, process }) => {
      const reading = this.#readings.get(name);
      if (reading === undefined || reading.pid === null || reading.pid !== process?.pid) return [];
      const faults = faultsOf(reading.set, names, reading.atMs);
      return isActive(faults, nowMs) ? [{ node: name, faults }] : [];
    });
  }
}

/** A link that was healed on its own stays in the set, with all its values at zero. */
function isActive(
  { links, disk, responseDelayMs = 0, endsAtMs }: FaultsView,
  nowMs: number,
): boolean {
  if (endsAtMs !== null && endsAtMs <= nowMs) return false;
  const hasLinkFault = links.some(
    (link) => link.cutOutgoing || link.cutIncoming || link.delayMs > 0 || link.lossPerMille > 0,
  );
  return hasLinkFault || responseDelayMs > 0 || disk.syncDelayMs > 0 || disk.error !== 'none';
}
