import { Call } from '#api/call.svelte.ts';
import { isDeclined } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { Task } from '#api/task.svelte.ts';
import { needsOnlyDefragmentation, reclaimTarget } from '#common/storage/reclaim.ts';
import type { ReclaimEvent, ReclaimPlan } from '#contract/storage/reclaim.ts';
import { parseInteger } from '#lib/text/whole-number.ts';
import { type Step, stepsOf } from './steps.ts';

export type ReclaimProblem = 'corrupt' | 'diverged' | 'keepProblem' | 'nothing' | 'needsConsent';

/** One reclaim: its plan, the user's choices and its progress. It uses getters, because it outlives its view. */
export class ReclaimRun extends ClusterModel {
  readonly planning = new Call();
  readonly task = new Task<'storage.reclaim'>();
  /** It does not follow the cluster, so the history that is deleted is exactly what the user saw. */
  plan = $state.raw<ReclaimPlan | null>(null);
  events = $state.raw<readonly ReclaimEvent[]>([]);
  keepText = $state('0');
  compacts = $state(true);
  isOutageAccepted = $state(false);
  /** The user has confirmed that the members that cannot be checked have free space. */
  isDoneElsewhere = $state(false);

  /** Null while the input is invalid. */
  get keepRevisions(): number | null {
    const count = parseInteger(this.keepText);
    return Number.isSafeInteger(count) && count >= 0 ? count : null;
  }

  get compactTo(): number | null {
    if (!this.compacts) return null;
    const { plan, keepRevisions } = this;
    return plan === null || keepRevisions === null ? null : reclaimTarget(plan, keepRevisions);
  }

  get steps(): Step[] {
    const { plan } = this;
    return plan === null ? [] : stepsOf(plan, this.compactTo, this.events, this.task.state);
  }

  get problem(): ReclaimProblem | null {
    if (this.plan?.isCorrupt) return 'corrupt';
    if (this.plan?.diverged?.length) return 'diverged';
    if (this.compacts && this.keepRevisions === null) return 'keepProblem';
    if (this.steps.length === 0) return 'nothing';
    return this.plan?.outage && !this.isOutageAccepted ? 'needsConsent' : null;
  }

  /**
   * Begins a new reclaim, unless one is running. It keeps no history, because the view promises the size of all of it.
   * A repair plan passes the `keepText` of its step, which then always compacts.
   */
  async prepare(keepText?: string): Promise<void> {
    if (this.task.isRunning) return;
    this.keepText = keepText ?? '0';
    await this.replan(keepText !== undefined);
  }

  /** Discards the previous result and consent, and reads a new plan. */
  async replan(mustCompact = false): Promise<void> {
    this.task.reset();
    this.plan = null;
    this.events = [];
    this.isOutageAccepted = false;
    this.isDoneElsewhere = false;
    const input = { clusterId: this.clusterId };
    const result = await this.planning.read((signal) =>
      this.client.call('storage.reclaimPlan', input, { signal }),
    );
    if (!result.ok) return;
    this.plan = result.value;
    this.compacts = mustCompact || !needsOnlyDefragmentation(result.value);
  }

  /** Runs the plan. `onEnd` is called after a failure too, because earlier steps may have succeeded. */
  start(onEnd: (isDone: boolean) => void): void {
    if (this.plan === null || this.problem !== null || this.task.state !== 'idle') return;
    const { clusterId } = this;
    const input = {
      clusterId,
      compactTo: this.compactTo,
      nodes: this.plan.members.map(({ name }) => name),
      insist: this.isOutageAccepted,
      requiresAll: !this.isDoneElsewhere,
    };
    this.task.run(this.client, 'storage.reclaim', input, {
      write: { action: 'storage.reclaim', clusterId },
      isComplete: ({ kind }) => kind === 'done',
      onItems: (events) => {
        this.events = [...this.events, ...events];
      },
      onEnd: (error) => {
        if (error !== null && isDeclined(error)) this.task.reset();
        else onEnd(error === null);
      },
    });
  }
}
