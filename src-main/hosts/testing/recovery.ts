/** Returns the nodes of a temporary cluster to its baseline, from any state. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { sleep } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import type { NodeReport } from '#base/temporary-node.ts';
import { failuresMessage } from '#messages/failures.ts';
import { ownerClock } from './deadline.ts';
import type { TemporaryNode } from './node.ts';
import type { ProcessOwner } from './node-process.ts';

const POLL_MS = 20;
/** A reset frees space once the tests have used this share of what the quota leaves above the seed. */
const SHRINK_ABOVE = 0.25;

interface Serving {
  leader: TemporaryNode;
  reports: NodeReport[];
}

export class Recovery {
  /** The snapshot that nodes with an empty folder restore, while the cluster is being rebuilt. */
  restoreFrom: string | undefined;
  readonly #nodes: readonly TemporaryNode[];
  readonly #owner: ProcessOwner;
  /** The state of a node just after the seed. */
  #baseline: NodeReport | undefined;
  /** The keys differ from the seed only by changes after this revision. Null if that is unknown. */
  #matchedAt: number | null = null;

  constructor(nodes: readonly TemporaryNode[], owner: ProcessOwner) {
    this.#nodes = nodes;
    this.#owner = owner;
  }

  /** `node` must have applied the seed. */
  async saveBaseline({ process }: TemporaryNode): Promise<void> {
    this.#matchedAt = await process.call('saveBaseline');
    [this.#baseline] = await Promise.all([process.call('report'), this.#onAll('catchUp')]);
  }

  /** Revives the given nodes, and waits for a leader if enough nodes are running. */
  async revive(nodes: readonly TemporaryNode[]): Promise<void> {
    await allOf(nodes.map((node) => node.revive()));
    const running = this.#nodes.filter(({ state }) => state === 'running');
    if (running.length > this.#nodes.length / 2) await this.#untilServing(running, false);
  }

  async heal(): Promise<void> {
    await this.revive(this.#nodes);
    await this.#onAll('disarm');
  }

  async reset(): Promise<void> {
    try {
      // A node may exit or lose its leadership during the first attempt.
      await this.#restore().catch((error: CodedError) =>
        error.code === 'Unavailable' ? this.#restore() : Promise.reject(error),
      );
    } catch (error) {
      // No rebuild helps if the cluster has been stopped, or another program has taken a port.
      if (['FailedPrecondition', 'PortInUse'].includes((error as CodedError).code)) throw error;
      await this.#rebuild();
      await this.#restore();
    }
  }

  /** Saves the state of the node with the highest revision. Throws if no node can save it. */
  async snapshot(file: string): Promise<void> {
    const found = await Promise.allSettled(
      this.#nodes.map(async (node) => {
        await node.revive();
        return { node, revision: (await node.process.call('report')).revision };
      }),
    );
    const [newest] = found
      .flatMap((one) => (one.status === 'fulfilled' ? one.value : []))
      .sort((a, b) => b.revision - a.revision);
    if (newest === undefined) throw (found[0] as PromiseRejectedResult).reason;
    await newest.node.process.call('snapshot', file);
  }

  async #restore(): Promise<void> {
    await allOf(this.#nodes.map((node) => node.revive()));
    const { leader, reports } = await this.#untilServing(this.#nodes, true);
    if (reports.some((report) => this.#isCrowded(report))) {
      await leader.process.call('shrink');
      await this.#onAll('defragment');
    }
    this.#matchedAt = await leader.process.call('reset', this.#matchedAt);
    // Otherwise a serializable read or a new watch on a follower could still see the previous state.
    await this.#onAll('catchUp');
    await this.#onAll('disarm');
    await this.#untilServing(this.#nodes, true);
  }

  /**
   * Bootstraps the cluster again with its original members and ports. It starts from a snapshot,
   * because a client that resumes a watch would miss events if the revision went back.
   */
  async #rebuild(): Promise<void> {
    const file = join(this.#owner.folder, 'rebuild.db');
    this.#matchedAt = null;
    try {
      await this.snapshot(file);
      this.restoreFrom = file;
      await this.#startEmpty();
    } catch {
      // The data is unusable, and the baseline has everything except the revision.
      this.restoreFrom = undefined;
      await this.#startEmpty();
    } finally {
      this.restoreFrom = undefined;
      await rm(file, { force: true });
    }
  }

  async #startEmpty(): Promise<void> {
    await allOf(this.#nodes.map((node) => node.kill()));
    await allOf(this.#nodes.map(({ dataDir }) => rm(dataDir, { recursive: true, force: true })));
    await allOf(this.#nodes.map((node) => node.restart()));
  }

  /** Waits until these nodes are ready and follow one of them. Throws NoLeader, or Conflict if the members changed. */
  async #untilServing(nodes: readonly TemporaryNode[], needsMembers: boolean): Promise<Serving> {
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const reports = await Promise.all(nodes.map(({ process }) => process.call('report')));
      const hasOtherMembers = reports.some(({ members }) => members !== this.#baseline?.members);
      const changed = () => new CodedError('Conflict', failuresMessage('membersChanged'));
      if (hasOtherMembers && needsMembers) throw changed();
      const at = reports.findIndex(({ memberId, leader }) => memberId === leader);
      const behind = nodes.filter((_, i) => {
        const { isReady, leader } = reports[i] as NodeReport;
        return !isReady || leader !== reports[at]?.memberId;
      });
      if (behind.length === 0) return { leader: nodes[at] as TemporaryNode, reports };
      if (waitedMs >= this.#owner.timeoutMs) {
        if (hasOtherMembers) throw changed();
        const names = behind.map(({ name }) => name).join(', ');
        throw new CodedError('NoLeader', failuresMessage('notServing', { names }));
      }
      await sleep(POLL_MS, ownerClock);
    }
  }

  #isCrowded({ fileBytes, quotaBytes }: NodeReport): boolean {
    const seedBytes = this.#baseline?.fileBytes ?? 0;
    return fileBytes - seedBytes > SHRINK_ABOVE * (quotaBytes - seedBytes);
  }

  #onAll(call: 'catchUp' | 'defragment' | 'disarm'): Promise<void> {
    return allOf(this.#nodes.map(({ process }) => process.call(call)));
  }
}

/** Waits until all work has settled, so that none of it overlaps the next step, and then throws the first failure. */
async function allOf(work: Promise<unknown>[]): Promise<void> {
  const failed = (await Promise.allSettled(work)).find((one) => one.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
