import { afterEach, beforeEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { LmdbStateStore } from '#node/storage/lmdb-store.ts';
import { etcdctl, TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await TestCluster.prepare({ count: 3, fastElections: true });
});
afterEach(() => cluster.dispose());

const node = (i: number) => cluster.at(i);

async function put(through: TestMember, key: string): Promise<void> {
  await until(`put ${key}`, () => through.client.put(key, key, 2_000).catch(() => undefined));
}

/** Changes the last byte of a value in a stopped member's on-disk state. */
async function corrupt(victim: TestMember): Promise<void> {
  const store = await LmdbStateStore.open(`${victim.dataDir}/member/state`);
  const row = [...store.range('revisions', {})].at(-1);
  if (row === undefined) throw new Error('no revision to corrupt');
  const value = Buffer.from(row.value);
  value.writeUInt8((value.at(-1) ?? 0) ^ 0xff, value.length - 1);
  store.put('revisions', row.key, value);
  store.endBatch();
  await store.close();
}

/** Starts three members with some keys, and stops the last cleanly so that its state is fully flushed. */
async function threeWithOneStopped(...flags: string[]): Promise<TestMember> {
  for (const one of cluster.members) one.run(...flags);
  for (let i = 0; i < 20; i++) await put(node(0), `key/${i}`);
  const victim = node(2);
  const has = () => victim.client.get('key/19', true, 1_000).catch(() => undefined);
  await until('the victim has all', async () => ((await has())?.count === 1 ? true : undefined));
  await victim.kill('SIGTERM');
  return victim;
}

test(
  'a member with corrupt data fails the initial corruption check and exits with an explanation',
  inFull,
  async () => {
    const victim = await threeWithOneStopped();
    const check = '--experimental-initial-corrupt-check';
    victim.run(check);
    await until('an intact member passes the check', () =>
      victim.client.status(500).catch(() => undefined),
    );
    expect(victim.log).toContain('"compared":2');
    await victim.kill('SIGTERM');

    await corrupt(victim);
    for (let again = 0; again < 2; again++) {
      victim.run(check);
      expect((await victim.process.exit).code).toBe(2);
    }
    expect(victim.log).toContain('this member');
    expect(victim.log).toContain('differs from that of');
    await put(node(0), 'the others continue');
  },
);

test.runIf(has('etcdctl'))(
  'the leader detects a member with corrupt data, and the CORRUPT alarm stops writes everywhere',
  inFull,
  async () => {
    const flags = ['--experimental-corrupt-check-time', '300ms'];
    const victim = await threeWithOneStopped(...flags);
    await put(node(0), 'sound so far');
    await corrupt(victim);
    victim.run(...flags);
    const listed = await until('the alarm', () => {
      const ran = etcdctl([node(1).clientUrl], 'alarm', 'list');
      return ran.stdout.includes('alarm:CORRUPT') ? ran.stdout : undefined;
    });
    expect(listed.trim().split('\n')).toHaveLength(1);
    const member = (await victim.client.status()).header?.memberId;
    expect(listed).toContain(`memberID:${member} `);
    for (const one of cluster.members) {
      await expect(one.client.put('a', 'b')).rejects.toThrow('etcdserver: corrupt cluster');
    }
    // The alarm survives a full restart, because only an operator may clear it.
    await cluster.kill();
    for (const one of cluster.members) one.run();
    await until('refused again', () =>
      node(0)
        .client.put('a', 'b', 1_000)
        .catch((error: Error) => (/corrupt cluster/.test(error.message) ? true : undefined)),
    );
  },
);
