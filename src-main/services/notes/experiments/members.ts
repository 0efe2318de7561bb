/** Experiments on who belongs to a cluster, each on one of its own. */
import { initialMembers } from '../../../supervisor/node-args.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';

/** Where nobody listens. */
const NOWHERE = ['http://127.0.0.1:1', 'http://127.0.0.1:2'] as const;

/**
 * What `read` lists once it has `count` members, or after SETTLE_MS at the latest: who is asked
 * answers from its own state, and may not have applied yet what the leader took.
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

/** A learner gets the data, and nobody waits for its vote. */
export async function learner(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const { cluster, leader: voter } = own;
  await own.put(voter, 'v1');
  experiment.say('A second member joins, as a learner.', '第二个成员以学习者身份加入。');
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
  experiment.say(
    'A voter would be missed now: one of two is no majority.',
    '若它有投票权，此时就会缺少多数：两个中的一个不是多数。',
  );
  const written = await own.put(voter, 'v3');
  experiment.check(
    'The learner has the data, and answers a serializable read: “{value}”.',
    '学习者拥有数据，并回答串行化读取：“{value}”。',
    copy === 'v1',
    { value: copy ?? '' },
  );
  experiment.check(
    'It refuses a read that has to be current: {error}',
    '它拒绝须为最新的读取：{error}',
    current.error !== null,
    { error: current.error ?? '' },
  );
  experiment.check('It takes no writes: {error}', '它不接受写入：{error}', error !== '', { error });
  experiment.check(
    'Without it the next write was taken all the same, as revision {revision}.',
    '没有它，下一次写入照样被接受，修订版本 {revision}。',
    written > 0,
    { revision: written },
  );
}

/** With one of three members down, no other may be removed; the dead one may. */
export async function quorumGuard(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [dead = '', healthy = ''] = own.followers;
  await own.kill(dead);
  experiment.say('Two of three are left, and both are needed.', '三个剩两个，而两个都需要。');
  const error = (await experiment.refusal(remove(experiment, own, healthy))) ?? '';
  // For some seconds the others do not know yet that it is gone, and refuse every change.
  const isGone = async () => (await experiment.refusal(remove(experiment, own, dead))) === null;
  await experiment.until(isGone, 2 * SETTLE_MS);
  const list = async () => (await experiment.etcd.memberList()).members;
  const left = (await listedOnce(experiment, own.names.length - 1, list)).length;
  experiment.check(
    'The healthy {name} could not be removed: {error}',
    '健康的 {name} 不能移除：{error}',
    error !== '',
    { name: healthy, error },
  );
  experiment.check(
    'The dead {name} could; {left} members are left.',
    '已死的 {name} 可以；还剩 {left} 个成员。',
    left === own.names.length - 1,
    { name: dead, left },
  );
}

/** The cluster knows a member before it runs, takes no other meanwhile, and needs more of them. */
export async function memberAdd(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [follower = ''] = own.followers;
  const add = (peerUrl: string) =>
    experiment.call(
      { who: 'a', method: 'MemberAdd', request: `peerURLs=${peerUrl}` },
      () => experiment.etcd.memberAdd({ peerURLs: [peerUrl], isLearner: false }),
      ({ member }) => `ID=${member?.ID.toString(16) ?? ''}`,
    );
  experiment.say(
    'Members must have known each other for some seconds before a change is taken.',
    '成员之间须连通数秒后才接受变更。',
  );
  const isTaken = async () => (await experiment.refusal(add(NOWHERE[0]))) === null;
  await experiment.until(isTaken, 2 * SETTLE_MS);
  const list = async () => (await experiment.etcd.memberList()).members;
  const members = await listedOnce(experiment, own.names.length + 1, list);
  const unnamed = members.filter(({ name }) => name === '').length;
  const error = (await experiment.refusal(add(NOWHERE[1]))) ?? '';
  const written = await own.put(own.leader, 'v1');
  await own.kill(follower);
  const refused = await own.refusalOfPut(own.leader, 'v2');
  experiment.check(
    'The cluster has {n} members; one of them has no name yet, for nobody has started it.',
    '集群有 {n} 个成员；其中一个尚无名称，因为还没有启动它。',
    members.length === own.names.length + 1 && unnamed === 1,
    { n: members.length },
  );
  experiment.check(
    'Until it runs no other is taken: {error}',
    '在它运行之前不接受其他成员：{error}',
    error !== '',
    { error },
  );
  experiment.check(
    'Four members bear the loss of one, as three do: with that one missing a write was taken, with {name} killed too it was not. {error}',
    '四个成员与三个一样只能失去一个：缺少它时写入被接受，再终止 {name} 后则被拒绝。{error}',
    written > 0 && refused !== '',
    { name: follower, error: refused },
  );
}

/** --initial-cluster says who begins; from then on the cluster's own list counts. */
export async function startList(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [stays = '', leaves = ''] = own.followers;
  const { supervisor } = own.cluster;
  const node = supervisor?.definition.nodes.find(({ name }) => name === stays);
  if (supervisor === null || node === undefined) return;
  const flag = initialMembers(supervisor.definition, node);
  experiment.say(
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
    'At first the cluster’s list is that of the flag: {list}.',
    '起初集群的成员列表与该参数一致：{list}。',
    atFirst.join() === flag.split(',').sort().join(),
    { list: atFirst.join(', ') },
  );
  experiment.check(
    '{left} was removed. Started again with the old flag, {stays} knows: {list}.',
    '{left} 已移除。{stays} 以旧参数重新启动后得知：{list}。',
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
