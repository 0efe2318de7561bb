/**
 * Triggers the failures that clients meet in production. The app and temporary clusters share this code, and differ
 * only in how they reach a node.
 */

import { type Clock, settlesWithin, sleep } from '#base/clock.ts';
import { CodedError } from '#base/errors.ts';
import { newLossLease } from '#base/loss-lease.ts';
import { hexToLease, parseLeaseId } from '#contract/leases/lease-id.ts';
import {
  DEFAULT_SLOW_MS,
  FAILURES,
  type Failure,
  type FailureResult,
  MAX_SLOW_MS,
} from '#contract/raft/failures.ts';
import { failuresMessage } from '#messages/failures.ts';
import { FailureStep, StepRequest, type StepResponse } from '#proto/raftdeck/inspect.ts';

const LEADER_WITHIN_MS = 20_000;
const PROBE_INTERVAL_MS = 20;
/** The nodes hold watches for five minutes, so a later compaction would leave none behind. */
const MEANWHILE_WITHIN_MS = 290_000;
/** Probing again would not change these errors. */
const REFUSALS = ['Unsupported', 'PermissionDenied', 'Unauthenticated'];

export interface FailureTarget {
  readonly clock: Clock;
  /** How long to wait for a leader. Default: 20 seconds. */
  readonly timeoutMs?: number | undefined;
  /** The number of nodes that make a majority. */
  readonly quorum: number;
  /** Returns the names of the nodes that are running. */
  running(): string[];
  step(node: string, request: StepRequest): Promise<StepResponse>;
  kill(node: string): Promise<void>;
  start(node: string): Promise<void>;
}

export interface FailureOptions {
  /** Limits `lost-response` to writes to these keys, and `lease-expires` to their leases. */
  prefix?: string | undefined;
  /** Limits `lease-expires` to one lease. A string is hexadecimal. */
  lease?: string | bigint | undefined;
  /** The delay of `slow`. A string comes from the query of a URL. */
  delayMs?: number | string | undefined;
  /** Runs while the watches of `watch-compacted` are behind. */
  meanwhile?: (() => unknown) | undefined;
}

/** Throws InvalidArgument, NotFound if the failure would affect no member, or NoLeader. */
export async function triggerFailure(
  target: FailureTarget,
  failure: Failure,
  { prefix = '', lease, delayMs = DEFAULT_SLOW_MS, meanwhile }: FailureOptions = {},
  lossLease: bigint = newLossLease(),
): Promise<FailureResult> {
  if (!FAILURES.includes(failure)) {
    const names = FAILURES.join(', ');
    throw new CodedError(
      'InvalidArgument',
      failuresMessage('unknownFailure', { name: failure, names }),
    );
  }
  const selection = { prefix: Buffer.from(prefix), lease: leaseId(lease), delayMs: 0 };
  if (failure === 'slow') selection.delayMs = checkedDelay(delayMs);
  if (failure === 'lost-response') selection.lease = lossLease;
  const leader = await findLeader(target);
  const on = async (nodes: string[], step: FailureStep): Promise<number> => {
    const all = await Promise.all(nodes.map((node) => target.step(node, { step, ...selection })));
    return all.reduce((sum, { count }) => sum + count, 0);
  };
  switch (failure) {
    case 'leader-dies': {
      const survivors = target.running().length - 1;
      await target.kill(leader);
      // No client could recover from a lost quorum.
      if (survivors < target.quorum) await target.start(leader);
      return { leader, count: 1 };
    }
    case 'lost-response':
      await on([leader], FailureStep.LOSE_RESPONSE);
      await on(target.running(), FailureStep.SELECT_WRITES);
      return { leader, count: 1 };
    case 'connections-cut':
      return { leader, count: await on(target.running(), FailureStep.CUT_CONNECTIONS) };
    case 'lease-expires': {
      const count = await on([leader], FailureStep.EXPIRE_LEASES);
      if (count === 0) throw nothingAffected('noLease');
      return { leader, count };
    }
    case 'slow':
      return { leader, count: await on(target.running(), FailureStep.DELAY_RESPONSES) };
    case 'watch-compacted':
      try {
        const count = await on(target.running(), FailureStep.HOLD_WATCHES);
        if (count === 0) throw nothingAffected('noWatch');
        await finish(Promise.resolve(meanwhile?.()), target.clock);
        await on([leader], FailureStep.COMPACT);
        return { leader, count };
      } finally {
        await on(target.running(), FailureStep.RELEASE_WATCHES);
      }
  }
}

/** Returns the name of the leader, and waits for an election that is in progress. Throws NoLeader. */
export async function findLeader(target: FailureTarget): Promise<string> {
  const { clock } = target;
  const request = StepRequest.create({ step: FailureStep.PROBE_LEADER });
  const deadlineMs = clock.nowMs() + (target.timeoutMs ?? LEADER_WITHIN_MS);
  while (target.running().length >= target.quorum && clock.nowMs() < deadlineMs) {
    const probes = target.running().map(async (node) => {
      if ((await target.step(node, request)).isLeader) return node;
      throw new Error(`${node} is not the leader`);
    });
    try {
      return await Promise.any(probes);
    } catch (error) {
      const refusal = (error as AggregateError).errors.find(({ code }) => REFUSALS.includes(code));
      if (refusal !== undefined) throw refusal;
    }
    await sleep(PROBE_INTERVAL_MS, clock);
  }
  const hint = failuresMessage('healFirst');
  throw new CodedError('NoLeader', failuresMessage('noLeader'), { hint });
}

async function finish(meanwhile: Promise<unknown>, clock: Clock): Promise<unknown> {
  if (await settlesWithin(MEANWHILE_WITHIN_MS, meanwhile, clock)) return meanwhile;
  throw new CodedError('Timeout', failuresMessage('meanwhileLate'));
}

function nothingAffected(id: 'noLease' | 'noWatch'): Error {
  return new CodedError('NotFound', failuresMessage(id), { hint: failuresMessage(`${id}Hint`) });
}

function checkedDelay(given: number | string): number {
  const delayMs = Number(given);
  if (Number.isInteger(delayMs) && delayMs >= 1 && delayMs <= MAX_SLOW_MS) return delayMs;
  throw new CodedError(
    'InvalidArgument',
    failuresMessage('badDelay', { max: String(MAX_SLOW_MS) }),
  );
}

/** Returns 0, which selects every lease, only if no lease is given. */
function leaseId(lease: string | bigint | undefined): bigint {
  if (lease === undefined) return 0n;
  const hex = typeof lease === 'string' ? parseLeaseId(lease) : null;
  const id = hex === null ? lease : hexToLease(hex);
  if (typeof id === 'bigint' && id !== 0n) return BigInt.asIntN(64, id);
  throw new CodedError('InvalidArgument', failuresMessage('badLease', { id: String(lease) }));
}
