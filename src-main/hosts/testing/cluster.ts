/** A cluster that exists for as long as the process that started it. */
import { randomUUID } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { systemClock } from '../../base/clock.ts';
import { CodedError } from '../../base/errors.ts';
import { cleanUpSync } from '../../base/fs/clean-up.ts';
import { Sequencer } from '../../base/sequencer.ts';
import type { Guarded } from '../../base/temporary-node.ts';
import { failuresMessage } from '../../messages/failures.ts';
import type { FailureTarget } from '../../services/raft/failures.ts';
import { MAX_NODES } from '../../supervisor/limits.ts';
import type { Cluster, ClusterOptions, Failure, FailureOptions, FailureResult } from './api.d.ts';
import { TemporaryNode } from './node.ts';

/** Loaded on first use, because the codecs would slow down every start. */
const failures = () => import('../../services/raft/failures.ts');

export class TemporaryCluster implements Cluster {
  readonly nodes: TemporaryNode[] = [];
  readonly #folder = join(resolve(tmpdir()), `raftdeck-run-${randomUUID()}`);
  /** Keeps concurrent resets and restarts apart. */
  readonly #sequencer = new Sequencer();
  #flags: string[] = [];
  /** The keys differ from the seed only by changes after this revision. */
  #matchedAt = 0;
  #guarded: Guarded = null;
  #stopped: Promise<void> | undefined;

  /** `signal` stops a cluster that is still starting. */
  static async start(
    options: ClusterOptions = {},
    signal?: AbortSignal,
  ): Promise<TemporaryCluster> {
    const { nodes = 1 } = options;
    if (!Number.isInteger(nodes) || nodes < 1 || nodes > MAX_NODES) {
      throw new CodedError('InvalidArgument', failuresMessage('badNodeCount', { max: MAX_NODES }));
    }
    const cluster = new TemporaryCluster();
    try {
      for (let i = 1; i <= nodes; i++) {
        cluster.nodes.push(await TemporaryNode.spawn(`n${i}`, cluster.#folder));
      }
      signal?.throwIfAborted();
      signal?.addEventListener('abort', () => void cluster.stop());
      await cluster.#start(options);
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  async #start(options: ClusterOptions): Promise<void> {
    const { seed: path, flags = [] } = options;
    await Promise.all(this.nodes.map((node) => node.takePorts()));
    const seed =
      path === undefined
        ? undefined
        : await (await import('./seed.ts')).prepareSeed(resolve(path), options, this.#folder);
    const members = this.nodes.map(({ name, peerUrl }) => `${name}=${peerUrl}`);
    this.#flags = ['--initial-cluster', members.join(','), ...flags, ...(seed?.flags ?? [])];
    await Promise.all(this.nodes.map((node) => node.start(this.#flags)));
    const { process } = this.#named('n1');
    for await (const pairs of seed?.pages ?? []) await process.call('seed', pairs);
    this.#matchedAt = await process.call('saveBaseline');
    await this.#catchUp();
  }

  get endpoints(): string[] {
    return this.nodes.map(({ endpoint }) => endpoint);
  }

  get env(): Cluster['env'] {
    const endpoints = this.endpoints.join(',');
    return { ETCDCTL_ENDPOINTS: endpoints, ETCD_ENDPOINTS: endpoints };
  }

  async leader(): Promise<TemporaryNode> {
    return this.#named(await (await failures()).findLeader(this.#target()));
  }

  reset(): Promise<void> {
    return this.#sequencer.take(async () => {
      await this.#heal();
      this.#matchedAt = await (await this.leader()).process.call('reset', this.#matchedAt);
      await this.#catchUp();
    });
  }

  async fail(failure: Failure, options?: FailureOptions): Promise<FailureResult> {
    return (await failures()).triggerFailure(this.#target(), failure, options);
  }

  heal(): Promise<void> {
    return this.#sequencer.take(() => this.#heal());
  }

  /** Has the nodes kill a process if this one dies first. Null clears that. */
  async guard(command: Guarded): Promise<void> {
    this.#guarded = command;
    await Promise.allSettled(this.#running().map(({ process }) => process.call('guard', command)));
  }

  stop(): Promise<void> {
    this.#stopped ??= Promise.all(this.nodes.map((node) => node.stop())).then(() => {
      // The nodes have deleted it, unless all of them were down.
      cleanUpSync(this.#folder);
    });
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Otherwise a serializable read or a new watch on a follower could still see the previous state. */
  async #catchUp(): Promise<void> {
    await Promise.all(this.#running().map(({ process }) => process.call('catchUp')));
  }

  async #heal(): Promise<void> {
    this.#assertRunning();
    await Promise.all(
      this.nodes.map((node) =>
        // The call also detects a node that has just been killed.
        node.process.call('heal').catch((error: unknown) => {
          if (node.pid !== undefined) throw error;
          return this.#restart(node);
        }),
      ),
    );
  }

  async #restart(node: TemporaryNode): Promise<void> {
    await node.kill();
    // `stop` may have been called during the kill, and would then miss the ports and the new process.
    if (this.#stopped !== undefined) await node.stop();
    this.#assertRunning();
    await Promise.all([node.restart(this.#flags), node.process.call('guard', this.#guarded)]);
  }

  #target(): FailureTarget {
    this.#assertRunning();
    return {
      clock: systemClock,
      quorum: Math.floor(this.nodes.length / 2) + 1,
      running: () => this.#running().map(({ name }) => name),
      step: (name, request) => this.#named(name).process.call('step', request),
      kill: (name) => this.#named(name).kill(),
      start: () => this.heal(),
    };
  }

  #running(): TemporaryNode[] {
    return this.nodes.filter(({ pid }) => pid !== undefined);
  }

  #named(name: string): TemporaryNode {
    return this.nodes.find((node) => node.name === name) as TemporaryNode;
  }

  #assertRunning(): void {
    if (this.#stopped === undefined) return;
    throw new CodedError('FailedPrecondition', failuresMessage('stopped'));
  }
}
