/** Kills all members immediately after an administrative change. test/sim/kills.test.ts controls the exact moment. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import { passes, until } from '#base/testing/wait.ts';
import { AuthService, AuthUserAddRequest } from '#proto/etcd/auth.ts';
import {
  AlarmRequest_AlarmAction,
  AlarmType,
  ClusterService,
  MaintenanceService,
} from '#proto/etcd/rpc.ts';
import { AnyCaller, type Method } from '../compat/access/caller.ts';
import { type ClusterOptions, TestCluster, type TestMember, url } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { SERVERS } from './support/servers.ts';

async function call<Request, Response>(
  { address }: TestMember,
  method: Method<Request, Response>,
  request: Request,
  token?: string,
): Promise<Response | undefined> {
  const caller = new AnyCaller(address);
  return caller.call(method, request, token).finally(() => caller.close());
}

async function prepare(server: ClusterOptions, count: number): Promise<TestCluster> {
  const flags = ['--strict-reconfig-check=false', '--bcrypt-cost=4'];
  const cluster = await TestCluster.prepare({ ...server, count, flags, fastElections: true });
  onTestFinished(() => cluster.dispose());
  return cluster;
}

async function start(...members: TestMember[]): Promise<void> {
  await Promise.all(
    members.map((member) => member.run().process.waitForLog('ready to serve client')),
  );
  // A client that was connected to the previous process fails until it has reconnected.
  for (const member of members)
    await until(
      'a response',
      passes(() => member.client.get('k').catch(unlessDenied)),
    );
}

function unlessDenied(error: Error): void {
  if (!error.message.includes('user name is empty')) throw error;
}

async function killAndStart(...members: TestMember[]): Promise<void> {
  await Promise.all(members.map((member) => member.kill()));
  await start(...members);
}

async function idOf({ client }: TestMember): Promise<bigint> {
  return (await client.status()).header?.memberId ?? 0n;
}

async function membersOf(member: TestMember) {
  return (await call(member, ClusterService.memberList, { linearizable: true }))?.members ?? [];
}

for (const { name, server, isMissing } of SERVERS) {
  describe.skipIf(isMissing)(`a kill of ${name} keeps`, inFull, () => {
    test.each([1, 3])('new peer URLs of %i members', async (count) => {
      const cluster = await prepare(server, count);
      await start(...cluster.members);
      const urls = (await freePorts(count)).map(url);
      const ids = await Promise.all(cluster.members.map(idOf));
      for (const [i, moved] of urls.entries()) {
        cluster.at(i).setFlag('listen-peer-urls', moved);
        cluster.at(i).setFlag('initial-advertise-peer-urls', moved);
        cluster.at(i).setFlag('initial-cluster', urls.map((one, k) => `m${k}=${one}`).join());
        const request = { ID: ids[i] as bigint, peerURLs: [moved] };
        await call(cluster.at(0), ClusterService.memberUpdate, request);
      }
      await killAndStart(...cluster.members);
      const members = await membersOf(cluster.at(0));
      expect(members.flatMap(({ peerURLs }) => peerURLs).sort()).toEqual(urls.sort());
    });

    test('the addition, promotion and removal of a member', async () => {
      const cluster = await prepare(server, 2);
      const [first, second] = [cluster.at(0), cluster.at(1)];
      first.setFlag('initial-cluster', `m0=${first.peerUrl}`);
      second.setFlag('initial-cluster-state', 'existing');
      await start(first);
      const request = { peerURLs: [second.peerUrl], isLearner: true };
      const ID = (await call(first, ClusterService.memberAdd, request))?.member?.ID ?? 0n;
      await killAndStart(first);
      await second.run().process.waitForLog('ready to serve client');
      await until(
        'the promotion',
        passes(() => call(first, ClusterService.memberPromote, { ID })),
      );
      await killAndStart(first, second);
      expect(await membersOf(first)).toMatchObject([{ isLearner: false }, { isLearner: false }]);
      await call(first, ClusterService.memberRemove, { ID });
      await cluster.kill();
      await start(first);
      expect(await membersOf(first)).toMatchObject([{ name: 'm0' }]);
    });

    test('a compaction, a defragmentation, an alarm and authentication', async () => {
      const member = (await prepare(server, 1)).at(0);
      const { client } = member;
      await start(member);
      for (const value of ['old', 'new']) await client.put('k', value);
      await client.compact(3, false);
      await killAndStart(member);
      await expect(client.at('k', 2)).rejects.toThrow('compacted');

      await client.defragment();
      await killAndStart(member);
      expect(await client.local('')).toEqual(new Map([['k', 'new']]));

      const alarm = { memberID: await idOf(member), alarm: AlarmType.NOSPACE };
      const action = AlarmRequest_AlarmAction.ACTIVATE;
      await call(member, MaintenanceService.alarm, { ...alarm, action });
      await killAndStart(member);
      expect(await client.alarms()).toEqual([alarm]);
      await client.disarm();
      await killAndStart(member);
      expect(await client.alarms()).toEqual([]);

      const root = { name: 'root', password: 'secret' };
      await call(member, AuthService.userAdd, AuthUserAddRequest.fromPartial(root));
      await call(member, AuthService.userGrantRole, { user: 'root', role: 'root' });
      await call(member, AuthService.authEnable, {});
      await killAndStart(member);
      await expect(client.get('k')).rejects.toThrow('user name is empty');
      const login = await call(member, AuthService.authenticate, root);
      await call(member, AuthService.authDisable, {}, login?.token);
      await killAndStart(member);
      expect((await client.get('k')).count).toBe(1);
    });
  });
}

test('stop-is-kill.mjs leaves a node no time to shut down', inFull, async () => {
  const preload = new URL('../support/stop-is-kill.mjs', import.meta.url);
  const member = (await prepare({ env: { NODE_OPTIONS: `--import=${preload}` } }, 1)).at(0);
  await start(member);
  expect(await member.kill('SIGTERM')).toMatchObject({ code: null, signal: 'SIGTERM' });
});
