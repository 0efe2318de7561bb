import { appendFile, mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type Clock, settlesWithin } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import { sizeOf } from '#base/fs/file-size.ts';
import { rotateIfLarger } from '#base/fs/log-rotation.ts';
import type { Logger } from '#base/logger.ts';
import { CONTROL_FLAG, removeSocketOfKilledNode } from '#base/node-control.ts';
import { Sequencer } from '#base/sequencer.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { certificateFiles } from './certificates.ts';
import type { ClusterDefinition, NodeDefinition } from './definition.ts';
import { supervisorError } from './errors.ts';
import type { ChildExit, ChildHandle, Launcher, LaunchSpec } from './launcher.ts';
import { clientUrl, type NodePaths, peerUrl } from './layout.ts';
import type { LogTail } from './logs/log-tail.ts';
import { logsToStderr, nodeArgs, nodeEnvironment, storageFlagsIn } from './node-args.ts';
import { type NodeProcess, pause, prepareControl, requestStop, resume } from './node-commands.ts';
import { describeExit, type NodeExit, type NodeSnapshot, type NodeState } from './node-state.ts';
import { checkPorts } from './ports/ports.ts';
import { AdoptedChild } from './processes/adopted-child.ts';
import { findOrphan, type Orphan, stateUnknown } from './processes/orphans.ts';
import { readPidFile, removePidFile, writeLaunchMark, writePidFile } from './processes/pid-file.ts';
import type { RestartPolicy } from './processes/restart-policy.ts';
import {
  countsAsRunning,
  pollNode,
  probeNode,
  removeReport,
  type StartingNode,
} from './readiness.ts';
import { identifyServer, type LaunchedEtcd, type Server } from './server-identity.ts';

/** A node that does not stop on request is killed after this long. */
export const DEFAULT_STOP_DEADLINE_MS = 10_000;
/** A killed process exits within milliseconds, unless it is blocked in the kernel, for example by a failed disk. */
const KILL_DEADLINE_MS = 10_000;
const MAX_STDERR_BYTES = 1024 * 1024;
/** etcd's log is rotated at each start. The bundled node rotates its own log and stays below this size. */
const MAX_LOG_BYTES = 8 * 1024 * 1024;
const LOG_FILES = 3;
/** The bundled node's exit code for invalid flags or data, which a restart cannot fix. */
const CONFIGURATION_EXIT_CODE = 2;
/** How often a full disk is checked for free space. */
const DISK_CHECK_MS = 2_000;
/** How often an observer checks whether another supervisor has started the node. */
const OBSERVE_MS = 500;

/**
 * adopt: supervise the process. stop: stop it. report: show it as orphaned and let the user decide. observe: follow its
 * state, and leave restarts to the holder of the data folder.
 */
export type OrphanPolicy = 'adopt' | 'stop' | 'report' | 'observe';

export interface NodeSupervisorOptions {
  /** Returns the current definition. It is read before each start. */
  cluster: () => ClusterDefinition;
  node: NodeDefinition;
  paths: NodePaths;
  launcher: Launcher;
  nodeEntry: string;
  env: NodeJS.ProcessEnv;
  /**
   * Returns secrets, which go into the environment to stay out of process lists. It is called before each start and may
   * throw.
   */
  secretEnv: () => Record<string, string>;
  policy: RestartPolicy;
  clock: Clock;
  /** Returns Unix milliseconds, for display. */
  wallClockMs: () => number;
  stopDeadlineMs: number;
  tail: LogTail;
  logger: Logger;
  onChange: () => void;
  end: AbortSignal;
  /** Prepares the cluster before any of its nodes starts. */
  prepare: () => Promise<void>;
  /** Serializes an action across all nodes, because concurrent probes of one port would conflict. */
  withPortLock: <T>(action: () => Promise<T>) => Promise<T>;
  networkFolder: (dir: string) => Promise<string | null>;
  isDiskFull: (dir: string) => Promise<boolean>;
}

/** Starts, monitors, restarts and stops one node's process. */
export class NodeSupervisor {
  readonly #options: NodeSupervisorOptions;
  #state: NodeState = 'stopped';
  #sinceMs: number;
  #child: ChildHandle | null = null;
  /** The command of the current or most recent process. */
  #command: readonly string[] = [];
  #hasControl = false;
  #adopted = false;
  #paused = false;
  #startedAtMs: number | null = null;
  /** Monotonic time, or null while the node is not serving. */
  #servingSinceMs: number | null = null;
  #requestedExit: 'stop' | 'kill' | null = null;
  #lastExit: NodeExit | null = null;
  #restarts = 0;
  #nextRestartAtMs: number | null = null;
  #cancelRestart: () => void = () => {};
  #cancelReadiness: () => void = () => {};
  #orphan: Orphan | null = null;
  /** The sizes of the files before this launch. Earlier errors do not explain a later exit. */
  #stderrOffset = 0;
  #logOffset = 0;
  #disposed = false;
  #isObserver = false;
  #hasOtherServer = false;
  /** Serializes start, stop and restart. */
  readonly #commands = new Sequencer();
  #ended: Promise<void> = Promise.resolve();

  constructor(options: NodeSupervisorOptions) {
    this.#options = options;
    this.#sinceMs = options.wallClockMs();
  }

  get state(): NodeState {
    return this.#state;
  }

  snapshot(): NodeSnapshot {
    const { node, paths } = this.#options;
    return {
      name: node.name,
      state: this.#state,
      sinceMs: this.#sinceMs,
      pid: this.#child?.pid ?? this.#orphan?.pid ?? null,
      startedAtMs: this.#startedAtMs,
      adopted: this.#adopted,
      paused: this.#paused,
      ...(this.#hasOtherServer && this.#state === 'starting' && { hasOtherServer: true }),
      restarts: this.#restarts,
      nextRestartAtMs: this.#nextRestartAtMs,
      lastExit: this.#lastExit,
      clientUrl: clientUrl(node),
      peerUrl: peerUrl(node),
      dataDir: paths.dataDir,
    };
  }

  /** Whether the running process has another quota or auto-compaction setting than the cluster definition. */
  get isOutdated(): boolean {
    const { cluster, node, paths } = this.#options;
    const wanted = storageFlagsIn(nodeArgs(cluster(), node, paths));
    return this.#child !== null && storageFlagsIn(this.#command) !== wanted;
  }

  /** Checks the server on the client port for a new connection, and waits for a silent one until `signal` is aborted. */
  async checkServer(signal: AbortSignal): Promise<Server> {
    // Our node has its port from its report until its exit. After that, the cluster ID protects a connection.
    if (!this.#isEtcd) return this.#state === 'starting' ? 'none' : 'own';
    const child = this.#child;
    // The pid file also covers a process that cannot be identified, and one that another supervisor has just launched.
    const isSupervised = child !== null && !this.#isObserver;
    const launch = isSupervised
      ? { command: this.#command }
      : await readPidFile(this.#options.paths.pidFile);
    const server = await identifyServer(this.#etcdWith(launch?.command ?? []), signal);
    if (child !== null && child === this.#child && !signal.aborted) this.#onServer(server);
    return server;
  }

  /** Finds a process that an earlier supervisor left running, and applies the policy to it. */
  recover(policy: OrphanPolicy): Promise<void> {
    if (policy === 'observe') return this.#observe();
    return this.#commands.take(async () => {
      if (this.#child !== null) return;
      this.#orphan = await findOrphan(this.#options.paths);
      if (this.#orphan === null) return;
      this.#options.logger.info('found an orphan', { pid: this.#orphan.pid, policy });
      if (this.#orphan.identity === null) return this.#enter('unknown');
      if (policy === 'report') return this.#enter('orphaned');
      await this.#adoptOrphan();
      if (policy === 'stop') await this.#end('stop');
    });
  }

  /** Resolves once the process runs. The state shows when it starts serving. Throws PortInUse or SpawnFailed. */
  start(): Promise<void> {
    return this.#commands.take(async () => {
      if (this.#orphan !== null) await this.#adoptOrphan();
      if (this.#child !== null) {
        if (this.#paused) this.resume();
        return;
      }
      await this.#ended;
      this.#cancelPlannedRestart();
      this.#options.policy.reset();
      this.#restarts = 0;
      try {
        await this.#launch();
      } catch (error) {
        this.#noteFailedStart(error);
        this.#enter('crashed');
        throw error;
      }
    });
  }

  /** Stops the node gracefully, and kills it after the deadline. Does nothing if it is not running. */
  stop(withinMs = this.#options.stopDeadlineMs): Promise<void> {
    return this.#commands.take(() => this.#end('stop', withinMs));
  }

  /** Kills the node without an automatic restart. Does not wait for a start or stop in progress. */
  kill(): Promise<void> {
    if (this.#child === null) return this.#commands.take(() => this.#end('kill'));
    return this.#end('kill');
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  /** Suspends the process to simulate a hung machine. Throws NodeNotRunning or Unsupported. */
  async pause(): Promise<void> {
    const running = this.#running();
    if (this.#paused) return;
    await pause(running, this.#options.node.name);
    // A stop that began meanwhile would wait for the paused node in vain.
    if (this.#state === 'stopping') resume(running);
    if (this.#child !== running.child || this.#state === 'stopping') return;
    this.#paused = true;
    this.#options.onChange();
  }

  resume(): void {
    resume(this.#running());
    this.#paused = false;
    this.#options.onChange();
  }

  /** Stops supervising. The process keeps running, and a later supervisor finds it. */
  dispose(): void {
    this.#disposed = true;
    this.#cancelRestart();
    this.#cancelReadiness();
    this.#child?.release?.();
  }

  async #observe(): Promise<void> {
    this.#isObserver = true;
    try {
      this.#orphan = await findOrphan(this.#options.paths);
      const state = this.#orphan === null ? 'stopped' : 'unknown';
      if (this.#orphan?.identity) await this.#adoptOrphan();
      else if (state !== this.#state) this.#enter(state);
    } finally {
      this.#observeLater();
    }
  }

  #observeLater(): void {
    if (this.#child !== null || this.#disposed) return;
    // A check that fails is repeated.
    const check = () => void this.#observe().catch(() => {});
    this.#cancelRestart = this.#options.clock.setTimer(OBSERVE_MS, check);
  }

  #enter(state: NodeState): void {
    if (this.#disposed) return;
    this.#state = state;
    this.#sinceMs = this.#options.wallClockMs();
    this.#options.logger.debug('node state', { node: this.#options.node.name, state });
    this.#options.onChange();
  }

  async #launch(): Promise<void> {
    const { cluster, node, paths, launcher, tail, withPortLock, prepare } = this.#options;
    await mkdir(paths.nodeDir, { recursive: true, mode: 0o700 });
    await mkdir(dirname(paths.dataDir), { recursive: true, mode: 0o700 });
    await mkdir(dirname(paths.logFile), { recursive: true, mode: 0o700 });
    prepareControl(paths.controlDir);
    await rotateIfLarger(paths.stderrFile, MAX_STDERR_BYTES, LOG_FILES);
    await rotateIfLarger(paths.logFile, MAX_LOG_BYTES, LOG_FILES);
    this.#stderrOffset = await sizeOf(paths.stderrFile);
    await this.#warnOfNetwork();
    await tail.poll();
    this.#logOffset = await sizeOf(paths.logFile);
    const spec = this.#spec();
    const command = [spec.program.path, ...spec.args];
    const child = await withPortLock(async () => {
      await prepare();
      await checkPorts(cluster(), [node]);
      removeReport(paths.controlDir);
      this.#enter('starting');
      await this.#tolerate(writeLaunchMark(paths.pidFile, command));
      if (this.#isShuttingDown()) {
        const message = supervisorMessage('startDuringShutdown', { node: node.name });
        throw supervisorError('SupervisorEnds', message);
      }
      this.#hasControl = command.includes(CONTROL_FLAG);
      const launched = await launcher.launch(spec);
      this.#command = command;
      this.#attach(launched);
      return launched;
    });
    await this.#tolerate(writePidFile(paths.pidFile, child.pid, command));
  }

  /** Only logs a failed write. The node runs without a pid file, but a later supervisor cannot find it. */
  async #tolerate(written: Promise<void>): Promise<void> {
    try {
      await written;
    } catch (error) {
      const fields = { node: this.#options.node.name, error: errorMessage(error) };
      this.#options.logger.error('cannot write the pid file', fields);
    }
  }

  /** Writes the warning to the node's own log, which is where a user checks first if the node misbehaves. */
  async #warnOfNetwork(): Promise<void> {
    const { paths, node, logger, wallClockMs } = this.#options;
    const kind = await this.#options.networkFolder(paths.nodeDir);
    if (kind === null) return;
    const msg = `the data is on a network file system (${kind}) and can be corrupted even without a crash; use a folder on a local disk`;
    logger.warn(msg, { node: node.name, dir: paths.nodeDir });
    const line = { level: 'warn', ts: new Date(wallClockMs()).toISOString(), node: node.name, msg };
    await appendFile(paths.logFile, `${JSON.stringify(line)}\n`, { mode: 0o600 });
  }

  #spec(): LaunchSpec {
    const { node, paths, nodeEntry, env } = this.#options;
    const cluster = this.#options.cluster();
    return {
      program:
        cluster.engine.kind === 'binary'
          ? { kind: 'binary', path: cluster.engine.path }
          : { kind: 'entry', path: nodeEntry },
      args: nodeArgs(cluster, node, paths),
      env: { ...nodeEnvironment(env), ...this.#options.secretEnv() },
      stderrFile: logsToStderr(cluster, paths) ? paths.logFile : paths.stderrFile,
    };
  }

  /** Throws NodeStateUnknown, because a process that may not be the node must be neither signalled nor ignored. */
  async #adoptOrphan(): Promise<void> {
    const { paths, node, clock } = this.#options;
    const orphan = this.#orphan?.identity ? this.#orphan : await findOrphan(paths);
    if (orphan?.identity === null) throw stateUnknown(node.name, orphan.pid, paths);
    this.#orphan = orphan;
    if (orphan === null) return this.#enter('stopped');
    this.#command = orphan.command;
    this.#hasControl = orphan.hasControl;
    const server = await probeNode(this.#startingNode());
    this.#hasOtherServer = server === 'other';
    this.#enter(countsAsRunning(server) ? 'running' : 'starting');
    this.#orphan = null;
    const child = new AdoptedChild(orphan.pid, orphan.identity, clock);
    this.#attach(child);
    this.#adopted = true;
    this.#paused = orphan.paused;
    this.#startedAtMs = orphan.launchedAtMs;
    this.#options.onChange();
  }

  get #isEtcd(): boolean {
    return this.#options.cluster().engine.kind === 'binary';
  }

  #etcdWith(command: readonly string[]): LaunchedEtcd {
    const { node, paths } = this.#options;
    const tls = node.secure === true ? certificateFiles(paths.clusterDir) : null;
    return { port: node.clientPort, command, tls };
  }

  #startingNode(): StartingNode {
    const { controlDir } = this.#options.paths;
    return this.#isEtcd ? this.#etcdWith(this.#command) : { controlDir };
  }

  #attach(child: ChildHandle): void {
    const { clock, wallClockMs } = this.#options;
    this.#child = child;
    this.#adopted = false;
    this.#paused = false;
    this.#requestedExit = null;
    this.#startedAtMs = wallClockMs();
    this.#servingSinceMs = null;
    this.#ended = new Promise((resolve) => {
      child.onExit((exit) => void this.#onExit(exit).finally(resolve));
    });
    if (this.#disposed) {
      child.release?.();
      return;
    }
    if (this.#state === 'running') this.#servingSinceMs = clock.nowMs();
    else this.#pollUntilRunning();
    this.#options.onChange();
  }

  #pollUntilRunning(): void {
    const onServer = (server: Server) => this.#onServer(server);
    this.#cancelReadiness = pollNode(this.#startingNode(), this.#options.clock, onServer);
  }

  /** Nothing is restarted or signalled because of another server, which may still leave before a slow wrapper runs etcd. */
  #onServer(server: Server): void {
    if (this.#disposed) return;
    const hadOtherServer = this.#hasOtherServer;
    this.#hasOtherServer = server === 'other';
    if (this.#state === 'starting' && countsAsRunning(server)) {
      this.#cancelReadiness();
      this.#servingSinceMs = this.#options.clock.nowMs();
      this.#enter('running');
    } else if (this.#state === 'running' && this.#hasOtherServer) {
      this.#pollUntilRunning();
      this.#enter('starting');
    } else if (this.#hasOtherServer !== hadOtherServer) {
      this.#options.onChange();
    }
  }

  async #onExit(exit: ChildExit): Promise<void> {
    if (this.#disposed) return;
    const { clock, paths, wallClockMs, policy } = this.#options;
    const cause = this.#requestedExit ?? 'crash';
    const servedMs = this.#servingSinceMs === null ? 0 : clock.nowMs() - this.#servingSinceMs;
    this.#cancelReadiness();
    this.#child = null;
    this.#hasOtherServer = false;
    this.#adopted = false;
    this.#paused = false;
    this.#startedAtMs = null;
    this.#requestedExit = null;
    if (this.#isObserver) {
      this.#enter('stopped');
      this.#observeLater();
      return;
    }
    if (exit.signal !== null) removeSocketOfKilledNode(paths.controlDir);
    this.#lastExit = { ...exit, cause, atMs: wallClockMs(), reason: '' };
    const isDiskFull = cause === 'crash' && (await this.#options.isDiskFull(paths.nodeDir));
    if (cause === 'crash') {
      // On a full disk the node could not write its last output.
      const explanation = isDiskFull
        ? { reason: String(supervisorMessage('nodeDiskFull', { dir: paths.nodeDir })) }
        : await this.#explain(exit);
      this.#lastExit = { ...this.#lastExit, ...explanation };
    }
    await removePidFile(paths.pidFile).catch((error: unknown) => {
      // A leftover pid file is harmless, because its start time matches no process.
      this.#options.logger.warn('cannot remove the pid file', { error: errorMessage(error) });
    });
    if (this.#disposed) return;
    if (cause !== 'crash') {
      this.#enter('stopped');
      return;
    }
    this.#options.logger.warn('node crashed', {
      node: this.#options.node.name,
      exit: describeExit(this.#lastExit),
    });
    if (isDiskFull) this.#planRestart({ restart: true, delayMs: DISK_CHECK_MS });
    else if (this.#isConfigurationError(exit)) this.#enter('crashed');
    else this.#planRestart(policy.onCrash(servedMs));
  }

  /** The exit code of an etcd binary is inconclusive, because a Go panic also exits with 2. */
  #isConfigurationError(exit: ChildExit): boolean {
    return !this.#isEtcd && exit.code === CONFIGURATION_EXIT_CODE;
  }

  async #explain({ signal }: ChildExit): Promise<Pick<NodeExit, 'reason' | 'knownCause'>> {
    const { cluster, paths, tail } = this.#options;
    await tail.poll();
    const stderr = { path: paths.stderrFile, offset: this.#stderrOffset };
    const output = {
      log: { path: paths.logFile, offset: this.#logOffset },
      stderr: logsToStderr(cluster(), paths) ? undefined : stderr,
      isOnDatabase: cluster().engine.kind === 'database',
    };
    // The rules for logs are large, and most commands see no crash.
    const { explainExit } = await import('./logs/explain-exit.ts');
    return explainExit(output, signal !== null);
  }

  #planRestart(decision: ReturnType<RestartPolicy['onCrash']>): void {
    const { clock, wallClockMs } = this.#options;
    if (!decision.restart) {
      this.#enter('crashed');
      return;
    }
    this.#nextRestartAtMs = wallClockMs() + decision.delayMs;
    this.#cancelRestart = clock.setTimer(decision.delayMs, () => void this.#restartAfterCrash());
    if (this.#state !== 'backoff') this.#enter('backoff');
  }

  #restartAfterCrash(): Promise<void> {
    return this.#commands.take(async () => {
      if (this.#state !== 'backoff' || this.#disposed) return;
      this.#nextRestartAtMs = null;
      if (await this.#options.isDiskFull(this.#options.paths.nodeDir)) {
        this.#planRestart({ restart: true, delayMs: DISK_CHECK_MS });
        return;
      }
      this.#restarts += 1;
      try {
        await this.#launch();
      } catch (error) {
        this.#noteFailedStart(error);
        this.#planRestart(this.#options.policy.onCrash(0));
      }
    });
  }

  #isShuttingDown(): boolean {
    return this.#disposed || this.#options.end.aborted;
  }

  #noteFailedStart(error: unknown): void {
    if (this.#isShuttingDown()) return;
    const atMs = this.#options.wallClockMs();
    const reason = errorMessage(error);
    this.#lastExit = { code: null, signal: null, cause: 'crash', atMs, reason };
    this.#options.logger.warn('node did not start', { node: this.#options.node.name, reason });
  }

  #cancelPlannedRestart(): void {
    this.#cancelRestart();
    this.#nextRestartAtMs = null;
  }

  async #end(how: 'stop' | 'kill', withinMs = this.#options.stopDeadlineMs): Promise<void> {
    if (this.#orphan !== null) await this.#adoptOrphan();
    const child = this.#child;
    if (child === null) {
      await this.#ended;
      this.#cancelPlannedRestart();
      if (this.#state !== 'stopped') this.#enter('stopped');
      return;
    }
    this.#requestedExit = how;
    this.#enter('stopping');
    if (how === 'stop') {
      if (this.#paused) resume(this.#running());
      this.#paused = false;
      // If the request fails, the process is killed after the deadline.
      requestStop(this.#running(), this.#options.clock).catch(() => {});
      if (await settlesWithin(withinMs, this.#ended, this.#options.clock)) return;
      this.#options.logger.warn('node did not stop in time', { pid: child.pid });
    }
    await this.#forceExit(child);
  }

  /** Throws StopFailed. */
  async #forceExit(child: ChildHandle): Promise<void> {
    child.kill();
    if (await settlesWithin(KILL_DEADLINE_MS, this.#ended, this.#options.clock)) return;
    throw supervisorError(
      'StopFailed',
      supervisorMessage('unkillable', { node: this.#options.node.name, pid: child.pid }),
    );
  }

  #running(): NodeProcess {
    const child = this.#child;
    if (child === null) {
      const { name } = this.#options.node;
      throw supervisorError('NodeNotRunning', supervisorMessage('notRunning', { node: name }));
    }
    return { child, controlDir: this.#hasControl ? this.#options.paths.controlDir : null };
  }
}
