import { prefixEnd } from '#base/bytes.ts';
import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { FaultsView, RaftView } from '#contract/raft/raft.ts';
import { featuresMessage } from '#messages/features.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { NodeSnapshot } from '#supervisor/node-state.ts';
import type { ClusterMonitor } from '../../overview/cluster-monitor.ts';
import { failure } from '../../shared/errors.ts';
import { inParallel } from '../../shared/parallel.ts';
import { leaderIn } from '../leader.ts';
import type { RaftInspector } from '../raft.ts';
import { ExpectedState, NO_DISK_FAULT } from './expected-state.ts';
import type { Action } from './schema.ts';

/** The prefix of all scenario keys, which are deleted at the end. */
export const SCENARIO_PREFIX = 'raftdeck-scenario/';
/** The key that read probes use. */
export const PROBE_KEY = `${SCENARIO_PREFIX}value`;
/** The keys that scenarios write. An interrupted scenario leaves them behind. */
const OWN_KEY = new RegExp(`^${SCENARIO_PREFIX}(value|probe|\\d+)$`);
const PUTS_AT_A_TIME = 256;
const PUT_ATTEMPTS = 10;
const PUT_PAUSE_MS = 500;
/** A healthy member responds well within this time. */
const PROBE_TIMEOUT_MS = 1_500;
const ELECTION_MS = 1_000;

/** The parts of a cluster that scenarios use. */
export interface ScenarioCluster {
  readonly id: string;
  readonly supervisor: ClusterSupervisor | null;
  readonly etcd: EtcdConnection;
  readonly monitor: ClusterMonitor;
  readonly raft: RaftInspector;
}

/** Performs a scenario's actions and probes on one cluster. */
export class Stage {
  readonly #cluster: ScenarioCluster;
  readonly #clock: Clock;
  /** Nodes that the scenario has killed. `restore` starts those that are still down. */
  readonly #killed = new Set<string>();
  /** Aborted when the cluster is shutting down, after which no process is started. */
  readonly #ending: AbortSignal;
  #view: RaftView | null = null;
  /** Null until the scenario has begun. */
  #expected: ExpectedState | null = null;
  #ownsPrefix = false;

  private constructor(cluster: ScenarioCluster, clock: Clock, ending: AbortSignal) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#ending = ending;
  }

  /** Throws Unsupported if Raftdeck does not run the cluster's nodes. */
  static of(cluster: ScenarioCluster, clock: Clock, ending: AbortSignal): Stage {
    if (!can(cluster.monitor.summary(), 'processes')) {
      throw failure(
        'Unsupported',
        featuresMessage('scenarioLocalOnly'),
        featuresMessage('createLocalCluster'),
      );
    }
    return new Stage(cluster, clock, ending);
  }

  get supportsFaults(): boolean {
    return can(this.#cluster.monitor.summary(), 'faults');
  }

  take(view: RaftView): void {
    this.#view = view;
  }

  /** Claims the prefix and heals earlier faults, so that every later fault is the scenario's own. */
  async begin(): Promise<void> {
    await this.#claimPrefix();
    await this.#cluster.raft.heal();
    this.#expected = new ExpectedState(this.#known().members, this.#processes);
  }

  /** Throws FailedPrecondition if anything but the scenario has changed the members, their processes or the faults. */
  async verify(): Promise<void> {
    const expected = this.#expected;
    if (expected === null) return;
    const awake = this.#processes.filter(({ pid, paused }) => pid !== null && !paused);
    const faultChanges = await Promise.all(
      awake.map(({ name }) =>
        this.#cluster.raft.currentFaults(name).then(
          (faults) => expected.findFaultChange(name, faults),
          // A node that has just been started does not respond yet.
          () => null,
        ),
      ),
    );
    const change =
      expected.findMemberChange(this.#known().members) ??
      expected.findProcessChange(this.#processes) ??
      faultChanges.find((one) => one !== null);
    if (change !== undefined) throw failure('FailedPrecondition', change);
  }

  /** Performs an action. `nodes` are the member names for the action's parts. */
  async act(action: Action, nodes: readonly string[], signal: AbortSignal): Promise<void> {
    switch (action.kind) {
      case 'kill':
      case 'start':
      case 'pause':
      case 'resume':
        for (const node of nodes) await this.#process(action.kind, node);
        return;
      case 'cut':
        return this.#cut(nodes);
      case 'cutAll':
        return this.#cutAll(nodes);
      case 'delay':
        return this.#delay(nodes, action.elections);
      case 'wait':
        return this.delay(this.#electionMs * action.elections);
      case 'put':
        return this.#put(action.count, action.value, signal);
      case 'putUnconfirmed':
        for (const node of nodes) await this.writeProblem(node, PROBE_KEY, action.value);
        return;
      case 'heal':
      case 'recast':
        this.#expected?.heal();
        return this.#cluster.raft.heal();
    }
  }

  /** Heals all faults, starts the killed nodes and deletes the scenario's keys. */
  async restore(): Promise<void> {
    await this.#cluster.raft.heal();
    const isDown = ({ pid, state }: NodeSnapshot) => pid === null || state === 'stopping';
    const down = this.#processes.filter(isDown).map(({ name }) => name);
    // If somebody else has stopped a node, the entire cluster may be stopping, one node at a time.
    if (down.every((name) => this.#killed.has(name))) {
      for (const name of down) await this.#start(name);
    } else if (2 * down.length >= this.#processes.length) return;
    await this.#removeKeys();
  }

  /** Throws FailedPrecondition if the prefix has a key that no scenario writes. */
  async #claimPrefix(): Promise<void> {
    const key = Buffer.from(SCENARIO_PREFIX);
    const { kvs } = await this.#cluster.etcd.range({
      key,
      rangeEnd: prefixEnd(key),
      keysOnly: true,
    });
    const foreign = kvs.map((row) => row.key.toString()).find((name) => !OWN_KEY.test(name));
    if (foreign !== undefined) {
      const names = { key: foreign, prefix: SCENARIO_PREFIX };
      throw failure('FailedPrecondition', featuresMessage('scenarioPrefixInUse', names));
    }
    this.#ownsPrefix = true;
  }

  async #removeKeys(): Promise<void> {
    if (!this.#ownsPrefix) return;
    const key = Buffer.from(SCENARIO_PREFIX);
    await this.#cluster.etcd.deleteRange({ key, rangeEnd: prefixEnd(key) });
  }

  /** Writes through a node, and returns the error message or null. */
  async writeProblem(
    node: string,
    key = `${SCENARIO_PREFIX}probe`,
    value = node,
  ): Promise<string | null> {
    const request = { key: Buffer.from(key), value: Buffer.from(value) };
    const limits = { timeoutMs: PROBE_TIMEOUT_MS };
    return problemOf(this.#cluster.etcd.putAt(this.#urlOf(node), request, limits));
  }

  async readProblem(node: string): Promise<string | null> {
    const request = { key: Buffer.from(PROBE_KEY) };
    const limits = { timeoutMs: PROBE_TIMEOUT_MS };
    return problemOf(this.#cluster.etcd.rangeAt(this.#urlOf(node), request, limits));
  }

  /** Returns the probe key's value, or null if it is missing or the node does not respond. */
  async read(node: string, serializable: boolean): Promise<string | null> {
    const request = { key: Buffer.from(PROBE_KEY), serializable };
    const limits = { timeoutMs: PROBE_TIMEOUT_MS };
    const answer = await this.#cluster.etcd
      .rangeAt(this.#urlOf(node), request, limits)
      .catch(() => null);
    return answer?.kvs[0]?.value.toString() ?? null;
  }

  async #process(kind: 'kill' | 'start' | 'pause' | 'resume', node: string): Promise<void> {
    const { supervisor } = this.#cluster;
    if (kind === 'kill') {
      this.#killed.add(node);
      await supervisor?.killNode(node);
    } else if (kind === 'start') await this.#start(node);
    else if (kind === 'pause') await supervisor?.pauseNode(node);
    else supervisor?.resumeNode(node);
    const process = this.#processes.find(({ name }) => name === node);
    if (process === undefined) return;
    // The intended state counts, in case somebody has already reversed the action.
    const pid = kind === 'kill' ? null : process.pid;
    this.#expected?.setProcess({ ...process, pid, paused: kind === 'pause' });
  }

  async #start(node: string): Promise<void> {
    this.#ending.throwIfAborted();
    await this.#cluster.supervisor?.startNode(node);
    this.#killed.delete(node);
  }

  async #cut(nodes: readonly string[]): Promise<void> {
    const all = this.#known().members.map(({ name }) => name);
    const isApart = (a: string, b: string) => nodes.includes(a) !== nodes.includes(b);
    await this.#setLinks(all, (a, b) =>
      isApart(a, b) ? { cutOutgoing: true, cutIncoming: true } : null,
    );
  }

  async #cutAll(senders: readonly string[]): Promise<void> {
    const all = this.#known().members.map(({ name }) => name);
    await this.#setLinks(all, (node, peer) => ({
      cutOutgoing: !senders.includes(node),
      cutIncoming: !senders.includes(peer),
    }));
  }

  async #delay(between: readonly string[], elections: number): Promise<void> {
    const delayMs = Math.round(this.#electionMs * elections);
    const isOne = (a: string, b: string) => between.includes(a) && between.includes(b);
    await this.#setLinks(between, (a, b) => (isOne(a, b) ? { delayMs } : null));
  }

  async #setLinks(
    nodes: readonly string[],
    fault: (node: string, peer: string) => Partial<FaultsView['links'][number]> | null,
  ): Promise<void> {
    const alive = this.#processes.filter(({ pid, paused }) => pid !== null && !paused);
    const link = { cutOutgoing: false, cutIncoming: false, delayMs: 0, lossPerMille: 0 };
    const sets = nodes
      .filter((node) => alive.some(({ name }) => name === node))
      .map((node) => ({
        node,
        disk: NO_DISK_FAULT,
        links: this.#known().members.flatMap(({ name: peer }) => {
          const one = peer === node ? null : fault(node, peer);
          return one === null ? [] : [{ peer, ...link, ...one }];
        }),
      }));
    await this.#cluster.raft.setFaults({ clusterId: this.#cluster.id, nodes: sets });
    for (const { node, links } of sets) this.#expected?.setLinks(node, links);
  }

  async #put(count: number, value: string, signal: AbortSignal): Promise<void> {
    const numbers = Array.from({ length: count }, (_, i) => i);
    await inParallel(numbers, PUTS_AT_A_TIME, async (i) => {
      signal.throwIfAborted();
      const name = i === 0 ? PROBE_KEY : `${SCENARIO_PREFIX}${i}`;
      await this.#putOne({ key: Buffer.from(name), value: Buffer.from(value) }, signal);
    });
  }

  /**
   * Writes through the leader, because other members may be partitioned or paused. Retries every error except NOSPACE.
   */
  async #putOne(request: { key: Buffer; value: Buffer }, signal: AbortSignal): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        const leader = leaderIn(this.#known());
        if (leader === null) throw failure('NoLeader', featuresMessage('noLeader'));
        await this.#cluster.etcd.putAt(this.#urlOf(leader.name), request);
        return;
      } catch (error) {
        const isFinal = error instanceof RemoteError && error.code === 'NoSpace';
        if (isFinal || attempt === PUT_ATTEMPTS) throw error;
      }
      await this.delay(PUT_PAUSE_MS);
      signal.throwIfAborted();
    }
  }

  get #processes(): NodeSnapshot[] {
    return this.#cluster.supervisor?.snapshot().nodes ?? [];
  }

  get #electionMs(): number {
    return this.#known().timing?.electionMs ?? ELECTION_MS;
  }

  #known(): RaftView {
    if (this.#view === null) throw failure('Unavailable', featuresMessage('membersNotResponded'));
    return this.#view;
  }

  #urlOf(node: string): string {
    const url = this.#cluster.monitor.urlOf(node);
    if (url === null) throw failure('NotFound', featuresMessage('unknownNode', { name: node }));
    return url;
  }

  delay(ms: number): Promise<void> {
    return new Promise((resolve) => this.#clock.setTimer(ms, resolve));
  }
}

function problemOf(work: Promise<unknown>): Promise<string | null> {
  return work.then(() => null, errorMessage);
}
