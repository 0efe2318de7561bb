import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/disposable.ts';
import type { ClusterOverview, NodeView } from '../../contract/overview/overview.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { failure } from '../shared/errors.ts';
import { Signal } from '../shared/signal.ts';

/** A node that has not come back by then ends the round: the others stay as they are. */
const BACK_WITHIN_MS = 60_000;
const LOOK_EVERY_MS = 100;
/** After an election, or a start of the app, not all members are known at once. */
const SETTLES_WITHIN_MS = 3_000;
/** Entries that a node may lack when the next one goes. */
const MAX_LAG = 1_000;

export interface RollingOptions {
  supervisor: ClusterSupervisor;
  monitor: ClusterMonitor;
  clock: Clock;
}

/**
 * Restarts the nodes of a local cluster that run with old flags one after the other, the leader last, so
 * that it serves all along.
 */
export class RollingRestart implements Disposable {
  /** Those that are still to come, the one that is being restarted first. */
  waiting: string[] = [];
  /** It is the turn of this node. */
  readonly turns = new Signal<string>();
  readonly #options: RollingOptions;
  #disposed = false;

  constructor(options: RollingOptions) {
    this.#options = options;
  }

  /** `prepare` is done once it is sure that the round can begin. Throws FailedPrecondition, Timeout. */
  async run(prepare: () => Promise<void>): Promise<void> {
    const { supervisor, monitor } = this.#options;
    if (this.waiting.length > 0) {
      throw failure('FailedPrecondition', 'the nodes are being restarted already');
    }
    const running = monitor.overview().nodes.filter((node) => node.process?.pid != null);
    // What does not run gets its flags when it is started.
    this.waiting = running.map(({ name }) => name);
    const interest = monitor.follow(() => {});
    try {
      const overview = await monitor.until(hasSpare, SETTLES_WITHIN_MS);
      if (!hasSpare(overview)) {
        throw failure(
          'FailedPrecondition',
          `${silentOf(overview)} does not answer: without one more node the quorum would be lost`,
          'start it first',
        );
      }
      await prepare();
      this.waiting = supervisor.outdated();
      while (this.waiting.length > 0) {
        const { leader } = monitor.overview();
        const next = this.waiting.find((name) => name !== leader) ?? (leader as string);
        this.waiting = [next, ...this.waiting.filter((name) => name !== next)];
        this.turns.emit(next);
        await supervisor.restartNode(next);
        await this.#untilBack(next);
        this.waiting = this.waiting.filter((name) => name !== next);
      }
    } finally {
      this.waiting = [];
      interest.dispose();
    }
  }

  /** The node that is away is the last one. */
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
      // Another one may have gone meanwhile: the next restart would be one too many.
      if (isBack && hasSpare(overview)) return;
      if (this.#disposed || clock.nowMs() > deadlineMs) {
        throw failure(
          'Timeout',
          `${isBack ? silentOf(overview) : name} has not come back; the nodes after it run on as they were`,
          'see its log',
        );
      }
      await new Promise<void>((resolve) => clock.setTimer(LOOK_EVERY_MS, resolve));
    }
  }
}

/** One or two voters cannot do without one of them, whatever is done. */
function hasSpare({ voting }: ClusterOverview): boolean {
  return voting.voters <= 2 || voting.spare >= 1;
}

function silentOf({ nodes }: ClusterOverview): string {
  const silent = nodes.filter(({ reach, role }) => reach === 'silent' && role !== 'learner');
  return silent.map(({ name }) => name).join(', ') || 'a member';
}

function isServing({ version, error, process }: NodeView): boolean {
  return version !== null && error === null && process?.state === 'running';
}
