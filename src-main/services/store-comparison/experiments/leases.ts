/** Experiments on lease renewal, expiry and attached keys. */
import { EtcdConnection } from '#remote/connection.ts';
import { renewOnce } from '#remote/lease-keeper.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';

const SHORT_TTL_SECONDS = 3;
const LONG_TTL_SECONDS = 60;
const WAIT_MS = 15_000;

/** Shows that a lease stays alive as long as any client renews it. */
export async function keepAlive(experiment: ExperimentRun): Promise<void> {
  const beganMs = experiment.clock.nowMs();
  const { id, ttl } = await experiment.grant('a', SHORT_TTL_SECONDS);
  await experiment.put('a', 'here', '10.0.0.7', id);
  experiment.narrate(
    'B renews A’s {ttl} s lease three times per TTL.',
    'B 为 A 的 {ttl} 秒租约续约，每个 TTL 周期三次。',
    { ttl },
  );
  const agoMs = () => experiment.clock.nowMs() - beganMs;
  let renewedMs = 0;
  // Renew for twice the TTL, each time well before the expiry.
  while (agoMs() < 2_000 * ttl) {
    await experiment.call(
      { who: 'b', method: 'LeaseKeepAlive', request: '' },
      () => renewOnce(experiment.etcd, id),
      (left) => `TTL=${left}`,
    );
    renewedMs = experiment.clock.nowMs();
    const next = renewedMs + (1_000 * ttl) / 3;
    await experiment.until(() => experiment.clock.nowMs() >= next, WAIT_MS);
  }
  const there = await experiment.get('observer', 'here');
  const lived = (agoMs() / 1_000).toFixed(1);
  experiment.narrate('The renewals stop.', '停止续约。');
  const watch = await experiment.watch('observer', 'here');
  await experiment.until(() => watch.events.length > 0, ttl * 1_000 + WAIT_MS);
  const silent = ((experiment.clock.nowMs() - renewedMs) / 1_000).toFixed(1);
  const gone = await experiment.get('observer', 'here');
  experiment.check(
    'After {seconds} s the key still existed, on a lease of {ttl} s.',
    '{seconds} 秒后键仍在，而租约只有 {ttl} 秒。',
    there !== null,
    { seconds: lived, ttl },
  );
  experiment.check(
    'The key was deleted {seconds} s after the last renewal.',
    '最后一次续约 {seconds} 秒后，该键被删除。',
    gone === null,
    { seconds: silent },
  );
}

/** Shows that a new leader resets every lease to its full TTL. */
export async function leaseFailover(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [next = ''] = own.followers;
  const { id, ttl } = await experiment.grant('a', 10);
  const left = async () => (await experiment.etcd.leaseTimeToLive(id, false)).TTL;
  experiment.narrate('The lease is not renewed for three seconds.', '三秒内不续约。');
  let before = ttl;
  await experiment.until(async () => {
    await experiment.pause(250);
    before = await left();
    return before <= ttl - 3;
  }, SETTLE_MS);
  await own.moveLeader(next);
  const after = await left();
  experiment.check(
    'The lease had {before} s left before the leader change, and {after} s after it.',
    '更换领导者之前还剩 {before} 秒，之后还剩 {after} 秒。',
    // The remaining TTL can grow only if it was reset, however long the leader change took.
    before <= ttl - 3 && after > before,
    { before, after },
  );
}

/** Shows that writing a key with another lease detaches it from its old lease. */
export async function oneLease(experiment: ExperimentRun): Promise<void> {
  const [first, second] = [
    await experiment.grant('a', LONG_TTL_SECONDS),
    await experiment.grant('b', LONG_TTL_SECONDS),
  ];
  for (const name of ['chair', 'table', 'seat']) await experiment.put('a', name, 'mine', first.id);
  await experiment.put('b', 'seat', 'mine now', second.id);
  const { keys } = await experiment.etcd.leaseTimeToLive(first.id, true);
  const onFirst = keys
    .map((key) => experiment.shortKey(key))
    .sort()
    .join(', ');
  await experiment.revoke('a', first.id);
  const left = await experiment.get('observer', 'seat');
  const others = [
    await experiment.get('observer', 'chair'),
    await experiment.get('observer', 'table'),
  ];
  await experiment.revoke('b', second.id);
  const end = await experiment.get('observer', 'seat');
  experiment.check(
    'Three keys were written with A’s lease, and one of them again with B’s. A’s lease now has: {keys}.',
    '三个键以 A 的租约写入，其中一个又以 B 的租约写入：A 的租约上还有 {keys}。',
    onFirst === 'chair, table',
    { keys: onFirst },
  );
  experiment.check(
    'Revoking A’s lease deleted those keys, but not the key that had moved.',
    '撤销 A 的租约删除了这些键，但已转移的键仍在。',
    left !== null && others.every((kv) => kv === null),
  );
  experiment.check(
    'Revoking B’s lease deleted that key.',
    '撤销 B 的租约删除了该键。',
    end === null,
  );
}

/** Shows that the server raises a TTL that is too short to survive a leader election. */
export async function leaseMinimum(experiment: ExperimentRun): Promise<void> {
  const short = await experiment.grant('a', 1);
  const long = await experiment.grant('a', SHORT_TTL_SECONDS);
  experiment.check(
    'With an election timeout of 1 s, a request for 1 s was granted {ttl} s.',
    '选举超时为 1 秒时，请求 1 秒得到 {ttl} 秒。',
    short.ttl === 2,
    { ttl: short.ttl },
  );
  experiment.check(
    'A request for {asked} s was granted {ttl} s.',
    '请求 {asked} 秒得到 {ttl} 秒。',
    long.ttl === SHORT_TTL_SECONDS,
    { asked: SHORT_TTL_SECONDS, ttl: long.ttl },
  );
}

/** Shows that a lease depends neither on the connection nor on the member that granted it. */
export async function anyMember(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [first = '', second = '', third = ''] = own.names;
  const connection = new EtcdConnection([own.url(first)]);
  const { ID: id, TTL: ttl } = await experiment.call(
    { who: { node: first }, method: 'LeaseGrant', request: `TTL=${SHORT_TTL_SECONDS}` },
    () => connection.leaseGrant({ TTL: SHORT_TTL_SECONDS, ID: 0n }),
    (granted) => `TTL=${granted.TTL}`,
  );
  await connection.put({ key: experiment.key('seat'), value: Buffer.from('taken'), lease: id });
  connection.dispose();
  const closedMs = experiment.clock.nowMs();
  experiment.narrate(
    'The key is attached to that lease. Now the connection is closed permanently.',
    '键已绑定到该租约。现在连接永久关闭。',
  );
  const renewer = new EtcdConnection([own.url(second)]);
  const agoMs = () => experiment.clock.nowMs() - closedMs;
  try {
    while (agoMs() < 2_000 * ttl) {
      await experiment.call(
        { who: { node: second }, method: 'LeaseKeepAlive', request: '' },
        () => renewOnce(renewer, id),
        (left) => `TTL=${left}`,
      );
      await experiment.pause((1_000 * ttl) / 3);
    }
  } finally {
    renewer.dispose();
  }
  const seconds = (agoMs() / 1_000).toFixed(1);
  const value = await own.read(third);
  experiment.check(
    '{seconds} s after the connection was closed, the key with a lease of {ttl} s still existed: “{value}”.',
    '连接关闭 {seconds} 秒后，租约为 {ttl} 秒的键仍在：“{value}”。',
    value === 'taken',
    { seconds, ttl, value },
  );
  experiment.check(
    '{first} granted the lease, {second} renewed it, and {third} served the read.',
    '{first} 授予租约，{second} 为其续约，从 {third} 读取。',
    new Set([first, second, third]).size === 3,
    { first, second, third },
  );
}
