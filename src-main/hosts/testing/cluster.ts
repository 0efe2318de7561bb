/** A cluster that exists for as long as the process that started it. */

import { randomUUID } from 'node:crypto';
import { statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { CodedError } from '#base/errors.ts';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { leasePauseFile, leasePauseStartMs, setLeaseExpiryPaused } from '#base/lease-pause.ts';
import { newLossLease } from '#base/loss-lease.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { Guarded } from '#base/temporary-node.ts';
import { TEST_FOLDER_PREFIX } from '#base/test-cluster-record.ts';
import { advertisedUrl, exposureWarning } from '#common/clusters/client-host.ts';
import { untoldWarning } from '#common/clusters/untold-warning.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import type { LoadedSeed } from '#contract/clusters/local.ts';
import { failuresMessage } from '#messages/failures.ts';
import type { TimedInjection } from '#services/clients/injections.ts';
import type { Seed } from '#services/clusters/setup/seed.ts';
import { seedWarnings } from '#services/clusters/setup/seed-notes.ts';
import type { FailureTarget } from '#services/raft/failures.ts';
import { resolveClientHost } from '#supervisor/client-host.ts';
import { findUntold } from '#supervisor/lease-holders.ts';
import { fittingQuota } from '#supervisor/limits.ts';
import { announce } from './announce.ts';
import type * as Api from './api.d.ts';
import { ownerClock } from './deadline.ts';
import { NodeFlags } from './flags.ts';
import { Losses } from './losses.ts';
import { holdNodePorts, type NodeOwner, TemporaryNode } from './node.ts';
import { NodeProcess } from './node-process.ts';
import { checkFailureOptions, checkOptions, clientPorts, type Warn } from './options.ts';
import { Recovery } from './recovery.ts';
import { sweepAbandoned } from './sweep.ts';
import { variablesOf } from './variables.ts';

/** Loaded on first use, because the codecs would slow down every start. */
const failures = () => import('#services/raft/failures.ts');

/** The default deadline, which grows with the seed because a start and a reset may read all of it. */
const TIMEOUT_MS = 30_000;
const SEED_BYTES_PER_MS = 200;

/** The older half is forgotten beyond this number, long after the nodes have dropped the requests of that time. */
const MAX_INJECTIONS = 100_000;

const emitWarning: Warn = (message) => process.emitWarning(message, 'RaftdeckWarning');

export class TemporaryCluster implements Api.Cluster {
  readonly id: string;
  readonly nodes: Api.ClusterNode[] = [];
  certificates: Api.Certificates | undefined;
  readonly #options: Api.ClusterOptions;
  readonly #warn: Warn;
  readonly #userFlags: NodeFlags;
  readonly #owner: NodeOwner;
  readonly #nodes: TemporaryNode[] = [];
  readonly #recovery: Recovery;
  readonly #losses = new Losses();
  /** What the test has done to the cluster, for the recording. */
  readonly #injections: TimedInjection[] = [];
  /** Keeps concurrent resets and restarts apart. */
  readonly #sequencer = new Sequencer();
  #tlsFlags: string[] = [];
  #seedSnapshot: string | undefined;
  #guarded: Guarded = null;
  /** A process without a member, which cleans up after the owner if a test has stopped every node. */
  #standby: NodeProcess | undefined;
  #stopped: Promise<void> | undefined;

  private constructor(options: Api.ClusterOptions, clientHost: ClientHost | undefined, warn: Warn) {
    const unique = randomUUID();
    this.id = `test_${unique.slice(0, 6)}`;
    this.#options = options;
    this.#warn = warn;
    this.#userFlags = new NodeFlags(options);
    this.#owner = {
      folder: join(resolve(tmpdir()), `${TEST_FOLDER_PREFIX}${process.pid}-${unique}`),
      timeoutMs: options.timeoutMs ?? TIMEOUT_MS + fileBytes(options.seed) / SEED_BYTES_PER_MS,
      clientHost,
      recordsRequests: options.record === true,
      onLost: (lease) => this.#losses.settle(lease, true),
      flags: (node) => this.#flagsOf(node),
      losses: () => this.#losses.pending,
      guarded: () => this.#guarded,
    };
    this.#recovery = new Recovery(this.#nodes, this.#owner);
  }

  /** `signal` stops a cluster that is still starting. Without `onSeed`, the notes on a seed's file are warnings. */
  static async start(
    options: Api.ClusterOptions = {},
    signal?: AbortSignal,
    warn: Warn = emitWarning,
    onSeed?: (seed: LoadedSeed) => void,
  ): Promise<TemporaryCluster> {
    checkOptions(options, warn);
    const { clientHost: typed } = options;
    const clientHost = typed === undefined ? undefined : await resolveClientHost(typed);
    const cluster = new TemporaryCluster(options, clientHost, warn);
    try {
      await cluster.#spawn();
      signal?.throwIfAborted();
      signal?.addEventListener('abort', () => void cluster.stop());
      await cluster.#start(onSeed);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async #spawn(): Promise<void> {
    const held = await holdNodePorts(clientPorts(this.#options), this.#owner.clientHost);
    for (const [i, own] of held.entries()) {
      const scheme = this.#options.tls ? 'https' : 'http';
      const node = new TemporaryNode(`n${i + 1}`, scheme, own, this.#owner);
      this.#nodes.push(node);
      this.nodes.push(this.#handleOf(node));
    }
  }

  async #start(onSeed: ((seed: LoadedSeed) => void) | undefined): Promise<void> {
    const options = this.#options;
    const { folder, clientHost } = this.#owner;
    await Promise.all([sweepAbandoned(tmpdir()), ...this.#nodes.map((node) => node.takePorts())]);
    if (options.tls) {
      const { prepareTls } = await import('./tls.ts');
      const tls = await prepareTls(this.id, folder, this.#userFlags, clientHost);
      this.#tlsFlags = tls.flags;
      this.certificates = tls.certificates;
    }
    // Reports a bad variable now instead of on first use.
    void this.env;
    if (options.pauseLeaseExpiry) setLeaseExpiryPaused(leasePauseFile(folder), true);
    const seed: Seed =
      options.seed === undefined
        ? {}
        : await (await import('#services/clusters/setup/seed.ts')).prepareSeed(
            options.seed,
            options,
            folder,
          );
    this.#seedSnapshot = seed.snapshot;
    const [ignored = {}] = await Promise.all(this.#nodes.map((node) => node.start()));
    for (const [flag, reason] of Object.entries(ignored)) {
      this.#warn(`${failuresMessage('flagIgnored', { flag, reason })}`);
    }
    await Promise.all(this.#nodes.map(({ process }) => process.call('ready')));
    const first = this.#named('n1');
    for await (const pairs of seed.pages ?? []) await first.process.call('seed', pairs);
    await this.#recovery.saveBaseline(first);
    if (typeof options.seed === 'string') {
      const loaded = { keys: (await first.process.call('report')).keys, file: seed.file };
      if (onSeed !== undefined) onSeed(loaded);
      else for (const note of seedWarnings(loaded)) this.#warn(note.replace(/^Warning: /, ''));
    }
    announce(this, folder, options.dataDir, clientHost);
    const needsCertificate = options.tls && this.#userFlags.isSet('client-cert-auth');
    if (clientHost !== undefined && !needsCertificate) this.#warn(`${exposureWarning(clientHost)}`);
  }

  get endpoints(): string[] {
    return this.#nodes.map(({ endpoint }) => endpoint);
  }

  get advertisedEndpoints(): string[] {
    return this.endpoints.map((url) => advertisedUrl(this.#owner.clientHost, url));
  }

  get env(): Api.Cluster['env'] {
    const { variables, clientHost } = this.#options;
    const advertised = clientHost === undefined ? undefined : this.advertisedEndpoints;
    return variablesOf(
      variables,
      this.endpoints,
      this.certificates,
      advertised,
    ) as Api.Cluster['env'];
  }

  async leader(): Promise<Api.ClusterNode> {
    const name = await this.#withTarget((await failures()).findLeader);
    return this.nodes.find((node) => node.name === name) as Api.ClusterNode;
  }

  reset(): Promise<void> {
    return this.#exclusively(async () => {
      this.#note('reset');
      await this.#recovery.reset();
      await this.#warnOfPendingLosses();
    });
  }

  async fail(failure: Api.Failure, given?: Api.FailureOptions): Promise<Api.FailureResult> {
    const { triggerFailure } = await failures();
    const options = given ?? {};
    checkFailureOptions(failure, options, this.#warn);
    const lease = newLossLease();
    const happened =
      failure === 'lost-response'
        ? this.#losses.add(lease, Buffer.from(options.prefix ?? ''))
        : async () => {};
    const atMs = Date.now();
    try {
      const result = await this.#withTarget((target) =>
        triggerFailure(target, failure, options, lease),
      );
      this.#note(failure, failure === 'leader-dies' ? result.leader : '', atMs);
      // Not enumerable, so that the result still compares equal to a plain object.
      return Object.defineProperty(result as Api.FailureResult, 'happened', { value: happened });
    } catch (error) {
      this.#losses.settle(lease, false);
      throw error;
    }
  }

  heal(): Promise<void> {
    return this.#exclusively(async () => {
      this.#note('heal');
      await this.#recovery.heal();
      await this.#losses.cancel();
    });
  }

  keep(): Promise<Api.Kept> {
    return this.#exclusively(async () =>
      (await import('./keep.ts')).keep(this.id, this.#nodes, this.#recovery, this.#injections),
    );
  }

  /** Has the nodes kill a process if this one dies first. Null clears that. */
  async guard(command: Guarded): Promise<void> {
    this.#guarded = command;
    const processes = [...this.#nodes.map(({ process }) => process), this.#standby];
    await Promise.allSettled(processes.map((process) => process?.call('guard', command)));
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    await this.#warnOfPendingLosses();
    await this.#withdrawLongTtls();
    await Promise.all([...this.#nodes.map((node) => node.close()), this.#standby?.stop()]);
    // The nodes have deleted it, unless all of them were down.
    cleanUpSync(this.#owner.folder);
  }

  /** The nodes would do this as they exit, but they then delete the ledgers that show whom they have missed. */
  async #withdrawLongTtls(): Promise<void> {
    const { folder } = this.#owner;
    if (leasePauseStartMs(leasePauseFile(folder)) === undefined) return;
    await Promise.all(this.#nodes.map((node) => node.withdrawLongTtls()));
    const warning = untoldWarning(findUntold(folder));
    if (warning !== undefined) this.#warn(`${warning}`);
  }

  async #warnOfPendingLosses(): Promise<void> {
    for (const prefix of await this.#losses.cancel()) {
      this.#warn(`${failuresMessage('notLost', { prefix })}`);
    }
  }

  #flagsOf(node: TemporaryNode): string[] {
    const members = this.#nodes.map(({ name, peerUrl }) => `${name}=${peerUrl}`);
    const level = this.#options.record ? 'info' : 'error';
    const defaults = ['--initial-cluster', members.join(), '--log-level', level, ...this.#tlsFlags];
    const snapshot = this.#recovery.restoreFrom ?? this.#seedSnapshot;
    if (snapshot !== undefined) {
      defaults.push('--quota-backend-bytes', String(fittingQuota(fileBytes(snapshot))));
    }
    const final = snapshot === undefined ? [] : ['--experimental-restore-from', snapshot];
    return this.#userFlags.of(node, this.#owner.folder, defaults, final);
  }

  #handleOf(node: TemporaryNode): Api.ClusterNode {
    const act = (action: string, work: () => Promise<void>) => () =>
      this.#exclusively(async () => {
        const atMs = Date.now();
        await work();
        this.#note(action, node.name, atMs);
      });
    const takeDown = (how: 'stop' | 'kill') =>
      act(how, async () => {
        if (this.#nodes.every((other) => other === node || other.pid === undefined)) {
          this.#standby ??= new NodeProcess('standby', this.#owner);
          await this.#standby.call('guard', this.#guarded);
        }
        await node[how]();
      });
    const isolate = async () => {
      if (this.#nodes.length > 1) return node.isolate();
      throw new CodedError('FailedPrecondition', failuresMessage('noPeers'));
    };
    return {
      name: node.name,
      endpoint: node.endpoint,
      get pid() {
        return node.pid;
      },
      stop: takeDown('stop'),
      kill: takeDown('kill'),
      pause: act('pause', () => node.pause()),
      isolate: act('isolate', isolate),
      heal: act('heal', () => this.#recovery.revive([node])),
    };
  }

  #note(action: string, node = '', atMs = Date.now()): void {
    if (!this.#owner.recordsRequests) return;
    if (this.#injections.push({ action, node, atMs }) > MAX_INJECTIONS) {
      this.#injections.splice(0, MAX_INJECTIONS / 2);
    }
  }

  /** If there is no leader, the error describes the nodes. */
  async #withTarget<T>(action: (target: FailureTarget) => Promise<T>): Promise<T> {
    this.#assertRunning();
    const running = () => this.#nodes.filter(({ state }) => state === 'running');
    const target: FailureTarget = {
      clock: ownerClock,
      timeoutMs: this.#owner.timeoutMs,
      quorum: Math.floor(this.#nodes.length / 2) + 1,
      running: () => running().map(({ name }) => name),
      step: (name, request) => this.#named(name).process.call('step', request),
      kill: (name) => this.#exclusively(() => this.#named(name).kill()),
      start: (name) => this.#exclusively(() => this.#recovery.revive([this.#named(name)])),
    };
    return action(target).catch((error: CodedError | undefined) => {
      if (error?.code !== 'NoLeader') throw error;
      const nodes = this.#nodes.map(({ name, state }) => `${name} ${state}`).join(', ');
      const hint = failuresMessage('healOrReset');
      throw new CodedError('NoLeader', failuresMessage('noLeaderAmong', { nodes }), { hint });
    });
  }

  #exclusively<T>(action: () => Promise<T>): Promise<T> {
    return this.#sequencer.take(() => {
      this.#assertRunning();
      return action();
    });
  }

  #named(name: string): TemporaryNode {
    return this.#nodes.find((node) => node.name === name) as TemporaryNode;
  }

  #assertRunning(): void {
    if (this.#stopped === undefined) return;
    throw new CodedError('FailedPrecondition', failuresMessage('stopped'));
  }
}

/** Returns 0 for a seed that is not a readable file. Reading the seed reports the reason. */
function fileBytes(seed: Api.ClusterOptions['seed']): number {
  try {
    return typeof seed === 'string' ? statSync(seed).size : 0;
  } catch {
    return 0;
  }
}
