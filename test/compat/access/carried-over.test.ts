/** Users, roles and passwords survive restarts, and snapshots from etcd to Raftdeck and back. */

import { generateKeyPairSync } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { KVService, LeaseService, PutRequest, RangeRequest } from '#proto/etcd/rpc.ts';
import { hasOldEtcd } from '#remote/testing/etcd.ts';
import { removeDir, startMember, type TestMember, tempDir } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { has } from '../../support/programs/find.ts';
import { etcdctlAlone } from '../support/etcdctl.ts';
import { startRestored } from '../support/restored.ts';
import { AnyCaller } from './caller.ts';
import { bytes, logIn, moveIn, PASSWORD } from './people.ts';

const CHEAP = ['--bcrypt-cost', '4'];

let dir: string;
const running: TestMember[] = [];
beforeAll(() => {
  dir = tempDir();
});
afterEach(async () => {
  for (const target of running.splice(0)) await target.dispose();
});
afterAll(() => removeDir(dir));

async function secured(engine: 'raftdeck' | 'etcd', flags: string[] = []): Promise<TestMember> {
  const member = await startMember(engine, [...CHEAP, ...flags]);
  running.push(member);
  const caller = new AnyCaller(member.address);
  await moveIn(caller);
  caller.close();
  return member;
}

async function expectSecured(member: TestMember): Promise<void> {
  const caller = new AnyCaller(member.address);
  const read = (key: string, token?: string) =>
    caller.outcome(KVService.range, RangeRequest.fromPartial({ key: bytes(key) }), token);
  const token = await logIn(caller, 'reader of a key');
  const outcomes = [await read('k'), await read('k', token), await read('b', token)];
  caller.close();
  expect(outcomes).toEqual([
    '3 etcdserver: user name is empty',
    'ok',
    '7 etcdserver: permission denied',
  ]);
}

async function snapshotOf(member: TestMember): Promise<string> {
  const file = join(dir, `${member.engine}.db`);
  const args = ['--endpoints', member.address, '--user', `root:${PASSWORD}`];
  await etcdctlAlone([...args, 'snapshot', 'save', file]);
  return file;
}

it(
  'permissions survive a crash, no file or log contains a password, and no token is logged',
  inFull,
  async () => {
    const member = await secured('raftdeck', ['--log-level', 'debug']);
    const caller = new AnyCaller(member.address);
    const token = await logIn(caller, 'root');
    await caller.outcome(AuthService.authenticate, { name: 'root', password: `not ${PASSWORD}` });
    // The member expires leases itself, independently of any login.
    await caller.call(LeaseService.leaseGrant, { ID: 5n, TTL: 1 }, token);
    const key = bytes('leased');
    await caller.call(KVService.put, PutRequest.fromPartial({ key, lease: 5n }), token);
    const left = () => caller.call(KVService.range, RangeRequest.fromPartial({ key }), token);
    await until('the lease expires', async () => (await left())?.count === 0 || undefined);
    caller.close();
    const { stderr } = member.process;
    await member.kill();
    await member.start();
    await expectSecured(member);
    expect(stderr).toContain('serving clients');
    const files = readdirSync(member.dataDir, { recursive: true, withFileTypes: true });
    const kept = files
      .filter((file) => file.isFile())
      .map((file) => readFileSync(join(file.parentPath, file.name), 'latin1'));
    for (const text of [stderr, ...kept]) expect(text.includes(PASSWORD)).toBe(false);
    expect(stderr).not.toContain(token.split('.')[0]);
  },
);

it.skipIf(!has('etcd'))(
  'JWTs signed by etcd are accepted by Raftdeck, and vice versa',
  inFull,
  async () => {
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const file = join(dir, 'tokens.key');
    writeFileSync(file, privateKey.export({ type: 'pkcs1', format: 'pem' }));
    const flags = ['--auth-token', `jwt,sign-method=RS256,priv-key=${file},ttl=1m`];
    const callers = await Promise.all(
      (['etcd', 'raftdeck'] as const).map(async (engine) => {
        const member = await secured(engine, flags);
        return new AnyCaller(member.address);
      }),
    );
    const range = RangeRequest.fromPartial({ key: bytes('k') });
    const outcomes: string[] = [];
    for (const signer of callers) {
      const token = await logIn(signer, 'reader of a key');
      for (const caller of callers)
        outcomes.push(await caller.outcome(KVService.range, range, token));
    }
    for (const caller of callers) caller.close();
    expect(outcomes).toEqual(['ok', 'ok', 'ok', 'ok']);
  },
);

describe.skipIf(!has('etcd') || !has('etcdctl'))(
  'a snapshot with authentication enabled',
  inFull,
  () => {
    it('from etcd keeps its users and permissions when restored on Raftdeck', async () => {
      const file = await snapshotOf(await secured('etcd'));
      const restored = await startMember('raftdeck', ['--experimental-restore-from', file]);
      running.push(restored);
      await expectSecured(restored);
    });

    it.runIf(hasOldEtcd)(
      'from Raftdeck keeps its users and permissions when restored on etcd',
      async () => {
        const restored = await startRestored(await snapshotOf(await secured('raftdeck')));
        running.push(restored);
        await expectSecured(restored);
      },
    );
  },
);
