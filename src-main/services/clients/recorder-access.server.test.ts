// @module-tag full
/** Checks who can record requests, and that a recording contains no credentials. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { removeDir, startMember, tempDir } from '#test/support/cluster.ts';
import { has } from '#test/support/programs/find.ts';
import type { App } from '../app/app.ts';
import { openApp, TestClient } from '../testing/client.ts';
import { responsesJsonLines } from './json-lines.ts';
import { etcdctl, post, reasons, record } from './testing/recording.ts';

const dataDir = tempDir();
let app: App;
let client: TestClient;

beforeAll(async () => {
  app = await openApp(dataDir);
  client = new TestClient(app);
});
afterAll(async () => {
  await app.close('stop');
  removeDir(dataDir);
});

describe.skipIf(!has('etcdctl'))('the request recorder with authentication', () => {
  it('needs root, names missing permissions, and keeps no password or token', async () => {
    const member = await startMember('raftdeck', ['--bcrypt-cost=4', '--log-level=debug']);
    const url = member.clientUrl;
    const raw = new EtcdConnection([url]);
    try {
      // The recording starts before the users exist, so that it sees their passwords being set.
      await raw.recordedRequests(url, { reader: 'test', holdMs: 600_000, from: 0 });
      for (const line of [
        'user add root:root-hunter2',
        'user add app:first-hunter2',
        'role add app',
        'role grant-permission app read /app/ --prefix',
        'user grant-role app app',
        'auth enable',
      ]) {
        await etcdctl(url, ...line.split(' '));
      }
      const login = (name: string, password: string) =>
        post(`${url}/v3/auth/authenticate`, { name, password });
      const { token } = JSON.parse(await login('root', 'root-hunter2'));
      await post(
        `${url}/v3/auth/user/changepw`,
        { name: 'app', password: 'app-hunter2' },
        { authorization: token },
      );
      await login('app', 'wrong-hunter2');
      await fetch(`${url}/v3/auth/authenticate`, { method: 'POST', body: '{"password": hunter2}' });

      const connect = async (user?: string) => {
        const credentials = user && { user: { name: user, password: `${user}-hunter2` } };
        const profile = { name: user ?? 'nobody', endpoints: [url], ...credentials };
        return (await client.call('clusters.addRemote', profile)).id;
      };
      for (const user of ['app', undefined]) {
        const { nodes } = await record(client, await connect(user));
        expect(nodes[0]?.problem?.message).toContain('root role');
      }
      const { where } = await record(client, await connect('root'));
      for (const line of ['put /app/a 1', 'get /b --prefix', 'watch /c', 'user list']) {
        await etcdctl(url, '--user=app:app-hunter2', ...line.split(' '));
      }
      const denials = ['Put', 'Range', 'Watch', 'UserList'].map((name) =>
        where(({ method, user, isFailure }) => method === name && user === 'app' && isFailure),
      );
      expect((await Promise.all(denials)).flatMap(reasons)).toEqual([
        'The user lacks write permission on /app/a.',
        'The user lacks read permission on /b*.',
        'The user lacks read permission on /c.',
        'The user lacks the root role.',
      ]);

      const access = new Access({ user: { name: 'root', password: 'root-hunter2' } });
      const root = new EtcdConnection([url], { access });
      const all = await root
        .recordedRequests(url, { reader: 'test', holdMs: 0, from: 0 })
        .finally(() => root.dispose());
      const lines = responsesJsonLines([['m0', all]]).join('');
      for (const method of ['UserAdd', 'UserChangePassword', 'Authenticate'])
        expect(lines).toContain(method);
      const everything =
        Buffer.concat(all.chunks.map(({ records }) => records)) + lines + member.log;
      expect(everything).not.toContain('hunter2');
      expect(everything).not.toContain(token);
      const logged = member.log.split('\n').find((line) => line.includes('/etcdserverpb.KV/Put'));
      expect(JSON.parse(logged ?? '')).toMatchObject({
        msg: 'request stats',
        remote: expect.stringMatching(/^127\.0\.0\.1:/),
        user: 'app',
        'request content': 'key:"/app/a" value_size:1',
        error: 'etcdserver: permission denied',
      });
    } finally {
      raw.dispose();
      await member.dispose();
    }
  });
});

it.runIf(hasEtcd)('reports that etcd cannot record', async () => {
  const etcd = await startMember('etcd');
  try {
    const { id } = await client.call('clusters.addRemote', {
      name: 'etcd',
      endpoints: [etcd.clientUrl],
    });
    expect((await record(client, id)).nodes[0]?.problem?.message).toContain('not a Raftdeck node');
  } finally {
    await etcd.dispose();
  }
});
