/** Collects fresh evidence on request: for a guard, for `clusters status` and for `doctor`. */
import { type Clock, settlesWithin, sleep } from '#base/clock.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import type { Depth } from '#contract/diagnosis/diagnosis.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import { Deadline, type RoundTrip } from '#remote/round-trip.ts';
import type { Collector } from '../diagnosis/collect/collector.ts';
import { LagMeter } from '../diagnosis/collect/lag-meter.ts';
import { type Assessment, diagnose } from '../diagnosis/rules/diagnose.ts';
import type { Observations } from '../diagnosis/rules/observations.ts';
import type { MemberSampler } from './member-sampler.ts';

const POLL_MS = 50;
/** Two scrapes this far apart show whether the disk is slow now. */
const STATUS_SAMPLE_MS = 600;
const BETWEEN_SCRAPES_MS = 300;
const FULL_SAMPLE_MS = 10_000;
/** On a distant link, a full sample covers the connection set-up and enough probes to judge their timings. */
const FULL_SAMPLE_ROUND_TRIPS = 35;
/** The time limit of each depth, which covers the timeouts of a member that hangs and grows with them. */
const LIMITS_MS: Record<Depth, number> = { progress: 12_000, status: 12_000, full: 60_000 };
/** How long the progress of a member that is not routable may take to show in the leader's reports. */
const PROGRESS_MS = 5_000;
/** A full examination is extended by the time for which this machine has delayed it, up to this much. */
const MAX_EXTENSION_MS = 120_000;

export interface ExaminationPlan {
  depth: Depth;
  withinMs?: number;
  signal?: AbortSignal;
  /** Used in addition to the connection's own. */
  metricsEndpoints?: readonly string[] | undefined;
  deployment?: DeploymentId | undefined;
  /** Runs after a full sample, because hashing would distort it. It gets the time that is left. */
  compare?: (leftMs: number) => Promise<void>;
}

interface Subject {
  sampler: MemberSampler;
  collector: Collector;
  clock: Clock;
  roundTrip: RoundTrip;
  isSurveyed(): boolean;
  isDisposed(): boolean;
  observations(): Observations;
}

/** Resolves when the evidence is complete or the time is up. The caller must follow the cluster meanwhile. */
export async function examine(subject: Subject, plan: ExaminationPlan): Promise<void> {
  if (plan.depth !== 'full') return collectEvidence(subject, plan, () => 0);
  const lag = new LagMeter(subject.clock);
  try {
    await collectEvidence(subject, plan, () => Math.min(lag.totalMs, MAX_EXTENSION_MS));
  } finally {
    lag.stop();
  }
}

/** `lagMs` returns the time so far for which this process could not run. */
async function collectEvidence(
  subject: Subject,
  plan: ExaminationPlan,
  lagMs: () => number,
): Promise<void> {
  const { sampler, collector, clock, roundTrip, observations } = subject;
  const { depth, withinMs = Number.POSITIVE_INFINITY, signal } = plan;
  const startedAtMs = clock.nowMs();
  const deadlineIn = (ms: number) => new Deadline(ms, () => roundTrip.factor, clock);
  const deadline = deadlineIn(Math.min(withinMs, LIMITS_MS[depth]));
  const leftMs = () => deadline.leftMs + lagMs();
  const pollWhile = async (holds: () => boolean): Promise<void> => {
    while (leftMs() > 0 && !subject.isDisposed() && holds()) {
      signal?.throwIfAborted();
      await sleep(POLL_MS, clock);
    }
  };
  const waitWhile = (holds: (assessment: Assessment) => boolean) =>
    pollWhile(() => holds(diagnose(observations())));
  // A timeout is no evidence against the cluster if this process hardly ran meanwhile.
  const isStarved = () => 2 * lagMs() > clock.nowMs() - startedAtMs;
  const isOver = ({ health }: Assessment) =>
    health === 'stopped' ||
    (health === 'unreachable' &&
      !(isStarved() && observations().members.some((one) => one.isSlow)));
  const isUnexplained = (now: Assessment) =>
    now.health !== 'healthy' && !isOver(now) && !now.diagnosis.findings.some(isProblem);
  /** A diagnosis is costly, and cannot end the sample early while a member responds. */
  const needsSample = (seen: Observations) =>
    clock.nowMs() - seen.observedSinceMs < STATUS_SAMPLE_MS &&
    (seen.members.some(({ reach }) => reach === 'answers') || !isOver(diagnose(seen)));

  await pollWhile(() => !subject.isSurveyed());
  if (depth === 'status') await pollWhile(() => needsSample(observations()));
  const fresh = Promise.all([sampler.survey(), collector.freshRound(depth !== 'progress')]);
  await settlesWithin(leftMs(), fresh, clock);
  if (observations().members.some(({ reach }) => reach === 'unseen')) {
    // Such a member is judged by the leader's last two scrapes, so both must be new.
    await sleep(BETWEEN_SCRAPES_MS, clock);
    await settlesWithin(leftMs(), collector.freshRound(false), clock);
  }
  const pending = deadlineIn(PROGRESS_MS);
  await waitWhile((now) => now.isProgressPending && !isOver(now) && pending.leftMs > 0);
  if (depth === 'progress') return;
  if (depth === 'full') {
    const sampleMs = Math.max(FULL_SAMPLE_MS, FULL_SAMPLE_ROUND_TRIPS * (roundTrip.ms ?? 0));
    await waitWhile((now) => clock.nowMs() - startedAtMs < sampleMs && !isOver(now));
    await plan.compare?.(leftMs());
  }
  await waitWhile((now) => now.isSuspect || (depth === 'full' && isUnexplained(now)));
}
