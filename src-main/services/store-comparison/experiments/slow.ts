/** Experiments on slow disks and network latency, which inject faults into a temporary cluster. */

import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';

const PUTS = 9;
const SYNC_DELAY_MS = 200;

export async function slowDisk(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [first = ''] = own.followers;
  const before = await putMs(experiment, own);
  await own.slowDisks([first], SYNC_DELAY_MS);
  const oneSlow = await putMs(experiment, own);
  await own.slowDisks(own.followers, SYNC_DELAY_MS);
  const bothSlow = await putMs(experiment, own);
  experiment.check(
    'With one slow disk of three, a put took {slow} ms, compared with {before} ms before: the other two members form a majority.',
    '三块磁盘中一块变慢时，写入用时 {slow} 毫秒，之前为 {before} 毫秒：两份日志即为多数。',
    oneSlow < SYNC_DELAY_MS,
    { slow: oneSlow, before },
  );
  experiment.check(
    'With two slow disks, a put took {slow} ms: a write is acknowledged only after a majority has synced it.',
    '两块磁盘变慢时写入用时 {slow} 毫秒：多数成员落盘之后写入才会得到确认。',
    bothSlow >= SYNC_DELAY_MS,
    { slow: bothSlow },
  );
}

export async function farMembers(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const delayMs = 50;
  const election = own.cluster.supervisor?.definition.timing.electionMs ?? 0;
  const before = await putMs(experiment, own);
  await own.slowLinks(delayMs);
  const far = await putMs(experiment, own);
  experiment.narrate(
    'Now the one-way latency is {delay} ms, and the election timeout is {election} ms.',
    '现在单程需要 {delay} 毫秒，而选举超时为 {election} 毫秒。',
    { delay: 4 * election, election },
  );
  await own.slowLinks(4 * election);
  const leaders = () => Promise.all(own.names.map(async (name) => !(await own.isLeaderless(name))));
  await experiment.until(async () => !(await leaders()).includes(true), SETTLE_MS);
  // Messages that the leader sent before it stepped down are still in flight.
  await experiment.pause(8 * election);
  const end = experiment.clock.nowMs() + 10 * election;
  let elected = 0;
  await experiment.until(async () => {
    if ((await leaders()).includes(true)) elected += 1;
    return experiment.clock.nowMs() > end;
  }, SETTLE_MS);
  await own.heal();
  await experiment.until(async () => (await leaders()).every(Boolean), SETTLE_MS);
  experiment.check(
    'With a one-way latency of {delay} ms, a put took {far} ms, compared with {before} ms before.',
    '单程 {delay} 毫秒时写入用时 {far} 毫秒，之前为 {before} 毫秒。',
    far >= 2 * delayMs,
    { delay: delayMs, far, before },
  );
  experiment.check(
    'With a latency above the election timeout, the cluster lost its leader and elected none in {seconds} s. At normal latency it elected one again.',
    '延迟超过选举超时后，集群失去领导者，{seconds} 秒内未能选出新的领导者。延迟恢复正常后重新选出了领导者。',
    elected === 0,
    { seconds: ((10 * election) / 1_000).toFixed(0) },
  );
}

/** Returns the fastest of several puts through the leader, which filters out delays from a busy machine. */
async function putMs(experiment: ExperimentRun, own: OwnCluster): Promise<number> {
  let quickest = Number.POSITIVE_INFINITY;
  const request = { key: experiment.key('seat'), value: Buffer.from('x') };
  for (let i = 0; i < PUTS; i++) {
    const startMs = experiment.clock.nowMs();
    await experiment.etcd.putAt(own.url(own.leader), request, { signal: experiment.signal });
    quickest = Math.min(quickest, Math.round(experiment.clock.nowMs() - startMs));
  }
  experiment.narrate(
    'The fastest of {n} puts through the leader took {ms} ms.',
    '经由领导者写入 {n} 次，最快 {ms} 毫秒。',
    { n: PUTS, ms: quickest },
  );
  return quickest;
}
