import { isDeepStrictEqual } from 'node:util';
import { type Clock, settlesWithin, systemClock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { errorMessage } from '#base/errors.ts';
import { type Logger, silentLogger } from '#base/logger.ts';
import { type Random, seededRandom } from '#base/prng.ts';
import { Sequencer } from '#base/sequencer.ts';
import { withPassword } from '#common/clusters/database-url.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { isSecure, prepareCertificates, renewCertificates } from './certificates.ts';
import {
  type ClusterDefinition,
  checkDefinition,
  type NodeDefinition,
  writeDefinition,
} from './definition.ts';
import { isDiskFull } from './disk-full.ts';
import { supervisorError } from './errors.ts';
import { BUNDLED_NODE_ENTRY, ChildProcessLauncher, type Launcher } from './launcher.ts';
import { nodePaths } from './layout.ts';
import { LogTail } from './logs/log-tail.ts';
import { networkFolder } from './network-folder.ts';
import { deleteReplacedData, discardNode } from './node-data.ts';
import type { NodeSnapshot } from './node-state.ts';
import { DEFAULT_STOP_DEADLINE_MS, NodeSupervisor, type OrphanPolicy } from './node-supervisor.ts';
import { checkPorts } from './ports/ports.ts';
import {
  DEFAULT_RESTART_LIMITS,
  type RestartLimits,
  RestartPolicy,
} from './processes/restart-policy.ts';
import { restoreData } from './restore/restore.ts';
import { settleRootPassword } from './root-password.ts';
import type { Server } from './server-identity.ts';
import { withSetup } from './setup.ts';

export interface ClusterSupervisorOptions {
  definition: ClusterDefinition;
  /** An absolute path. Unless it only observes, the caller must hold the lock of the enclosing data folder. */
  clusterDir: string;
  launcher?: Launcher;
  /** JavaScript entry of the bundled node. */
  nodeEntry?: string;
  env?: NodeJS.ProcessEnv;
  /** Returns the password of the cluster's database. It may throw if the password is unavailable. */
  databasePassword?: () => string | undefined;
  /** What to do with nodes that an earlier supervisor left running. */
  orphans?: OrphanPolicy;
  /** No node is started after this signal is aborted. */
  end?: AbortSignal;
  restartLimits?: RestartLimits;
  stopDeadlineMs?: number;
  /** Whether to follow the nodes' logs continuously. Otherwise they are read only to explain a crash. */
  followLogs?: boolean;
  clock?: Clock;
  wallClockMs?: () => number;
  random?: Random;
  logger?: Logger;
  /** Returns the kind of network file system that a folder is on, if any. */
  networkFolder?: (dir: string) => Promise<string | null>;
  /** Returns whether a folder's disk has too little free space for a node. */
  isDiskFull?: (dir: string) => Promise<boolean>;
}

export interface ClusterProcesses {
  definition: ClusterDefinition;
  nodes: NodeSnapshot[];
}

const NOTHING = Promise.resolve();
/** The next node is stopped after this long, even if the previous node is still running. */
const STOP_STAGGER_MS = 1_000;
const DAY_MS = 24 * 3_600_000;

interface Member {
  node: NodeSupervisor;
  tail: LogTail;
}

/** Supervises the processes of one local cluster. */
export class ClusterSupervisor {
  #definition: ClusterDefinition;
  readonly clusterDir: string;
  readonly #options: ClusterSupervisorOptions;
  readonly #random: Random;
  readonly #members = new Map<string, Member>();
  readonly #changes = new Emitter<ClusterProcesses>();
  readonly #portLock = new Sequencer();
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

  /** Finds the processes that an earlier supervisor left running. It starts no node. */
  static async open(options: ClusterSupervisorOptions): Promise<ClusterSupervisor> {
    // Clients need the certificates immediately to connect to adopted nodes.
    const prepare = options.orphans === 'observe' ? renewCertificates : prepareCertificates;
    await prepare(options.definition, options.clusterDir);
    const supervisor = new ClusterSupervisor(options);
    const policy = options.orphans ?? 'adopt';
    try {
      await supervisor.#each((node) => node.recover(policy));
      if (policy !== 'observe') {
        await settleRootPassword(options.clusterDir, options.definition);
        await deleteReplacedData(options.clusterDir, options.definition);
      }
    } catch (error) {
      supervisor.dispose();
      throw error;
    }
    return supervisor;
  }

  get definition(): ClusterDefinition {
    return this.#definition;
  }

  /** Whether the nodes and the definition belong to another process. */
  get isObserver(): boolean {
    return this.#options.orphans === 'observe';
  }

  /** Whether any node has a process. */
  get isRunning(): boolean {
    return this.snapshot().nodes.some(({ pid }) => pid !== null);
  }

  snapshot(): ClusterProcesses {
    const nodes = [...this.#members.values()].map((member) => member.node.snapshot());
    return { definition: this.#definition, nodes };
  }

  /** Calls the listener whenever a node's process changes. */
  onChange(listener: (processes: ClusterProcesses) => void): Disposable {
    return this.#changes.on(listener);
  }

  /** Updates the name after a rename in the registry. Running processes keep their flags. */
  setName(name: string): void {
    this.#definition = { ...this.#definition, name };
    this.#changes.emit(this.snapshot());
  }

  /** Lists the nodes that need a restart to apply the quota or the auto-compaction setting. */
  outdated(): string[] {
    const names = [...this.#members].filter(([, { node }]) => node.isOutdated);
    return names.map(([name]) => name);
  }

  /** The setting applies to processes that are started later. */
  setAutoCompaction(autoCompaction: ClusterDefinition['autoCompaction']): Promise<void> {
    return this.#write({ ...this.#definition, autoCompaction });
  }

  /** The setting applies to processes that are started later. */
  setQuota(quotaBytes: number): Promise<void> {
    return this.#write(withSetup(this.#definition, { quotaBytes }));
  }

  /** The setting applies to processes that are started later. */
  setDatabase(url: string): Promise<void> {
    return this.#write({ ...this.#definition, engine: { kind: 'database', url } });
  }

  /**
   * Changes where clients reach the nodes. It stops them first, so that none listens on an address that the definition
   * lacks. The caller starts them again.
   */
  async setClientHost(clientHost: ClientHost | undefined): Promise<void> {
    if (isDeepStrictEqual(clientHost, this.#definition.clientHost)) return;
    checkDefinition({ ...this.#definition, clientHost });
    await this.stop();
    await this.#write({ ...this.#definition, clientHost });
  }

  /** Records that TLS and authentication are being enabled or disabled. undefined marks the change as complete. */
  setSecuring(securing: ClusterDefinition['securing']): Promise<void> {
    const { securing: _, ...rest } = this.#definition;
    return this.#write(securing === undefined ? rest : { ...rest, securing });
  }

  /** Sets which connections use TLS. All nodes must be stopped. */
  async setSecure(who: 'all' | 'clients' | 'nobody'): Promise<void> {
    this.#requireStopped();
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

  /** Replaces the definition. All nodes must be stopped. */
  async redefine(definition: ClusterDefinition): Promise<void> {
    this.#requireStopped();
    await this.#writeWithNodes(definition);
    await settleRootPassword(this.clusterDir, definition);
  }

  #requireStopped(): void {
    const running = this.snapshot().nodes.find(({ pid }) => pid !== null);
    if (running === undefined) return;
    const message = supervisorMessage('restartedMeanwhile', { node: running.name });
    throw supervisorError('ClusterRunning', message);
  }

  async #write(changed: ClusterDefinition): Promise<void> {
    const definition = checkDefinition(changed);
    await writeDefinition(this.clusterDir, definition);
    this.#definition = definition;
    this.#changes.emit(this.snapshot());
  }

  /** Completes a restore that has not run yet, or that a crash interrupted. Its snapshot may be deleted afterwards. */
  async #restore(signal: AbortSignal): Promise<void> {
    if (this.#definition.restoreFrom === undefined) return;
    await restoreData(this.#definition, this.clusterDir, signal);
    // The cluster may have been renamed meanwhile.
    const { restoreFrom: _, ...definition } = this.#definition;
    await this.#write(definition);
  }

  /**
   * Stores the list of nodes and creates a supervisor for each, without starting new nodes. A removed node must already
   * be stopped. Nothing changes if the write fails. Throws SupervisorEnds.
   */
  async setNodes(nodes: NodeDefinition[]): Promise<void> {
    if (this.#options.end?.aborted === true) {
      const message = supervisorMessage('changeDuringShutdown');
      throw supervisorError('SupervisorEnds', message);
    }
    await this.#writeWithNodes({ ...this.#definition, nodes });
  }

  async #writeWithNodes(changed: ClusterDefinition): Promise<void> {
    const definition = checkDefinition(changed);
    const { nodes } = definition;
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
      // A stopped node gets the flags of its new definition. A running process keeps its flags.
      if (known !== undefined && (isSame || known.node.snapshot().state !== 'stopped')) continue;
      known?.node.dispose();
      known?.tail.dispose();
      this.#members.set(node.name, this.#newMember(node));
    }
    this.#changes.emit(this.snapshot());
  }

  /** Stops a node and removes it from the definition. Its data is deleted or moved aside. */
  async removeNode(name: string, deleteData: boolean): Promise<void> {
    const { node } = this.#member(name);
    await node.stop();
    const definition = this.#definition.nodes.find((other) => other.name === name);
    if (definition !== undefined) await discardNode(this.clusterDir, definition, deleteData);
    await this.setNodes(this.#definition.nodes.filter((other) => other.name !== name));
  }

  /** Starts all stopped nodes concurrently. If any port is in use, it starts none and throws PortInUse. */
  async start(): Promise<void> {
    await this.requireFreePorts();
    const names = new Set(nodesToStart(this.#definition).map(({ name }) => name));
    await this.#each((node) => (names.has(node.snapshot().name) ? node.start() : NOTHING));
  }

  /** Throws PortInUse if another process uses a port of a node that is down. */
  requireFreePorts(): Promise<void> {
    return this.#portLock.take(() => {
      const isDown = (name: string) => this.#member(name).node.snapshot().pid === null;
      return checkPorts(
        this.#definition,
        nodesToStart(this.#definition).filter(({ name }) => isDown(name)),
      );
    });
  }

  /**
   * Stops all nodes one after another, each with the deadline. A stopping leader first transfers leadership, and etcd
   * waits more than five seconds if the target is stopping too.
   */
  stop(withinMs?: number): Promise<void> {
    let previous = NOTHING;
    return this.#each((node) => {
      const stopped = previous.then(() => node.stop(withinMs));
      previous = settlesWithin(STOP_STAGGER_MS, stopped, this.#options.clock).then(() => {});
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

  /** Sends SIGKILL to simulate a machine failure. The node is not restarted automatically. */
  killNode(name: string): Promise<void> {
    return this.#member(name).node.kill();
  }

  restartNode(name: string): Promise<void> {
    return this.#member(name).node.restart();
  }

  pauseNode(name: string): Promise<void> {
    return this.#member(name).node.pause();
  }

  resumeNode(name: string): void {
    this.#member(name).node.resume();
  }

  /** Checks the server on a node's client port for a new connection. */
  checkServer(name: string, signal: AbortSignal): Promise<Server> {
    return this.#member(name).node.checkServer(signal);
  }

  logs(name: string): LogTail {
    return this.#member(name).tail;
  }

  /** Resolves once `isDone` returns true. It is checked immediately and after every change. */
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

  /** Stops supervising. Running nodes keep running, and the next supervisor finds them. */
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
    throw supervisorError(
      'NodeNotFound',
      supervisorMessage('noSuchNode', { cluster: this.#definition.name, node: name }),
    );
  }

  /** Checks the certificates daily, because a cluster may run for years without a restart. */
  #renewLater(): void {
    const { clock = systemClock, logger = silentLogger } = this.#options;
    this.#cancelRenewal();
    if (!isSecure(this.#definition) || this.isObserver) return;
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
        await this.#restore(end);
      },
      withPortLock: (action) => this.#portLock.take(action),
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

  /** Nodes on a database are restarted indefinitely, because a database outage may last a long time. */
  get #restartLimits(): RestartLimits {
    const limits = this.#options.restartLimits ?? DEFAULT_RESTART_LIMITS;
    const isOnDatabase = this.#definition.engine.kind === 'database';
    return isOnDatabase ? { ...limits, maxQuickFailures: Number.POSITIVE_INFINITY } : limits;
  }

  /** Runs an action on all nodes concurrently, and throws the first error after all have finished. */
  async #each(action: (node: NodeSupervisor) => Promise<void>): Promise<void> {
    const actions = [...this.#members.values()].map(({ node }) => action(node));
    for (const result of await Promise.allSettled(actions)) {
      if (result.status === 'rejected') throw result.reason;
    }
  }
}

/**
 * A node that is being added starts only after the cluster has confirmed its membership. The survivor of a forced new
 * cluster starts alone, because the others could form a second cluster.
 */
function nodesToStart({ nodes }: ClusterDefinition): NodeDefinition[] {
  const forced = nodes.filter(({ change }) => change === 'forcing');
  return forced.length > 0 ? forced : nodes.filter(({ change }) => change !== 'adding');
}
