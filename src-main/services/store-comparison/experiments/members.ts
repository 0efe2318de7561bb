/** Experiments on cluster membership, each on a temporary cluster. */
import { initialMembers } from '#supervisor/node-args.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';

/** A peer URL that nothing listens on. */
const NOWHERE = 'http://127.0.0.1:1';

/**
 * Returns the result of `read` once it has `count` members, or after SETTLE_MS. The responding member uses its own
 * state, and may not have applied the leader's change yet.
 */
async function listedOnce<T>(
  experiment: ExperimentRun,
  count: number,
  read: () => Promise<T[]>,
): Promise<T[]> {
  const endsAtMs = experiment.clock.nowMs() + SETTLE_MS;
  let members: T[] = [];
  await experiment.until(async () => {
    members = await read();
    return members.length === count || experiment.clock.nowMs() > endsAtMs;
  }, 2 * SETTLE_MS);
  return members;
}

/** Shows that a learner replicates the data but does not count towards the quorum. */
export async function learner(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const { cluster, leader: voter } = own;
  await own.put(voter, 'v1');
  experiment.narrate('A second member joins as a learner.', '第二个成员以学习者身份加入。');
  const added = await experiment.call(
    { who: { node: voter }, method: 'MemberAdd', request: 'isLearner=true' },
    () => cluster.members.add({ clusterId: cluster.id, insist: false }),
    ({ name, id }) => `${name ?? ''} ID=${id}`,
  );
  const name = added.name ?? '';
  const isUp = () =>
    cluster.monitor.overview().nodes.some((node) => node.name === name && node.version !== null);
  await experiment.until(isUp, SETTLE_MS);
  let copy: string | null = null;
  await experiment.until(async () => {
    copy = (await own.tryRead(name, { serializable: true })).value;
    return copy === 'v1';
  }, SETTLE_MS);
  const current = await own.tryRead(name);
  const error = await own.refusalOfPut(name, 'v2');
  await own.kill(name);
  experiment.narrate(
    'If it were a voting member, the quorum would now be lost: one of two is not a majority.',
    '如果它是投票成员，此时就会失去法定人数：两个中的一个不构成多数。',
  );
  const written = await own.put(voter, 'v3');
  experiment.check(
    'The learner has the data and serves a serializable read: “{value}”.',
    '学习者拥有数据，并响应可串行化读取：“{value}”。',
    copy === 'v1',
    { value: copy ?? '' },
  );
  experiment.check(
    'It rejects a linearizable read: {error}',
    '它拒绝线性一致读取：{error}',
    current.error !== null,
    { error: current.error ?? '' },
  );
  experiment.check('It rejects writes: {error}', '它不接受写入：{error}', error !== '', { error });
  experiment.check(
    'With the learner down, the next write still succeeded, at revision {revision}.',
    '没有它，下一次写入照样被接受，修订版本 {revision}。',
    written > 0,
    { revision: written },
  );
}

/** Shows that with one of three members down, only the failed member can be removed. */
export async function quorumGuard(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [dead = '', healthy = ''] = own.followers;
  await own.kill(dead);
  experiment.narrate(
    'Two of three members remain, and both are needed for a quorum.',
    '三个成员剩下两个，两者都是法定人数所必需的。',
  );
  const error = (await experiment.refusal(remove(experiment, own, healthy))) ?? '';
  // For a few seconds the other members have not noticed the failure, and reject every change.
  const isGone = async () => (await experiment.refusal(remove(experiment, own, dead))) === null;
  await experiment.until(isGone, 2 * SETTLE_MS);
  const list = async () => (await experiment.etcd.memberList()).members;
  const left = (await listedOnce(experiment, own.names.length - 1, list)).length;
  experiment.check(
    'The healthy member {name} could not be removed: {error}',
    '健康的 {name} 不能移除：{error}',
    error !== '',
    { name: healthy, error },
  );
  experiment.check(
    'The failed member {name} was removed; {left} members remain.',
    '宕机的 {name} 已移除；还剩 {left} 个成员。',
    left === own.names.length - 1,
    { name: dead, left },
  );
}

/** Shows that an added member counts towards the quorum before it starts. */
export async function memberAdd(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [follower = ''] = own.followers;
  const add = () =>
    experiment.call(
      { who: 'a', method: 'MemberAdd', request: `peerURLs=${NOWHERE}` },
      () => experiment.etcd.memberAdd({ peerURLs: [NOWHERE], isLearner: false }),
      ({ member }) => `ID=${member?.ID.toString(16) ?? ''}`,
    );
  experiment.narrate(
    'The members must have been connected for a few seconds before a change is accepted.',
    '成员之间须连通数秒后才接受变更。',
  );
  const isTaken = async () => (await experiment.refusal(add())) === null;
  await experiment.until(isTaken, 2 * SETTLE_MS);
  const list = async () => (await experiment.etcd.memberList()).members;
  const members = await listedOnce(experiment, own.names.length + 1, list);
  const unnamed = members.filter(({ name }) => name === '').length;
  const written = await own.put(own.leader, 'v1');
  await own.kill(follower);
  const refused = await own.refusalOfPut(own.leader, 'v2');
  experiment.check(
    'The cluster has {n} members. One has no name yet, because it has not been started.',
    '集群有 {n} 个成员；其中一个尚无名称，因为还没有启动它。',
    members.length === own.names.length + 1 && unnamed === 1,
    { n: members.length },
  );
  experiment.check(
    'Four members tolerate only one failure, like three. A write succeeded with the new member down, and failed after {name} was also killed. {error}',
    '四个成员与三个一样只能容忍一个故障：新成员未运行时写入成功，再终止 {name} 后写入失败。{error}',
    written > 0 && refused !== '',
    { name: follower, error: refused },
  );
}

/** Shows that --initial-cluster applies only to the first start, after which the stored member list is used. */
export async function startList(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [stays = '', leaves = ''] = own.followers;
  const { supervisor } = own.cluster;
  const node = supervisor?.definition.nodes.find(({ name }) => name === stays);
  if (supervisor === null || node === undefined) return;
  const flag = initialMembers(supervisor.definition, node);
  experiment.narrate(
    '{name} was started with --initial-cluster {flag}',
    '{name} 启动时带有 --initial-cluster {flag}',
    { name: stays, flag },
  );
  const list = async () => {
    const { members } = await own.cluster.etcd.memberListAt(own.url(stays));
    return members.map(({ name, peerURLs }) => `${name}=${peerURLs.join()}`).sort();
  };
  const atFirst = await list();
  const isGone = async () => (await experiment.refusal(remove(experiment, own, leaves))) === null;
  await experiment.until(isGone, 2 * SETTLE_MS);
  await own.kill(stays);
  await own.start(stays);
  const afterwards = await listedOnce(experiment, atFirst.length - 1, () => list().catch(() => []));
  experiment.check(
    'Initially, the cluster’s member list matches the flag: {list}.',
    '起初集群的成员列表与该参数一致：{list}。',
    atFirst.join() === flag.split(',').sort().join(),
    { list: atFirst.join(', ') },
  );
  experiment.check(
    '{left} was removed. After a restart with the old flag, {stays} lists: {list}.',
    '{left} 已移除。{stays} 以旧参数重启后列出：{list}。',
    afterwards.length === atFirst.length - 1,
    { left: leaves, stays, list: afterwards.join(', ') },
  );
}

function remove(experiment: ExperimentRun, own: OwnCluster, name: string): Promise<void> {
  const id = own.memberId(name);
  return experiment.call(
    { who: 'a', method: 'MemberRemove', request: `ID=${id} (${name})` },
    () => experiment.etcd.memberRemove(BigInt(`0x${id}`)),
    () => 'OK',
  );
}
