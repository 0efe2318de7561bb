// @module-tag full
/** Tests the app against a real remote etcd with TLS and passwords. */
import { once } from 'node:events';
import { copyFile, mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import type { AccessInput, EndpointTest } from '#contract/clusters/profiles.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Authority, hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { startMember } from '#test/support/cluster.ts';
import type { App } from '../../app/app.ts';
import { bytes, hasLeader, openApp, TestClient, text } from '../../testing/client.ts';

let dir: string;
let app: App;
let client: TestClient;
let etcd: SecureEtcd;

const file = (path: string) => ({ kind: 'file', path }) as const;

const lacksKey =
  (missingKey: 'locked' | 'lost') =>
  ({ cluster }: ClusterOverview) =>
    cluster.health === 'unreachable' && cluster.missingKey === missingKey;

async function reopen(): Promise<void> {
  await app.close();
  app = await openApp(join(dir, 'data'));
  client = new TestClient(app);
}

async function tested(input: AccessInput & { clusterId?: string }): Promise<EndpointTest> {
  const [test] = await client.call('clusters.testEndpoints', input);
  return test as EndpointTest;
}

describe.skipIf(!hasEtcd || !hasOpenssl)('a remote connection with TLS', () => {
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-app-'));
    etcd = await SecureEtcd.start();
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
  });
  afterEach(async () => {
    await app?.close();
    await etcd?.dispose();
    await rm(dir, { recursive: true, force: true });
  });

  const trusted = () => ({ ca: file(etcd.authority.ca), skipVerify: false });
  const withCertificate = () => ({
    endpoints: [etcd.url],
    tls: { ...trusted(), cert: file(etcd.client.cert), key: file(etcd.client.key) },
  });

  /** Makes etcd require a client certificate and a login, and returns the id of a connection that has the certificate. */
  async function addSecured(user?: { name: string; password: string }): Promise<string> {
    await etcd.restart({ demandsCertificate: true });
    etcd.enableAuth();
    const profile = { name: 'safe', ...withCertificate(), ...(user && { user }) };
    return (await client.call('clusters.addRemote', profile)).id;
  }

  it('distinguishes a trusted certificate from each kind of TLS failure', async () => {
    const endpoints = [etcd.url];
    expect(await tested({ endpoints, tls: trusted() })).toMatchObject({ ok: true, problem: null });
    expect(await tested({ endpoints })).toMatchObject({ problem: 'untrusted', hint: null });
    const other = new Authority(dir, 'other');
    const otherCa = { ca: file(other.ca), skipVerify: false };
    expect(await tested({ endpoints, tls: otherCa })).toMatchObject({
      problem: 'untrusted',
      hint: expect.stringContaining('was not signed'),
    });
    const named = (serverName: string) => ({ ...trusted(), serverName });
    expect(await tested({ endpoints, tls: named('etcd.example') })).toMatchObject({
      problem: 'wrongName',
      error: expect.stringContaining('IP Address:127.0.0.1'),
    });
    expect(await tested({ endpoints, tls: named('localhost') })).toMatchObject({ ok: true });
    expect(await tested({ endpoints, tls: { skipVerify: true } })).toMatchObject({ ok: true });
    expect(await tested({ endpoints: [etcd.address] })).toMatchObject({ problem: 'tlsExpected' });
    const missing = { ca: file(join(dir, 'nothing')), skipVerify: false };
    expect(await tested({ endpoints, tls: missing })).toMatchObject({
      problem: 'access',
      error: expect.stringContaining('CA certificate'),
    });
  });

  it('distinguishes a DNS failure, a closed port, plaintext, a non-etcd server and disabled auth', async () => {
    const plain = await startMember('etcd');
    const greeter: Server = createServer((socket) => {
      socket.on('error', () => {});
      socket.end('220 mail.example ESMTP\r\n');
    });
    greeter.listen(0, '127.0.0.1');
    await once(greeter, 'listening');
    const address = greeter.address() as { port: number };
    try {
      const endpoints = [
        'no-such-host.invalid:2379',
        await closedEndpoint(),
        plain.clientUrl.replace('http:', 'https:'),
        `127.0.0.1:${address.port}`,
      ];
      const tests = await client.call('clusters.testEndpoints', { endpoints });
      expect(tests.map((test) => test.problem)).toEqual([
        'dns',
        'refused',
        'plainExpected',
        'notEtcd',
      ]);
      const off = { endpoints: [plain.clientUrl], user: { name: 'root', password: 'x' } };
      expect(await tested(off)).toMatchObject({ ok: true, problem: 'authOff' });
    } finally {
      greeter.close();
      await plain.dispose();
    }
  });

  it('encrypts pasted keys with a passphrase, and connects after they are unlocked', async () => {
    await etcd.restart({ demandsCertificate: true });
    const endpoints = [etcd.url];
    expect(await tested({ endpoints, tls: trusted() })).toMatchObject({
      problem: 'certificateDemanded',
      error: expect.stringMatching(/^[\w/ ]* alert [\w ]*$/),
    });
    const key = await readFile(etcd.client.key, 'utf8');
    const tls = {
      ...trusted(),
      cert: file(etcd.client.cert),
      key: { kind: 'pem', pem: key } as const,
    };
    const passphrase = 'open sesame';
    await client.call('secrets.keep', { keeping: 'passphrase', passphrase });
    const { id } = await client.call('clusters.addRemote', { name: 'safe', endpoints, tls });
    await client.overviewWhere(id, hasLeader, 'there is a leader');
    await reopen();
    await expect(
      client.call('keys.count', { clusterId: id, key: bytes('a') }),
    ).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringMatching(/locked/),
    });
    await client.overviewWhere(id, lacksKey('locked'), 'the key is reported as locked');
    const lists = client.open('clusters.follow', {});
    await until('the list is there', () => lists.items.length > 0);
    await client.call('secrets.unlock', { passphrase });
    // The renderer then prompts for a login if one is still missing.
    expect(lists.items.at(-1)).toMatchObject([{ id }]);
    expect(lists.items.at(-1)?.[0]).not.toHaveProperty('missingKey');
    lists.close();
    await client.overviewWhere(id, hasLeader, 'there is a leader again');
    const view = await client.call('profiles.get', { clusterId: id });
    expect(view).toMatchObject({
      name: 'safe',
      endpoints,
      tls: { key: { kind: 'kept' }, cert: file(etcd.client.cert) },
      user: null,
    });
    expect(JSON.stringify(view)).not.toContain('PRIVATE KEY');
    expect(await readFile(join(dir, 'data', 'remotes.json'), 'utf8')).not.toContain('PRIVATE KEY');
    expect(await readFile(view.secretsFile, 'utf8')).not.toContain('PRIVATE KEY');
    expect((await stat(view.secretsFile)).mode & 0o777).toBe(0o600);
    const kept = { ...tls, key: { kind: 'kept' } as const };
    expect(await tested({ endpoints, tls: kept, clusterId: id })).toMatchObject({ ok: true });
    await expect(
      client.call('clusters.testEndpoints', { endpoints, tls: kept }),
    ).rejects.toMatchObject({ code: 'InvalidArgument' });
  });

  it('asks for the key to be pasted again if the secrets file is missing', async () => {
    await etcd.restart({ demandsCertificate: true });
    const key = { kind: 'pem', pem: await readFile(etcd.client.key, 'utf8') } as const;
    const tls = { ...trusted(), cert: file(etcd.client.cert), key };
    const profile = { name: 'safe', endpoints: [etcd.url], tls };
    await client.call('secrets.keep', { keeping: 'passphrase', passphrase: 'open sesame' });
    const { id: clusterId } = await client.call('clusters.addRemote', profile);
    const { secretsFile } = await client.call('profiles.get', { clusterId });
    await app.close();
    await rm(secretsFile);
    app = await openApp(join(dir, 'data'));
    client = new TestClient(app);
    const lost = { code: 'FailedPrecondition', message: expect.stringContaining('paste it again') };
    await expect(client.call('keys.count', { clusterId, key: bytes('a') })).rejects.toMatchObject(
      lost,
    );
    await client.overviewWhere(clusterId, lacksKey('lost'), 'the key is reported as lost');
    await client.call('profiles.edit', { clusterId, ...profile });
    await client.overviewWhere(clusterId, hasLeader, 'there is a leader again');
  });

  it('logs in, resumes a watch after a server restart, and reports denied permission', async () => {
    const clusterId = await addSecured();
    const put = (key: string, value: string) =>
      client.call('keys.put', { clusterId, key: bytes(key), value: bytes(value) });
    const profile = withCertificate();
    const as = (name: string, password: string) => ({ ...profile, user: { name, password } });
    expect(await tested(profile)).toMatchObject({ ok: true, problem: 'certificateUser' });
    expect(await tested(as('root', 'wrong'))).toMatchObject({ problem: 'authFailed' });
    expect(await tested(as('somebody', 'word'))).toMatchObject({ ok: true, problem: null });
    await client.call('profiles.edit', { clusterId, name: 'renamed', ...as('somebody', 'word') });
    await put('/app/a', '1');
    await expect(put('/other', '1')).rejects.toMatchObject({ code: 'PermissionDenied' });
    const watch = client.open('watch.open', {
      clusterId,
      key: bytes('/app/'),
      rangeEnd: bytes('/app0'),
    });
    const seen = (value: string) =>
      until(`${value} is seen`, () =>
        watch.items.some(
          (item) =>
            item.kind === 'events' && item.events.some((event) => text(event.value) === value),
        ),
      );
    await until('the watch is open', () => watch.items.some(({ kind }) => kind === 'opened'));
    await put('/app/a', 'before');
    await seen('before');
    await etcd.restart();
    await until('it writes again with a new token', () =>
      put('/app/a', 'after').then(Boolean, () => undefined),
    );
    await seen('after');
    expect(watch.ends).toEqual([]);
    watch.close();
  });

  it('reports a wrong password, and recovers after an edit or a new login', async () => {
    const clusterId = await addSecured({ name: 'somebody', password: 'word' });
    const profile = { clusterId, name: 'safe', ...withCertificate() };
    await client.call('profiles.edit', { ...profile, user: { name: 'root', password: 'no' } });
    await client.overviewWhere(
      clusterId,
      ({ nodes, cluster: { refusedUser, lacksPassword } }) =>
        refusedUser === 'root' &&
        !lacksPassword &&
        /rejected this user name/.test(nodes[0]?.error ?? ''),
      'the refusal is shown',
    );
    await client.call('profiles.edit', { ...profile, user: { name: 'root', password: 'secret' } });
    await client.overviewWhere(clusterId, hasLeader, 'it is let in');
    // Omitting the password keeps the stored one.
    await client.call('profiles.edit', { ...profile, user: { name: 'root' } });
    await client.call('keys.put', { clusterId, key: bytes('/other'), value: bytes('1') });
    expect(etcd.ctl('--user', 'root:secret', 'get', '/other').trim()).toBe('/other\n1');
    // The password is only in memory, so the app prompts for it after a restart.
    await reopen();
    await client.overviewWhere(
      clusterId,
      ({ cluster }) => cluster.refusedUser === 'root' && cluster.lacksPassword === true,
      'it is asked for',
    );
    await expect(client.call('keys.count', { clusterId, key: bytes('a') })).rejects.toMatchObject({
      code: 'Unauthenticated',
      message: 'a password is required to log in as root',
    });
    await client.call('users.logIn', { clusterId, name: 'root', password: 'secret' });
    await client.overviewWhere(clusterId, hasLeader, 'it is let in again');
  });

  it('gives a duplicate its own copy of a pasted key, but not the password', async () => {
    const user = { name: 'root', password: 'secret' };
    const copyOf = await addSecured(user);
    const { endpoints, tls } = withCertificate();
    const key = { kind: 'pem', pem: await readFile(etcd.client.key, 'utf8') } as const;
    const original = { name: 'safe', endpoints, tls: { ...tls, key }, user };
    await client.call('profiles.edit', { clusterId: copyOf, ...original });
    const kept = { ...tls, key: { kind: 'kept' } } as const;
    const duplicate = async (name: string) => {
      const input = { name, endpoints, tls: kept, user: { name: 'root' }, copyOf };
      return (await client.call('clusters.addRemote', input)).id;
    };
    const count = (clusterId: string) =>
      client.call('keys.count', { clusterId, key: bytes('/app/a') });
    const [clusterId, removed] = [await duplicate('copy'), await duplicate('removed')];
    await expect(count(clusterId)).rejects.toMatchObject({ code: 'Unauthenticated' });
    await client.call('users.logIn', { clusterId, name: 'somebody', password: 'word' });
    await client.call('clusters.remove', { clusterId: removed, deleteData: false });
    const test = { endpoints, tls: kept, user: { name: 'root' }, clusterId: copyOf };
    expect(await tested(test)).toMatchObject({ ok: true, problem: null });

    await client.call('clusters.remove', { clusterId: copyOf, deleteData: false });
    expect(await tested({ ...test, user: { name: 'somebody' }, clusterId })).toMatchObject({
      ok: true,
      problem: null,
    });
  });

  it('names the connections whose protections apply to another', async () => {
    const add = async (name: string) => {
      const { id } = await client.call('clusters.addRemote', { name, ...withCertificate() });
      await client.overviewWhere(id, hasLeader, 'there is a leader');
      return id;
    };
    const [first, clusterId] = [await add('first'), await add('second')];
    const protectors = async () =>
      (await client.call('clusters.list', {})).map((one) => one.protectedBy);
    await client.call('clusters.guard', { clusterId: first });
    expect(await protectors()).toEqual([undefined, [first]]);
    await client.call('clusters.setDistinct', { clusterId, isDistinct: true });
    expect(await protectors()).toEqual([undefined, undefined]);
  });

  it('deletes the stored password when the connection is removed', async () => {
    const clusterId = await addSecured({ name: 'root', password: 'secret' });
    // Choosing a passphrase writes the password, which was only in memory, to disk.
    await client.call('secrets.keep', { keeping: 'passphrase', passphrase: 'open sesame' });
    const { secretsFile, hasPassword } = await client.call('profiles.get', { clusterId });
    const stored = async () => JSON.parse(await readFile(secretsFile, 'utf8')).clusters;
    expect(hasPassword).toBe(true);
    expect(await stored()).toMatchObject([{ id: clusterId, locked: expect.any(String) }]);
    await client.call('clusters.remove', { clusterId, deleteData: false });
    expect(await stored()).toEqual([]);
    for (const name of await readdir(join(dir, 'data'))) {
      if (!name.endsWith('.json')) continue;
      expect(await readFile(join(dir, 'data', name), 'utf8'), name).not.toContain('secret"');
    }
  });

  it('reloads a renewed CA certificate automatically', async () => {
    await etcd.restart({ demandsCertificate: true });
    etcd.enableAuth();
    const trust = join(dir, 'trust.crt');
    await copyFile(etcd.authority.ca, trust);
    const { id } = await client.call('clusters.addRemote', {
      name: 'renewed',
      endpoints: [etcd.url],
      tls: { ca: file(trust), skipVerify: false },
      user: { name: 'root', password: 'secret' },
    });
    const next = new Authority(dir, 'next');
    const server = await next.sign('server', 'IP:127.0.0.1');
    await etcd.restart({ server, demandsCertificate: false });
    const isRefused = (error: string | null) => /TLS connection to .* failed/.test(error ?? '');
    await client.overviewWhere(id, (o) => isRefused(o.nodes[0]?.error ?? null), 'it is refused');
    await copyFile(next.ca, trust);
    await client.overviewWhere(id, hasLeader, 'the new authority is trusted');
  });

  it('reports a required login and an expired certificate', async () => {
    etcd.enableAuth();
    const renewed = await etcd.authority.sign('renewed', 'IP:127.0.0.1');
    await etcd.restart({ server: renewed, demandsCertificate: false });
    expect(await tested({ endpoints: [etcd.url], tls: trusted() })).toMatchObject({
      ok: false,
      problem: 'authRequired',
    });
    const server = await etcd.authority.sign('old', 'IP:127.0.0.1', -1);
    await etcd.restart({ server, demandsCertificate: false });
    expect(await tested({ endpoints: [etcd.url], tls: trusted() })).toMatchObject({
      problem: 'expired',
      error: expect.stringContaining('GMT'),
    });
  });
});
