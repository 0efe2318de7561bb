// @module-tag full
/**
 * Injects faults into bulk operations at random times. No concurrent write may be lost, and every key must end up in
 * the right place.
 */
import { afterEach, describe, expect, it } from 'vitest';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { Cable } from '#services/testing/cable.ts';
import { TestCluster } from '../support/cluster.ts';
import { trials } from '../support/trials.ts';
import { BulkTrial, type TrialTarget } from './support/bulk-run.ts';

/** Trials run concurrently, because each mostly waits for the cluster or for a reconnect. */
const LANES = 4;

let close: (() => Promise<void>) | undefined;
afterEach(() => close?.());

/**
 * Starts an etcd cluster, with a separate breakable link for each lane. A distant one accepts only small transactions,
 * so that a few hundred keys fill several rounds.
 */
async function open(count: number, { isDistant = false } = {}): Promise<TrialTarget[]> {
  const flags = isDistant ? ['--max-txn-ops=16'] : [];
  const cluster = await TestCluster.start({ engine: 'etcd', count, fastElections: true, flags });
  const lanes = Array.from({ length: LANES }, () => cluster.endpoints.map((url) => new Cable(url)));
  const etcd = new EtcdConnection(cluster.endpoints);
  let changing: Promise<void> | undefined;
  close = async () => {
    // Otherwise a pending leader change would restart its member in a folder that is being removed.
    await changing;
    etcd.dispose();
    for (const cable of lanes.flat()) cable.close();
    await cluster.dispose();
  };
  const restartLeader = async () => {
    const leader = await cluster.leader();
    await leader.kill();
    await leader.start();
    changing = undefined;
  };
  const changeLeader = () => (changing ??= restartLeader());
  return Promise.all(
    lanes.map(async (cables) => ({
      etcd,
      isDistant,
      endpoints: await Promise.all(cables.map((cable) => cable.open())),
      cutConnections: () => {
        for (const cable of cables) cable.cut();
      },
      ...(count > 1 && { changeLeader }),
    })),
  );
}

/** Runs and undoes `count` operations, each with its own seed, and returns the violations. */
async function faults(
  trialTargets: TrialTarget[],
  first: number,
  count: number,
): Promise<string[]> {
  const wrong: string[] = [];
  let next = first;
  const lane = async (trialTarget: TrialTarget) => {
    while (next < first + count) wrong.push(...(await new BulkTrial(trialTarget, next++).run()));
  };
  await Promise.all(trialTargets.map(lane));
  return wrong;
}

describe.skipIf(!hasEtcd)('bulk operations and their undo under faults', () => {
  it('leave the correct keys in many trials', { timeout: 900_000 }, async () => {
    expect(await faults(await open(1), 1_000, trials(30))).toEqual([]);
  });

  it('leave the correct keys with several transactions in flight', {
    timeout: 900_000,
  }, async () => {
    expect(await faults(await open(1, { isDistant: true }), 5_000, trials(8))).toEqual([]);
  });

  it('leave the correct keys in 30 trials while leaders are killed', {
    timeout: 300_000,
  }, async () => {
    expect(await faults(await open(3), 10_000, 30)).toEqual([]);
  });
});
