import { type Clock, settlesWithin, systemClock } from '../base/clock.ts';
import type { Disposable } from '../base/disposable.ts';
import { CodedError, errorMessage } from '../base/errors.ts';
import { type Logger, silentLogger } from '../base/logger.ts';
import { type Random, seededRandom } from '../base/prng.ts';
import { Sequencer } from '../base/sequencer.ts';
import { withPassword } from '../contract/clusters/database-url.ts';
import { isSecure, prepareCertificates } from './certificates.ts';
import {
  type ClusterDefinition,
  checkDefinition,
  type NodeDefinition,
  writeDefinition,
} from './definition.ts';
import { isDiskFull } from './disk-full.ts';
import { Emitter } from './emitter.ts';
import type { SupervisorErrorCode } from './errors.ts';
import { restoreWithEtcd } from './etcd-restore.ts';
import { BUNDLED_NODE_ENTRY, ChildProcessLauncher, type Launcher } from './launcher.ts';
import { nodePaths } from './layout.ts';
import { LogTail } from './log-tail.ts';
import { networkFolder } from './network-folder.ts';
import { discardNode } from './node-data.ts';
import type { NodeSnapshot } from './node-state.ts';
import { DEFAULT_STOP_DEADLINE_MS, NodeSupervisor, type OrphanPolicy } from './node-supervisor.ts';
import { checkPorts } from './ports.ts';
import { DEFAULT_RESTART_LIMITS, type RestartLimits, RestartPolicy } from './restart-policy.ts';

export interface ClusterSupervisorOptions {
  definition: ClusterDefinition;
  /** Absolute. The caller holds the lock of the data folder that it lies in. */
  clusterDir: string;
  launcher?: Launcher;
  /** JavaScript entry of the bundled node. */
  nodeEntry?: string;
  env?: NodeJS.ProcessEnv;
  /** Of the database that its nodes keep their keys in; may throw where it is not known now. */
  databasePassword?: () => string | undefined;
  /** What to do with nodes that a former supervisor left running. */
  orphans?: OrphanPolicy;
  /** Once it is aborted no node is started, whoever has asked for it. */
  end?: AbortSignal;
  restartLimits?: RestartLimits;
  stopDeadlineMs?: number;
  /** Follow the nodes' logs from the start; else they are read only to explain a crash. */
  followLogs?: boolean;
  clock?: Clock;
  wallClockMs?: () => number;
  random?: Random;
  logger?: Logger;
  /** The kind of network file system that a folder is on, if any. */
  networkFolder?: (dir: string) => Promise<string | null>;
  /** Whether the disk that a folder is on has no room for a node. */
  isDiskFull?: (dir: string) => Promise<boolean>;
}

export interface ClusterProcesses {
  definition: ClusterDefinition;
  nodes: NodeSnapshot[];
}

const NOTHING = Promise.resolve();
/** The next node stops after this time also if the one before it still runs. */
const STOP_TURN_MS = 1_000;
const DAY_MS = 24 * 3_600_000;

interface Member {
  node: NodeSupervisor;
  tail: LogTail;
}

/** The processes of one local cluster. */
export class ClusterSupervisor {
  #definition: ClusterDefinition;
  readonly clusterDir: string;
  readonly #options: ClusterSupervisorOptions;
  readonly #random: Random;
  readonly #members = new Map<string, Member>();
  readonly #changes = new Emitter<ClusterProcesses>();
  readonly #portTurns = new Sequencer();
  #cancelRenewal = (): void => {};

  private constructor(options: ClusterSupervisorOptions) {
    this.#definition = options.definition;
    this.clusterDir = options.clusterDir;
    this.#options = options;
    this.#random = options.random ?? seededRandom(process.pid ^ Date.now());
    for (const node of options.definition.nodes) {
      this.#members.set(node.name, this.#newMember(node));
    }
    this.#renewLater();
  }

  /** Finds what a former supervisor left running; starts nothing. */
  static async open(options: ClusterSupervisorOptions): Promise<ClusterSupervisor> {
    // Whoever connects to its nodes wants them at once.
    await prepareCertificates(options.definition, options.clusterDir);
    const supervisor = new ClusterSupervisor(options);
    const policy = options.orphans ?? 'adopt';
    try {
      await supervisor.#each((node) => node.recover(policy));
    } catch (error) {
      supervisor.dispose();
      throw error;
    }
    return supervisor;
  }

  get definition(): ClusterDefinition {
    return this.#definition;
  }

  snapshot(): ClusterProcesses {
    const nodes = [...this.#members.values()].map((member) => member.node.snapshot());
    return { definition: this.#definition, nodes };
  }

  /** Called with every change of a node's process. */
  onChange(listener: (processes: ClusterProcesses) => void): Disposable {
    return this.#changes.on(listener);
  }

  /** After a rename in the registry. Processes keep the flags they were started with. */
  setName(name: string): void {
    this.#definition = { ...this.#definition, name };
    this.#changes.emit(this.snapshot());
  }

  /** Nodes that run with another auto-compaction than is set, since they were not restarted. */
  outdated(): string[] {
    const names = [...this.#members].filter(([, { node }]) => node.isOutdated);
    return names.map(([name]) => name);
  }

  /** Holds for each process that is started from now on. */
  setAutoCompaction(autoCompaction: ClusterDefinition['autoCompaction']): Promise<void> {
    return this.#write({ ...this.#definition, autoCompaction });
  }

  /** Holds for each process that is started from now on. */
  setDatabase(url: string): Promise<void> {
    return this.#write({ ...this.#definition, engine: { kind: 'database', url } });
  }

  /** What is under way with TLS and access control; undefined: nothing any more. */
  setSecuring(securing: ClusterDefinition['securing']): Promise<void> {
    const { securing: _, ...rest } = this.#definition;
    return this.#write(securing === undefined ? rest : { ...rest, securing });
  }

  /** Who uses TLS from now on; none of its nodes may run. */
  async setSecure(who: 'all' | 'clients' | 'nobody'): Promise<void> {
    const running = this.snapshot().nodes.find(({ pid }) => pid !== null);
    if (running !== undefined) {
      const message = `node ${running.name} was started again meanwhile`;
      throw new CodedError<SupervisorErrorCode>('ClusterRunning', message);
    }
    const tls = {
      all: { secure: true },
      clients: { secure: true, plainPeers: true },
      nobody: {},
    }[who];
    const nodes = this.#definition.nodes.map(({ secure: _, plainPeers: __, ...node }) => ({
      ...node,
      ...tls,
    }));
    await this.setNodes(nodes);
    await prepareCertificates(this.#definition, this.clusterDir);
    this.#renewLater();
  }

  async #write(changed: ClusterDefinition): Promise<void> {
    const definition = checkDefinition(changed);
    await writeDefinition(this.clusterDir, definition);
    this.#definition = definition;
    this.#changes.emit(this.snapshot());
  }

  /**
   * Once all nodes run, the snapshot that they began with is part of their state: its file may go,
   * and the definition names it no longer.
   */
  async forgetSnapshot(): Promise<void> {
    await this.waitFor(({ nodes }) => nodes.every(({ state }) => state === 'running'));
    const { restoreFrom: _, ...definition } = this.#definition;
    await this.#write(definition);
  }

  /**
   * Writes down what the cluster's nodes are from now on, and has a supervisor for each: those that
   * are new do not run yet. A node that is left out must have been stopped. What is on the disk
   * holds: after a failure to write nothing has changed. Throws SupervisorEnds.
   */
  async setNodes(nodes: NodeDefinition[]): Promise<void> {
    if (this.#options.end?.aborted === true) {
      const message = 'the nodes of the cluster do not change any more: its supervisor ends';
      throw new CodedError<SupervisorErrorCode>('SupervisorEnds', message);
    }
    const definition = checkDefinition({ ...this.#definition, nodes });
    await writeDefinition(this.clusterDir, definition);
    const before = new Map(this.#definition.nodes.map((node) => [node.name, JSON.stringify(node)]));
    this.#definition = definition;
    const names = new Set(nodes.map((node) => node.name));
    for (const [name, { node, tail }] of this.#members) {
      if (names.has(name)) continue;
      node.dispose();
      tail.dispose();
      this.#members.delete(name);
    }
    for (const node of nodes) {
      const known = this.#members.get(node.name);
      const isSame = before.get(node.name) === JSON.stringify(node);
      // One that does not run yet gets the flags of its new definition; a process keeps its own.
      if (known !== undefined && (isSame || known.node.snapshot().state !== 'stopped')) continue;
      known?.node.dispose();
      known?.tail.dispose();
      this.#members.set(node.name, this.#newMember(node));
    }
    this.#changes.emit(this.snapshot());
  }

  /** Stops a node and takes it off the definition; its data goes if asked, else is set aside. */
  async removeNode(name: string, deleteData: boolean): Promise<void> {
    const { node } = this.#member(name);
    await node.stop();
    const definition = this.#definition.nodes.find((other) => other.name === name);
    if (definition !== undefined) await discardNode(this.clusterDir, definition, deleteData);
    await this.setNodes(this.#definition.nodes.filter((other) => other.name !== name));
  }

  /** Starts what does not run, all at once: none is started if one port is taken (PortInUse). */
  async start(): Promise<void> {
    await this.#portTurns.take(() => {
      const isDown = (name: string) => this.#member(name).node.snapshot().pid === null;
      return checkPorts(
        this.#definition,
        this.#definition.nodes.filter((node) => isDown(node.name) && node.change !== 'adding'),
      );
    });
    // What is only half added starts once the cluster says that it belongs to it.
    const adding = this.#definition.nodes.filter((node) => node.change === 'adding');
    const names = new Set(adding.map((node) => node.name));
    await this.#each((node) => (names.has(node.snapshot().name) ? NOTHING : node.start()));
  }

  /**
   * Stops all nodes, each with the deadline. In turn, since a leader that stops hands over first: to one that stops as
   * well it would wait in vain, etcd for more than five seconds.
   */
  stop(withinMs?: number): Promise<void> {
    let turn = NOTHING;
    return this.#each((node) => {
      const stopped = turn.then(() => node.stop(withinMs));
      turn = settlesWithin(STOP_TURN_MS, stopped, this.#options.clock).then(() => {});
      return stopped;
    });
  }

  kill(): Promise<void> {
    return this.#each((node) => node.kill());
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  startNode(name: string): Promise<void> {
    return this.#member(name).node.start();
  }

  stopNode(name: string): Promise<void> {
    return this.#member(name).node.stop();
  }

  /** SIGKILL, as if the machine had died; the node stays down until it is started. */
  killNode(name: string): Promise<void> {
    return this.#member(name).node.kill();
  }

  restartNode(name: string): Promise<void> {
    return this.#member(name).node.restart();
  }

  pauseNode(name: string): void {
    this.#member(name).node.pause();
  }

  resumeNode(name: string): void {
    this.#member(name).node.resume();
  }

  logs(name: string): LogTail {
    return this.#member(name).tail;
  }

  /** Resolves once `isDone` holds for a snapshot; it is asked now and on every change. */
  waitFor(isDone: (processes: ClusterProcesses) => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const subscription = this.onChange(check);
      function check(processes: ClusterProcesses): void {
        try {
          if (!isDone(processes)) return;
          resolve();
        } catch (error) {
          reject(error);
        }
        subscription.dispose();
      }
      check(this.snapshot());
    });
  }

  /** Lets go: nodes that still run go on, and the next supervisor finds them. */
  dispose(): void {
    this.#cancelRenewal();
    for (const { node, tail } of this.#members.values()) {
      node.dispose();
      tail.dispose();
    }
    this.#changes.dispose();
  }

  #member(name: string): Member {
    const member = this.#members.get(name);
    if (member !== undefined) return member;
    throw new CodedError<SupervisorErrorCode>(
      'NodeNotFound',
      `cluster ${this.#definition.name} has no node ${name}`,
    );
  }

  /** Nodes and whoever watches them may run for years without a start, which renews certificates, too. */
  #renewLater(): void {
    const { clock = systemClock, logger = silentLogger } = this.#options;
    this.#cancelRenewal();
    if (!isSecure(this.#definition)) return;
    this.#cancelRenewal = clock.setTimer(DAY_MS, () => {
      this.#renewLater();
      prepareCertificates(this.#definition, this.clusterDir).catch((error: unknown) => {
        logger.warn('cannot renew certificates', { error: errorMessage(error) });
      });
    });
  }

  #newMember(node: NodeDefinition): Member {
    const options = this.#options;
    const clock = options.clock ?? systemClock;
    const end = options.end ?? new AbortController().signal;
    const paths = nodePaths(options.clusterDir, node);
    const tail = new LogTail({ file: paths.logFile, node: node.name, clock });
    if (options.followLogs ?? true) tail.follow();
    const supervisor = new NodeSupervisor({
      cluster: () => this.#definition,
      node,
      paths,
      launcher: options.launcher ?? new ChildProcessLauncher(),
      nodeEntry: options.nodeEntry ?? BUNDLED_NODE_ENTRY,
      env: options.env ?? process.env,
      secretEnv: () => this.#databaseEnv(),
      policy: new RestartPolicy(this.#restartLimits, this.#random),
      clock,
      wallClockMs: options.wallClockMs ?? Date.now,
      stopDeadlineMs: options.stopDeadlineMs ?? DEFAULT_STOP_DEADLINE_MS,
      tail,
      logger: options.logger ?? silentLogger,
      onChange: () => this.#changes.emit(this.snapshot()),
      end,
      prepare: async () => {
        await prepareCertificates(this.#definition, this.clusterDir);
        // A crash may have cut it short.
        await restoreWithEtcd(this.#definition, this.clusterDir, end);
      },
      inPortTurn: (action) => this.#portTurns.take(action),
      networkFolder: options.networkFolder ?? networkFolder,
      isDiskFull: options.isDiskFull ?? isDiskFull,
    });
    return { node: supervisor, tail };
  }

  #databaseEnv(): Record<string, string> {
    const { engine } = this.#definition;
    if (engine.kind !== 'database') return {};
    const password = this.#options.databasePassword?.();
    return { ETCD_DATABASE_URL: withPassword({ url: engine.url, password }) };
  }

  /** A database may be away for long, and its nodes come back with it. */
  get #restartLimits(): RestartLimits {
    const limits = this.#options.restartLimits ?? DEFAULT_RESTART_LIMITS;
    const isOnDatabase = this.#definition.engine.kind === 'database';
    return isOnDatabase ? { ...limits, maxQuickFailures: Number.POSITIVE_INFINITY } : limits;
  }

  /** Every node gets its turn; the first failure is thrown once all are through. */
  async #each(action: (node: NodeSupervisor) => Promise<void>): Promise<void> {
    const actions = [...this.#members.values()].map(({ node }) => action(node));
    for (const result of await Promise.allSettled(actions)) {
      if (result.status === 'rejected') throw result.reason;
    }
  }
}
