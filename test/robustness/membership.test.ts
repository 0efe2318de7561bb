import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { etcdctl, TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await TestCluster.prepare({ count: 5, fastElections: true });
});
afterEach(() => cluster.dispose());

const node = (i: number) => cluster.at(i);

/** Returns the --initial-cluster flag for these members. */
const of = (...ids: number[]) => {
  const members = ids.map(node).map(({ name, peerUrl }) => `${name}=${peerUrl}`);
  return ['--initial-cluster', members.join()];
};

async function put(through: TestMember, key: string, value = key): Promise<void> {
  await until(`put ${key}`, () => through.client.put(key, value, 2_000).catch(() => undefined));
}

async function readsLocally(reader: TestMember, key: string, value = key): Promise<void> {
  await until(`${reader.name} has ${key}`, async () => {
    const found = await reader.client.get(key, true, 1_000).catch(() => undefined);
    return found?.kvs[0]?.value.toString() === value ? found : undefined;
  });
}

/** Runs `etcdctl member …`, and retries while the cluster reports that it is not healthy yet. */
async function member(through: TestMember, ...args: string[]): Promise<string> {
  return until(`member ${args.join(' ')}`, () => {
    const ran = etcdctl([through.clientUrl], 'member', ...args);
    if (ran.code === 0) return ran.stdout;
    if (/unhealthy cluster|in sync with leader/.test(ran.stderr)) return undefined;
    throw new Error(`etcdctl member ${args.join(' ')}: ${ran.stderr}`);
  });
}

function idOf(through: TestMember, name: string): string {
  const line = etcdctl([through.clientUrl], 'member', 'list')
    .stdout.split('\n')
    .find((row) => row.includes(`, ${name},`));
  if (line === undefined) throw new Error(`no member ${name}`);
  return line.slice(0, line.indexOf(','));
}

async function startThree(): Promise<void> {
  for (const i of [0, 1, 2]) node(i).run(...of(0, 1, 2));
  await put(node(0), 'first');
}

function join(i: number, others: string[]): void {
  node(i).run(...others, '--initial-cluster-state', 'existing');
}

const exitCode = async (member: TestMember) => (await member.process.exit).code;

describe.runIf(has('etcdctl'))('etcdctl member', inFull, () => {
  test(
    'grows a single node to three: a learner that is promoted, then a voter',
    inFull,
    async () => {
      node(0).run(...of(0));
      for (let i = 0; i < 50; i++) await put(node(0), `before/${i}`);

      await member(node(0), 'add', 'm1', `--peer-urls=${node(1).peerUrl}`, '--learner');
      join(1, of(0, 1));
      await readsLocally(node(1), 'before/49');
      await until(
        'the learner logs the installed snapshot',
        () => node(1).log.includes('snapshot installed') || undefined,
      );
      const linearizable = etcdctl([node(1).clientUrl], 'get', 'before/0');
      expect(linearizable.stderr).toContain('rpc not supported for learner');

      const again = etcdctl(
        [node(0).clientUrl],
        'member',
        'add',
        'm2',
        '--learner',
        `--peer-urls=${node(2).peerUrl}`,
      );
      expect(again.stderr).toContain('too many learner members in cluster');
      await member(node(0), 'promote', idOf(node(0), 'm1'));
      await put(node(1), 'through the new voter');

      await member(node(0), 'add', 'm2', `--peer-urls=${node(2).peerUrl}`);
      join(2, of(0, 1, 2));
      await readsLocally(node(2), 'before/49');
      await put(node(2), 'through the third');
      const list = etcdctl([node(2).clientUrl], 'member', 'list')
        .stdout.trim()
        .split('\n');
      expect(list).toHaveLength(3);
      for (const row of list) expect(row).toMatch(/, started, .*, false$/);

      // The quorum is now two of three, so the first member can be killed.
      await node(0).kill();
      await put(node(1), 'without the first');
      await readsLocally(node(2), 'without the first');
    },
  );

  test(
    'removes the leader, which exits and cannot restart, while the others keep serving',
    inFull,
    async () => {
      await startThree();
      const leader = await cluster.leader();
      const others = [0, 1, 2].map(node).filter((one) => one !== leader);
      const id = idOf(leader, leader.name);
      expect(await member(leader, 'remove', id)).toContain('removed from cluster');
      expect(await exitCode(leader)).toBe(0);
      for (const other of others) await put(other, `through ${other.name}`);
      expect(
        etcdctl([others[0]?.clientUrl ?? ''], 'member', 'list')
          .stdout.trim()
          .split('\n'),
      ).toHaveLength(2);

      leader.run(...of(0, 1, 2));
      expect(await exitCode(leader)).toBe(2);
      expect(leader.log).toContain('removed from the cluster');
      const gone = etcdctl([others[0]?.clientUrl ?? ''], 'member', 'remove', id);
      expect(gone.stderr).toContain('member not found');
    },
  );

  test(
    'removes a stopped member, which exits on its next start without causing an election',
    inFull,
    async () => {
      await startThree();
      const id = idOf(node(0), 'm2');
      await node(2).kill();
      expect(await member(node(0), 'remove', id)).toContain('removed from cluster');
      const before = await node(0).client.status();
      node(2).run(...of(0, 1, 2));
      expect(await exitCode(node(2))).toBe(0);
      node(2).run(...of(0, 1, 2));
      expect(await exitCode(node(2))).toBe(2);
      await put(node(0), 'still here');
      expect((await node(0).client.status()).raftTerm).toBe(before.raftTerm);
    },
  );

  test('replaces a lost member with one that has an empty data folder', inFull, async () => {
    await startThree();
    await node(2).kill();
    await member(node(0), 'remove', idOf(node(0), 'm2'));
    await member(node(0), 'add', 'm3', `--peer-urls=${node(3).peerUrl}`);
    join(3, of(0, 1, 3));
    await readsLocally(node(3), 'first');
    await put(node(3), 'through the new one');
    // The new member votes, so the cluster tolerates the loss of an old member.
    await node(1).kill();
    await put(node(3), 'with the quorum of new and old');
  });

  test('updates peer URLs, and the member is reached at its new address', inFull, async () => {
    await startThree();
    const id = idOf(node(0), 'm2');
    expect(await member(node(0), 'update', id, `--peer-urls=${node(4).peerUrl}`)).toContain(
      'updated',
    );
    await node(2).kill();
    await put(node(0), 'while it moves');
    const flags = ['--listen-peer-urls', node(4).peerUrl];
    flags.push('--initial-advertise-peer-urls', node(4).peerUrl);
    const [flag, others] = of(0, 1) as [string, string];
    node(2).run(flag, `${others},m2=${node(4).peerUrl}`, ...flags);
    await readsLocally(node(2), 'while it moves');
    const taken = etcdctl(
      [node(0).clientUrl],
      'member',
      'update',
      id,
      `--peer-urls=${node(0).peerUrl}`,
    );
    expect(taken.stderr).toContain('Peer URLs already exists');
  });

  test('rejects changes that would put the quorum at risk while a member is down', async () => {
    await startThree();
    const id = idOf(node(0), 'm0');
    await node(2).kill();
    const add = ['member', 'add', 'm3', `--peer-urls=${node(3).peerUrl}`];
    const unhealthy = await until('the loss is noticed', () => {
      const ran = etcdctl([node(0).clientUrl], ...add);
      return ran.stderr.includes('unhealthy cluster') ? ran : undefined;
    });
    expect(unhealthy.code).not.toBe(0);
    const remove = etcdctl([node(0).clientUrl], 'member', 'remove', id);
    expect(remove.stderr).toContain('unhealthy cluster');
    expect(
      etcdctl([node(0).clientUrl], 'member', 'list')
        .stdout.trim()
        .split('\n'),
    ).toHaveLength(3);
  });
});

describe('a joining node', inFull, () => {
  test('exits with an explanation if it was not added or no member responds', inFull, async () => {
    node(0).run(...of(0));
    await put(node(0), 'first');
    join(1, of(0, 1));
    expect(await exitCode(node(1))).toBe(2);
    expect(node(1).log).toContain('has no member with the peer URLs');
    join(2, of(2, 3));
    expect(await exitCode(node(2))).toBe(2);
    expect(node(2).log).toContain('no member of the cluster responded');
  });
});

describe('the capability check of a new cluster', inFull, () => {
  test('with --strict-capability, rejects writes until every member has started once', async () => {
    const flags = ['--strict-capability'];
    for (const i of [0, 1]) node(i).run(...of(0, 1, 2), ...flags);
    const refused = await until('a refusal', () =>
      node(0)
        .client.put('a', 'b', 1_000)
        .catch((error: Error) => {
          return error.message.includes('not capable') ? error.message : undefined;
        }),
    );
    expect(refused).toContain('etcdserver: not capable');
    node(2).run(...of(0, 1, 2), ...flags);
    await put(node(0), 'all were there');
    await node(2).kill();
    for (const i of [0, 1]) await node(i).kill();
    for (const i of [0, 1]) node(i).run(...of(0, 1, 2), ...flags);
    await put(node(0), 'a majority is enough now');
  });

  test('requires only a majority by default', async () => {
    for (const i of [0, 1]) node(i).run(...of(0, 1, 2));
    await put(node(1), 'two of three');
  });
});
