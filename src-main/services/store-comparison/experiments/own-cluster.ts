/** Controls the members of an experiment's temporary cluster, and records every step. */
import { errorMessage } from '#base/errors.ts';
import type { CallParsed } from '#contract/calls.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import type { StatusResponse } from '#proto/etcd/rpc.ts';
import type { Cluster, EquippedCluster } from '../../clusters/cluster.ts';
import { failure } from '../../shared/errors.ts';
import type { ExperimentRun } from './experiment-run.ts';
import type { ClusterSpec, TemporaryClusters } from './temporary-clusters.ts';

const START_MS = 30_000;
/** How long a response or an election may take on a busy machine. */
export const SETTLE_MS = 15_000;
/** Many election timeouts of a local cluster. A member without a quorum that has not responded by then never will. */
const REFUSAL_MS = 2_000;
const VALUE_KEY = 'seat';
/** Faults expire after this time, in case they are never healed. */
const FAULTS_MS = 60_000;
const NO_LINK_FAULT = { cutOutgoing: false, cutIncoming: false, delayMs: 0, lossPerMille: 0 };

type NodeFaults = CallParsed<'faults.set'>['nodes'][number];

export class OwnCluster {
  readonly cluster: EquippedCluster;
  readonly names: readonly string[];
  /** The leader at the time the cluster became ready. */
  readonly leader: string;
  readonly #experiment: ExperimentRun;
  readonly #others: TemporaryClusters;
  /** The name shown for this cluster's members in an experiment with two clusters. */
  readonly #label: string | null;

  private constructor(
    experiment: ExperimentRun,
    others: TemporaryClusters,
    found: { cluster: EquippedCluster; names: string[]; leader: string; label: string | null },
  ) {
    this.#experiment = experiment;
    this.#others = others;
    this.cluster = found.cluster;
    this.names = found.names;
    this.leader = found.leader;
    this.#label = found.label;
  }

  /** Waits until all members are up and a leader is elected. */
  static async ready(
    experiment: ExperimentRun,
    others: TemporaryClusters,
    cluster: Cluster,
    label: string | null = null,
  ): Promise<OwnCluster> {
    const ready = () => {
      const { nodes, leader } = cluster.monitor.overview();
      const lost = nodes.find((node) => node.process?.state === 'crashed');
      if (lost !== undefined) {
        throw failure(
          'Unavailable',
          experimentsMessage('nodeFailed', {
            name: lost.name,
            cause: lost.process?.lastExit ?? '?',
          }),
        );
      }
      const known = nodes.filter((node) => node.memberId !== null && node.version !== null);
      return known.length === nodes.length && leader !== null;
    };
    await experiment.until(ready, START_MS);
    const { nodes, leader } = cluster.monitor.overview();
    const names = nodes.map(({ name }) => name);
    return new OwnCluster(experiment, others, {
      cluster: await cluster.equipped(),
      names,
      leader: leader ?? '',
      label,
    });
  }

  /** Starts a second cluster, which is removed together with this one. */
  async another(wanted: ClusterSpec, label: string): Promise<OwnCluster> {
    const cluster = await this.#others.start(wanted);
    return OwnCluster.ready(this.#experiment, this.#others, cluster, label);
  }

  get followers(): string[] {
    return this.names.filter((name) => name !== this.leader);
  }

  /** The leader that the members last reported. */
  get leaderNow(): string | null {
    return this.cluster.monitor.overview().leader;
  }

  url(name: string): string {
    return this.cluster.monitor.urlOf(name) ?? '';
  }

  memberId(name: string): string {
    const { nodes } = this.cluster.monitor.overview();
    return nodes.find((node) => node.name === name)?.memberId ?? '0';
  }

  /** Writes through this specific member, and returns the revision. */
  async put(name: string, value: string, key = VALUE_KEY, timeoutMs = SETTLE_MS): Promise<number> {
    const request = { key: this.#experiment.key(key), value: Buffer.from(value) };
    const { header } = await this.#experiment.call(
      { who: this.#who(name), method: 'Put', request: `key=${key} value="${value}"` },
      () => this.cluster.etcd.putAt(this.url(name), request, this.#limits(timeoutMs)),
      (response) => `revision=${response.header?.revision ?? 0}`,
    );
    return header?.revision ?? 0;
  }

  /** Returns the error message of a put, or '' if it succeeded. */
  async refusalOfPut(name: string, value: string): Promise<string> {
    return (await this.#experiment.refusal(this.put(name, value, VALUE_KEY, REFUSAL_MS))) ?? '';
  }

  /** Reads the value through this member, and throws its error. */
  async read(name: string, { serializable = false, key = VALUE_KEY } = {}): Promise<string> {
    const request = { key: this.#experiment.key(key), serializable };
    const summary = `key=${key} serializable=${serializable}`;
    const response = await this.#experiment.call(
      { who: this.#who(name), method: 'Range', request: summary },
      () => this.cluster.etcd.rangeAt(this.url(name), request, this.#limits()),
      (answer) => this.#experiment.describeRange(answer),
    );
    return response.kvs[0]?.value.toString() ?? '';
  }

  async tryRead(
    name: string,
    options: { serializable?: boolean; key?: string } = {},
  ): Promise<{ value: string | null; error: string | null }> {
    try {
      return { value: await this.read(name, options), error: null };
    } catch (error) {
      this.#experiment.signal.throwIfAborted();
      return { value: null, error: errorMessage(error) };
    }
  }

  status(name: string): Promise<StatusResponse> {
    return this.cluster.etcd.status(this.url(name), this.#limits());
  }

  async isLeaderless(name: string): Promise<boolean> {
    return (await this.status(name)).leader === 0n;
  }

  /** Waits for a leader other than `before`, and returns its name. */
  async nextLeader(before: string): Promise<string> {
    await this.#experiment.until(() => (this.leaderNow ?? before) !== before, SETTLE_MS);
    return this.leaderNow ?? '';
  }

  async moveLeader(to: string): Promise<void> {
    const leader = this.leaderNow ?? this.leader;
    const id = this.memberId(to);
    await this.#experiment.call(
      { who: this.#who(leader), method: 'MoveLeader', request: `targetID=${id} (${to})` },
      () => this.cluster.etcd.moveLeader(this.url(leader), BigInt(`0x${id}`)),
      () => 'OK',
    );
    await this.#experiment.until(() => this.leaderNow === to, SETTLE_MS);
  }

  kill(name: string): Promise<unknown> {
    const make = async () => this.cluster.supervisor?.killNode(name);
    return this.#do(name, 'SIGKILL', make, 'killed');
  }

  start(name: string): Promise<unknown> {
    return this.#do(name, 'start', async () => this.cluster.supervisor?.startNode(name), 'started');
  }

  /** Partitions a member from its peers. Clients can still reach it. */
  cut(name: string): Promise<void> {
    const cut = { ...NO_LINK_FAULT, cutOutgoing: true, cutIncoming: true };
    const peers = this.names.filter((other) => other !== name);
    const links = peers.map((peer) => ({ peer, ...cut }));
    return this.#injectFaults(`cut ${name} ↔ ${peers.join(', ')}`, [faultsOf(name, { links })]);
  }

  /** Delays every message between members. */
  slowLinks(delayMs: number): Promise<void> {
    const nodes = this.names.map((name) => {
      const peers = this.names.filter((other) => other !== name);
      return faultsOf(name, { links: peers.map((peer) => ({ peer, ...NO_LINK_FAULT, delayMs })) });
    });
    return this.#injectFaults(`delay ${delayMs} ms between all members`, nodes);
  }

  /** Delays every disk sync of these members. */
  slowDisks(names: readonly string[], syncDelayMs: number): Promise<void> {
    const nodes = names.map((name) => faultsOf(name, { syncDelayMs }));
    return this.#injectFaults(`sync of ${names.join(', ')} + ${syncDelayMs} ms`, nodes);
  }

  async heal(): Promise<void> {
    await this.#experiment.call(
      { who: 'observer', method: 'FaultLab.Set', request: 'heal all' },
      () => this.cluster.raft.heal(),
      () => 'OK',
    );
  }

  async #injectFaults(request: string, nodes: NodeFaults[]): Promise<void> {
    const faults = { clusterId: this.cluster.id, durationMs: FAULTS_MS, nodes };
    await this.#experiment.call(
      { who: 'observer', method: 'FaultLab.Set', request },
      () => this.cluster.raft.setFaults(faults),
      () => 'OK',
    );
  }

  #do(name: string, method: string, make: () => Promise<unknown>, done: string): Promise<unknown> {
    return this.#experiment.call({ who: this.#who(name), method, request: '' }, make, () => done);
  }

  #who(name: string): { node: string } {
    return { node: this.#label ?? name };
  }

  #limits(timeoutMs = SETTLE_MS) {
    return { timeoutMs, signal: this.#experiment.signal };
  }
}

function faultsOf(
  node: string,
  { links = [], syncDelayMs = 0 }: { links?: NodeFaults['links']; syncDelayMs?: number },
): NodeFaults {
  return { node, links, disk: { syncDelayMs, error: 'none' } };
}
