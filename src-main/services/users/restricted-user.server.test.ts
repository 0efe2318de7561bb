/** Tests what a window causes and gets on behalf of a restricted user. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { tempDir } from '#supervisor/testing/fixtures.ts';
import type { Store } from '#test/costs/store.ts';
import { setTeamRole, startSharedStore } from '#test/costs/team.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { MAX_RANGES } from '../watch/readable-watch.ts';
import { setRole } from './role-changes.ts';
import { permission } from './testing/auth-rig.ts';

const NEWEST = builtEtcd('3.7.4');

/** Starts a shared store for the enclosing suite. */
function useSharedStore(command: string | undefined) {
  const shared = { store: undefined as unknown as Store };
  beforeAll(async () => {
    shared.store = await startSharedStore({ engine: 'etcd', command: [command as string] });
  });
  afterAll(() => shared.store?.dispose());
  return shared;
}

function setRanges({ etcd }: Store, ...ranges: string[]) {
  return setRole(etcd, { name: 'team', permissions: ranges.map((one) => permission('both', one)) });
}

async function logIn({ url }: Store) {
  const app = await openApp(await tempDir());
  onTestFinished(() => app.close());
  const client = new TestClient(app);
  const profile = { name: 'team', endpoints: [url], timeoutSeconds: 60 };
  const { id: clusterId } = await client.call('clusters.addRemote', profile);
  await client.call('users.logIn', { clusterId, name: 'team', password: 'word' });
  return { client, clusterId };
}

const WITH_PREFIXES = {
  title: 'with a few prefixes',
  ranges: ['/app/*', '/scratch/*'],
  allowed: 0,
};
/** A slow response makes the client probe its connection, for which this user has no key. */
const WITHOUT_KEYS = { title: 'who can read nothing', ranges: [], allowed: 3 };

describe.for([
  { version: '3.7.4', poll: '"Status"', users: [WITH_PREFIXES, WITHOUT_KEYS] },
  // This version reports its status only to root. It could then be 3.4, on which only a read of a key confirms the quorum.
  { version: '3.6.11', poll: '"MemberList"', users: [WITH_PREFIXES, WITHOUT_KEYS] },
])('an idle window on etcd $version', inFull, ({ version, poll, users }) => {
  const command = builtEtcd(version);

  describe.skipIf(command === undefined)('with a password', () => {
    const shared = useSharedStore(command);

    /** Returns etcd's own count of the calls with this label. */
    async function handled(label: string): Promise<number> {
      const lines = (await (await fetch(`${shared.store.url}/metrics`)).text()).split('\n');
      return lines
        .filter((line) => line.startsWith('grpc_server_handled_total') && line.includes(label))
        .reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
    }

    it.each(users)('repeats no denied poll of a user $title', async ({ ranges, allowed }) => {
      await setRanges(shared.store, ...ranges);
      const { client, clusterId } = await logIn(shared.store);
      const overviews = client.open('cluster.overview', { clusterId }).items;
      client.open('storage.follow', { clusterId });
      const pollsPass = async (count: number) => {
        const before = await handled(poll);
        await until('the polls', async () => (await handled(poll)) >= before + count, 200_000);
      };
      await client.call('users.current', { clusterId });
      await client.call('diagnosis.run', { clusterId, depth: 'full' });
      await pollsPass(10);
      const denied = await handled('"PermissionDenied"');
      await pollsPass(15);
      await client.call('users.current', { clusterId, isPoll: true });
      expect((await handled('"PermissionDenied"')) - denied).toBeLessThanOrEqual(allowed);
      expect(overviews.at(-1)?.cluster).toMatchObject({ health: 'healthy' });
      expect(overviews.at(-1)?.cluster.needsLogin).toBeUndefined();
    });
  });
});

describe.skipIf(NEWEST === undefined)('a user with a password', inFull, () => {
  const shared = useSharedStore(NEWEST);
  const put = (key: string) => shared.store.etcd.put({ key: Buffer.from(key) });

  it('watches all readable keys in order, and follows the role', async () => {
    await setRanges(shared.store, '/app/*', '/scratch/*');
    const { client, clusterId } = await logIn(shared.store);
    const all = { clusterId, key: bytes(''), rangeEnd: Uint8Array.of(0), acceptsReadable: true };
    const { items, ends } = client.open('watch.open', all);
    const watched = () => items.findLast((item) => item.kind === 'opened')?.ranges?.length;
    const keys = () =>
      items.flatMap((item) => (item.kind === 'events' ? item.events.map((e) => text(e.key)) : []));
    await until('the watch', () => watched() === 2);
    for (const key of ['/scratch/1', '/many/2', '/app/3', '/scratch/4']) await put(key);
    await expect.poll(keys).toEqual(['/scratch/1', '/app/3', '/scratch/4']);

    await setRanges(shared.store, '/app/*', '/scratch/*', '/one');
    await client.call('users.current', { clusterId });
    await until('the new range', () => watched() === 3);
    await put('/one');
    await expect.poll(keys).toEqual(['/scratch/1', '/app/3', '/scratch/4', '/one']);

    await setRanges(shared.store, ...Array.from({ length: MAX_RANGES + 1 }, (_, i) => `/r/${i}/*`));
    await client.call('users.current', { clusterId });
    await until('the end', () => ends.length > 0);
    expect(items.at(-1)).toMatchObject({ error: expect.stringContaining('separate ranges') });
  });

  it('gets a preview as soon as the role has been widened', async () => {
    await setTeamRole(shared.store);
    const { client, clusterId } = await logIn(shared.store);
    const preview = async () => {
      const scope = { kind: 'prefix', prefix: bytes('/registry/') } as const;
      const { items, ends } = client.open('keys.bulkCheck', {
        clusterId,
        scope,
        action: { kind: 'delete' },
      });
      await until('the preview', () => ends.length > 0);
      return (ends[0] ?? items.at(-1)?.denial?.error)?.message;
    };
    expect(await preview()).toContain('team may not change 1 key: /registry/pods/shop/web');
    await setTeamRole(shared.store, ['/registry/']);
    expect(await preview()).toBeUndefined();
  });
});

it.skipIf(!hasEtcd || !hasOpenssl)(
  'requires a login for an unknown certificate name, and treats a known one like a login',
  inFull,
  async () => {
    const etcd = await SecureEtcd.start();
    const app = await openApp(join(etcd.dir, 'app'));
    onTestFinished(() => app.close().then(() => etcd.dispose()));
    await etcd.restart({ demandsCertificate: true });
    for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable']) {
      etcd.ctl(...line.split(' '));
    }
    const asRoot = (line: string) => etcd.ctl('--user', 'root:secret', ...line.split(' '));
    const client = new TestClient(app);
    const file = (path: string) => ({ kind: 'file', path }) as const;
    const { cert, key } = etcd.client;
    const tls = {
      ca: file(etcd.authority.ca),
      cert: file(cert),
      key: file(key),
      skipVerify: false,
    };
    const profile = { name: 'tls', endpoints: [etcd.url], tls, timeoutSeconds: 60 };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);

    await client.overviewWhere(clusterId, ({ cluster }) => cluster.needsLogin === true, 'a login');
    await expect(client.call('users.table', { clusterId })).rejects.toMatchObject({
      code: 'Unauthenticated',
    });

    asRoot('role add reader');
    asRoot('role grant-permission reader read /a/ --prefix');
    asRoot('user add client --no-password');
    asRoot('user grant-role client reader');
    await client.call('users.current', { clusterId });
    await client.overviewWhere(clusterId, ({ cluster }) => !cluster.needsLogin, 'no login');
    expect(await client.call('users.table', { clusterId })).toMatchObject({
      me: 'client',
      isPartial: true,
      roles: [{ name: 'reader' }],
    });
  },
);
