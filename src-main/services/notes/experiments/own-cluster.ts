/** What an experiment does to the members of a cluster of its own; every step is recorded. */
import { errorMessage } from '../../../base/errors.ts';
import type { CallParsed } from '../../../contract/calls.ts';
import type { StatusResponse } from '../../../proto/etcd/rpc.ts';
import type { Cluster } from '../../clusters/cluster.ts';
import { failure } from '../../shared/errors.ts';
import type { ExperimentRun } from './experiment-run.ts';
import type { ThrowAways, WantedCluster } from './throw-away.ts';

const START_MS = 30_000;
/** How long an answer may take on a busy machine, and anything that members do by themselves. */
export const SETTLE_MS = 15_000;
/** Many times an election time-out of a local cluster: a member without a quorum that has not answered will not. */
const REFUSAL_MS = 2_000;
const VALUE_KEY = 'seat';
/** Faults end by themselves, should nobody heal them. */
const FAULTS_MS = 60_000;
const NO_LINK_FAULT = { cutOutgoing: false, cutIncoming: false, delayMs: 0, lossPerMille: 0 };

type NodeFaults = CallParsed<'faults.set'>['nodes'][number];

export class OwnCluster {
  readonly cluster: Cluster;
  readonly names: readonly string[];
  /** When it was ready. */
  readonly leader: string;
  readonly #experiment: ExperimentRun;
  readonly #others: ThrowAways;
  /** What its members are called where there are two clusters. */
  readonly #label: string | null;

  private constructor(
    experiment: ExperimentRun,
    others: ThrowAways,
    found: { cluster: Cluster; names: string[]; leader: string; label: string | null },
  ) {
    this.#experiment = experiment;
    this.#others = others;
    this.cluster = found.cluster;
    this.names = found.names;
    this.leader = found.leader;
    this.#label = found.label;
  }

  /** With all members and a leader. */
  static async ready(
    experiment: ExperimentRun,
    others: ThrowAways,
    cluster: Cluster,
    label: string | null = null,
  ): Promise<OwnCluster> {
    const ready = () => {
      const { nodes, leader } = cluster.monitor.overview();
      const lost = nodes.find((node) => node.process?.state === 'crashed');
      if (lost !== undefined) {
        throw failure('Unavailable', `${lost.name} ${lost.process?.lastExit ?? 'has ended'}`);
      }
      const known = nodes.filter((node) => node.memberId !== null && node.version !== null);
      return known.length === nodes.length && leader !== null;
    };
    await experiment.until(ready, START_MS);
    const { nodes, leader } = cluster.monitor.overview();
    const names = nodes.map(({ name }) => name);
    return new OwnCluster(experiment, others, { cluster, names, leader: leader ?? '', label });
  }

  /** A second cluster, which goes with this one. */
  async another(wanted: WantedCluster, label: string): Promise<OwnCluster> {
    const cluster = await this.#others.start(wanted);
    return OwnCluster.ready(this.#experiment, this.#others, cluster, label);
  }

  get followers(): string[] {
    return this.names.filter((name) => name !== this.leader);
  }

  /** As far as the members have told. */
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

  /** The revision. Through this member and no other. */
  async put(name: string, value: string, key = VALUE_KEY, timeoutMs = SETTLE_MS): Promise<number> {
    const request = { key: this.#experiment.key(key), value: Buffer.from(value) };
    const { header } = await this.#experiment.call(
      { who: this.#who(name), method: 'Put', request: `key=${key} value="${value}"` },
      () => this.cluster.etcd.putAt(this.url(name), request, this.#limits(timeoutMs)),
      (response) => `revision=${response.header?.revision ?? 0}`,
    );
    return header?.revision ?? 0;
  }

  /** Why a put was not taken; empty if it was. */
  async refusalOfPut(name: string, value: string): Promise<string> {
    return (await this.#experiment.refusal(this.put(name, value, VALUE_KEY, REFUSAL_MS))) ?? '';
  }

  /** The value as this member has it; throws what it answers. */
  async read(name: string, { serializable = false, key = VALUE_KEY } = {}): Promise<string> {
    const request = { key: this.#experiment.key(key), serializable };
    const words = `key=${key} serializable=${serializable}`;
    const response = await this.#experiment.call(
      { who: this.#who(name), method: 'Range', request: words },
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

  /** Waits for a leader other than this one, and says who it is. */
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
    return this.#do(name, 'SIGKILL', make, 'ended');
  }

  start(name: string): Promise<unknown> {
    return this.#do(name, 'start', async () => this.cluster.supervisor?.startNode(name), 'started');
  }

  /** Nothing goes between the member and the others any more; its clients still reach it. */
  cut(name: string): Promise<void> {
    const cut = { ...NO_LINK_FAULT, cutOutgoing: true, cutIncoming: true };
    const peers = this.names.filter((other) => other !== name);
    const links = peers.map((peer) => ({ peer, ...cut }));
    return this.#disturb(`cut ${name} ↔ ${peers.join(', ')}`, [faultsOf(name, { links })]);
  }

  /** Every message between members takes so much longer. */
  slowLinks(delayMs: number): Promise<void> {
    const nodes = this.names.map((name) => {
      const peers = this.names.filter((other) => other !== name);
      return faultsOf(name, { links: peers.map((peer) => ({ peer, ...NO_LINK_FAULT, delayMs })) });
    });
    return this.#disturb(`delay ${delayMs} ms between all members`, nodes);
  }

  /** Every sync of these members' disks takes so much longer. */
  slowDisks(names: readonly string[], syncDelayMs: number): Promise<void> {
    const nodes = names.map((name) => faultsOf(name, { syncDelayMs }));
    return this.#disturb(`sync of ${names.join(', ')} + ${syncDelayMs} ms`, nodes);
  }

  async heal(): Promise<void> {
    await this.#experiment.call(
      { who: 'observer', method: 'FaultLab.Set', request: 'heal all' },
      () => this.cluster.raft.heal(),
      () => 'OK',
    );
  }

  async #disturb(request: string, nodes: NodeFaults[]): Promise<void> {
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
