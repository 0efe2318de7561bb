import type { Clock } from '#base/clock.ts';
import { scoped } from '#base/disposable.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { featuresMessage } from '#messages/features.ts';
import { DefragmentRequest, MaintenanceService, type StatusResponse } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MemberClient } from '../members/member-client.ts';
import { failure } from '../shared/errors.ts';

/** Effectively no timeout: etcd continues regardless, and keepalive pings detect a dead member. */
const TIMEOUT_MS = 24 * 3_600_000;
/** A healthy member catches up within a few polls. */
const POLL_MS = 250;
const CATCH_UP_TIMEOUT_MS = 3_000;

export interface Defragmented {
  beforeBytes: number;
  afterBytes: number;
}

/**
 * Defragments one specific member. `committed` is the cluster's commit index. A member that is behind it may be
 * installing a snapshot, and defragmenting it then could make its data diverge.
 */
export async function defragment(
  etcd: EtcdConnection,
  member: NodeView,
  committed: number,
  clock: Clock,
): Promise<Defragmented> {
  using line = scoped(new MemberClient(etcd, member));
  const { dbSize: beforeBytes } = await caughtUp(line, member.name, committed, clock);
  const channel = await line.connect();
  const limits = { timeoutMs: TIMEOUT_MS };
  await channel.unary(MaintenanceService.defragment, DefragmentRequest.create(), limits);
  return { beforeBytes, afterBytes: (await line.status()).dbSize };
}

async function caughtUp(
  line: MemberClient,
  name: string,
  committed: number,
  clock: Clock,
): Promise<StatusResponse> {
  const deadlineMs = clock.nowMs() + CATCH_UP_TIMEOUT_MS;
  for (;;) {
    const status = await line.status();
    const lag = committed - status.raftAppliedIndex;
    if (lag <= 0) return status;
    if (clock.nowMs() > deadlineMs) {
      throw failure(
        'FailedPrecondition',
        featuresMessage('defragmentLagging', { name, n: lag }),
        featuresMessage('waitForCatchUp'),
      );
    }
    await new Promise<void>((resolve) => clock.setTimer(POLL_MS, resolve));
  }
}
