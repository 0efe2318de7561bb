import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { Text } from '#base/message.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { featuresMessage } from '#messages/features.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { failure } from '../shared/errors.ts';

/** If a node is not back in this time, the restart stops and the remaining nodes are left running. */
const BACK_WITHIN_MS = 60_000;
const POLL_MS = 100;
/** After an election or an app start, the members' state takes a moment to become known. */
const SETTLES_WITHIN_MS = 3_000;
/** Entries that a restarted node may still lack when the next one is stopped. */
const MAX_LAG = 1_000;

export interface RollingOptions {
  supervisor: ClusterSupervisor;
  monitor: ClusterMonitor;
  clock: Clock;
}

/**
 * Restarts the nodes of a local cluster that run with outdated flags, one at a time and the leader last, so that the
 * cluster stays available.
 */
export class RollingRestart implements Disposable {
  /** The nodes that are not done yet, starting with the one being restarted. */
  waiting: string[] = [];
  /** Emits the name of each node before it is restarted. */
  readonly restarting = new Emitter<string>();
  readonly #options: RollingOptions;
  #disposed = false;

  constructor(options: RollingOptions) {
    this.#options = options;
  }

  /** Calls `prepare` once the restart is known to be safe, then restarts. Throws FailedPrecondition or Timeout. */
  async run(prepare: () => Promise<void>): Promise<void> {
    const { supervisor, monitor } = this.#options;
    if (this.waiting.length > 0) {
      throw failure('FailedPrecondition', featuresMessage('alreadyRestarting'));
    }
    const running = monitor.overview().nodes.filter((node) => node.process?.pid != null);
    // Stopped nodes get the new flags when they are started.
    this.waiting = running.map(({ name }) => name);
    const interest = monitor.follow(() => {});
    try {
      await monitor.until(hasSpare, SETTLES_WITHIN_MS);
      const overview = await monitor.examine({ depth: 'progress' });
      if (!hasSpare(overview)) {
        throw failure(
          'FailedPrecondition',
          featuresMessage('restartLosesQuorum', { names: failingNames(overview) }),
          featuresMessage('startMemberFirst'),
        );
      }
      await prepare();
      this.waiting = supervisor.outdated();
      while (this.waiting.length > 0) {
        const { leader } = monitor.overview();
        const next = this.waiting.find((name) => name !== leader) ?? (leader as string);
        this.waiting = [next, ...this.waiting.filter((name) => name !== next)];
        this.restarting.emit(next);
        await supervisor.restartNode(next);
        await this.#untilBack(next);
        this.waiting = this.waiting.filter((name) => name !== next);
      }
    } finally {
      this.waiting = [];
      interest.dispose();
    }
  }

  /** Stops waiting for the node that is being restarted. */
  dispose(): void {
    this.#disposed = true;
  }

  async #untilBack(name: string): Promise<void> {
    const { monitor, clock } = this.#options;
    const deadlineMs = clock.nowMs() + BACK_WITHIN_MS;
    for (;;) {
      const overview = monitor.overview();
      const node = overview.nodes.find((one) => one.name === name);
      const first = overview.nodes.find((one) => one.name === overview.leader);
      const lag = (first?.commitIndex ?? 0) - (node?.appliedIndex ?? 0);
      const isBack = node !== undefined && first !== undefined && isServing(node) && lag < MAX_LAG;
      // Another node may have failed meanwhile, and the next restart would then lose the quorum.
      if (isBack && hasSpare(overview) && hasSpare(await monitor.examine({ depth: 'progress' })))
        return;
      if (this.#disposed || clock.nowMs() > deadlineMs) {
        throw failure(
          'Timeout',
          featuresMessage('nodeNotBack', { name: isBack ? failingNames(overview) : name }),
          featuresMessage('checkNodeLog'),
        );
      }
      await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
    }
  }
}

/** A cluster of one or two voters never has a spare, so it is restarted anyway. */
function hasSpare({ voting }: ClusterOverview): boolean {
  return voting.voters <= 2 || (voting.spare >= 1 && voting.up > voting.quorum);
}

function failingNames({ nodes }: ClusterOverview): Text {
  const failing = nodes.filter(
    ({ isWorking, cutFrom, isLearner }) => !isLearner && (isWorking !== true || cutFrom.length > 0),
  );
  return failing.map(({ name }) => name).join(', ') || featuresMessage('someMember');
}

function isServing({ version, error, process }: NodeView): boolean {
  return version !== null && error === null && process?.state === 'running';
}
