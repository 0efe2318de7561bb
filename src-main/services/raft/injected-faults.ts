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

/** Polling only finds the changes of other clients, and the expiry of faults. */
export const FAULTS_POLL_MS = 2_000;

export interface InjectedFaultsOptions {
  /** Returns the nodes with the state of their processes. */
  nodes(): readonly NodeView[];
  /** Calls the listener when a node may have changed. */
  onNodes(listener: () => void): Disposable;
  read(node: string): Promise<FaultSet>;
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

/** Tracks the injected faults of a local cluster's nodes, with one small request per node and poll. */
export class InjectedFaults implements Disposable {
  readonly #options: InjectedFaultsOptions;
  readonly #poller: Poller;
  readonly #changes = new Emitter<void>();
  readonly #readings = new Map<string, Reading>();
  /** The nodes with a read in flight. */
  readonly #pending = new Set<string>();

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
  }

  async #read(node: NodeView): Promise<void> {
    const { name, process } = node;
    const canRespond = process !== null && process.pid !== null && process.state !== 'paused';
    if (!canRespond || this.#pending.has(name)) return;
    const before = this.#readings.get(name);
    this.#pending.add(name);
    try {
      const set = await this.#options.read(name);
      // A change that was noted in the meantime may be newer than this response.
      if (this.#readings.get(name) === before) this.#record(node, set);
    } catch {
      // The last reading stays, because a fault may be the reason why the node does not respond.
    } finally {
      this.#pending.delete(name);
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
function isActive({ links, disk, endsAtMs }: FaultsView, nowMs: number): boolean {
  if (endsAtMs !== null && endsAtMs <= nowMs) return false;
  const hasLinkFault = links.some(
    (link) => link.cutOutgoing || link.cutIncoming || link.delayMs > 0 || link.lossPerMille > 0,
  );
  return hasLinkFault || disk.syncDelayMs > 0 || disk.error !== 'none';
}
