/** Overdue leases and the spellings of lease IDs, compared with what etcdctl prints and accepts. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { post } from '#test/app/gateway-calls.ts';
import {
  type Engine,
  removeDir,
  startMember,
  type TestMember,
  tempDir,
} from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { runInProcess } from './testing/in-process.ts';

const upTo = (length: number) => Array.from({ length }, (_, i) => i + 1);

let dir: string;
beforeAll(() => {
  dir = tempDir();
});
afterAll(() => removeDir(dir));

/** Prefers the newest etcd, if it has been built. */
function start(engine: Engine): Promise<TestMember> {
  const newest = engine === 'etcd' ? builtEtcd('3.7.4') : undefined;
  return startMember(engine, [], { command: newest ? [newest] : undefined });
}

function clientsOf({ clientUrl }: TestMember) {
  return {
    ctl: (...args: string[]) => etcdctl('--endpoints', clientUrl, ...args),
    run: (...args: string[]) =>
      runInProcess([`--endpoints=${clientUrl}`, '--data-dir', dir, ...args]),
    call: (route: string, body: unknown) => post({ endpoint: clientUrl }, route, body),
  };
}

describe.skipIf(!hasEtcd)('a lease ID', inFull, () => {
  let member: TestMember;
  beforeAll(async () => {
    member = await start('etcd');
  });
  afterAll(() => member.dispose());

  it.each([
    ['738479293847561234', 'a3f9b014fc3e412'],
    ['-738479293847561234', 'f5c064feb03c1bee'],
  ])('%s is accepted and printed as etcdctl spells it', async (decimal, inJson) => {
    const { ctl, run, call } = clientsOf(member);
    await call('lease/grant', { ID: decimal, TTL: 600 });
    const [, printed = ''] = ctl('lease', 'list').split('\n');
    for (const id of [printed, printed.toUpperCase(), decimal, `0x${inJson}`]) {
      expect(await run('keys', 'put', id.replace('-', 'n'), 'v', '--lease', id)).toMatchObject({
        code: 0,
      });
      expect(ctl('get', id.replace('-', 'n'), '-w', 'fields')).toContain(`"Lease" : ${decimal}\n`);
    }
    ctl('put', '/moved', 'v');
    expect(await run('keys', 'lease', '--', printed, '/moved')).toMatchObject({ code: 0 });

    expect(JSON.parse((await run('leases', '--json')).stdout).id).toBe(inJson);
    const [listed = ''] = (await run('leases')).stdout.split('\n')[1]?.split(' ') ?? [];
    expect(listed).toBe(printed);
    expect(ctl('lease', 'timetolive', '--keys', '--', listed)).toContain('/moved');
    if (!listed.startsWith('-')) {
      const [, hinted = ''] = /-- etcdctl (.*)/.exec((await run('leases', listed)).stderr) ?? [];
      expect(ctl(...hinted.split(' '))).toContain('/moved');
    }
    ctl('lease', 'revoke', '--', listed);
  });
});

it.skipIf(!hasEtcd)(
  'reads only the leases of a prefix, or all if they are fewer than its keys',
  async () => {
    const member = await start('etcd');
    onTestFinished(() => member.dispose());
    const { run, call } = clientsOf(member);
    for (let ID = 1; ID <= 20; ID++) {
      await call('lease/grant', { ID, TTL: 600 });
      await call('kv/put', { key: btoa(`${ID <= 2 ? '/a/' : '/b/'}${ID}`), lease: ID });
    }
    const list = async () => {
      const { stdout } = await run('leases', '--prefix', '/a/', '--json');
      const ids = stdout
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).id);
      const metrics = await (await fetch(`${member.clientUrl}/metrics`)).text();
      const queries = /started_total\{grpc_method="LeaseTimeToLive".* (\d+)/.exec(metrics)?.[1];
      return { ids: ids.sort(), queries: Number(queries) };
    };
    const few = await list();
    expect(few.ids).toEqual(['1', '2']);
    expect(few.queries).toBeLessThan(10);
    await inParallel(upTo(1_000), 100, async (i) => {
      await member.client.put(`/a/permanent-${i}`, 'v');
    });
    const many = await list();
    expect(many.ids).toEqual(['1', '2']);
    expect(many.queries).toBeGreaterThan(20);
  },
);

it(
  'exits with 0 if every lease is listed, although a lock has more waiters than are shown',
  inFull,
  async () => {
    const member = await start('raftdeck');
    onTestFinished(() => member.dispose());
    const { run, call } = clientsOf(member);
    const ids = upTo(52);
    for (const ID of ids) {
      await call('lease/grant', { ID, TTL: 600 });
      await call('kv/put', { key: btoa(`/svc/${ID.toString(16)}`), lease: ID });
    }
    const { code, stdout, stderr } = await run('leases', '--json');
    expect(stdout.trim().split('\n')).toHaveLength(ids.length);
    expect(stderr).not.toContain('missing');
    expect(code).toBe(0);
  },
);

describe.skipIf(!hasEtcd)('a lease that a CORRUPT alarm keeps from being revoked', inFull, () => {
  it.each<Engine>(['etcd', 'raftdeck'])('is listed as overdue on %s', async (engine) => {
    const member = await start(engine);
    onTestFinished(() => member.dispose());
    const { ctl, run, call } = clientsOf(member);
    const memberID = /"MemberID" : (\d+)/.exec(ctl('get', 'x', '-w', 'fields'))?.[1];
    ctl('put', '/plain', 'v');
    await call('lease/grant', { ID: 0xab, TTL: 2 });
    await call('kv/put', { key: btoa('/lock/job/ab'), lease: 0xab });
    await call('maintenance/alarm', { action: 'ACTIVATE', alarm: 'CORRUPT', memberID });
    const left = async () => Number((await call('lease/timetolive', { ID: 0xab })).TTL);
    await expect.poll(left, { timeout: 10_000 }).toBeLessThan(0);

    const { code, stdout } = await run('leases');
    expect(code).toBe(0);
    expect(stdout).toMatch(/00ab +overdue by \d+ s +2 s +1 +\/lock\/job\/ab +holds \/lock\/job/);
    const lease = JSON.parse((await run('leases', '--json')).stdout);
    expect(lease).toMatchObject({
      id: 'ab',
      ttl: 0,
      grantedTtl: 2,
      keys: [{ key: '/lock/job/ab' }],
    });
    expect(lease.overdueSeconds).toBeGreaterThanOrEqual(1);
    const attached = await run('keys', 'lease', 'ab', '/plain');
    expect(attached.stderr).toMatch(/lease 0+ab is overdue/i);

    ctl('alarm', 'disarm');
    await expect
      .poll(async () => (await run('leases')).stderr, { timeout: 10_000 })
      .toBe('No leases.\n');
  });
});
