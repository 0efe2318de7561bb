/** Every way to pass credentials, on every kind of cluster. etcdctl is the reference for what they permit. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { CallInput } from '#contract/calls.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { waitForLeader } from '../clusters/cluster-state.ts';
import { type RunningApp, runningApp } from '../testing/running-app.ts';
import { etcdctlSucceeds, raftdeck, type Variables } from '../testing/shell.ts';
import { withCluster } from './cluster.ts';

type Method = (name: string, password: string) => [string[], Variables];
const METHODS: Record<string, Method> = {
  '--user name:password': (name, password) => [['--user', `${name}:${password}`], {}],
  '--user and --password': (name, password) => [['--user', name, '--password', password], {}],
  '--user and ETCDCTL_PASSWORD': (name, password) => [
    ['--user', name],
    { ETCDCTL_PASSWORD: password },
  ],
  ETCDCTL_USER: (name, password) => [[], { ETCDCTL_USER: `${name}:${password}` }],
  'both variables': (name, password) => [[], { ETCDCTL_USER: name, ETCDCTL_PASSWORD: password }],
};
/** A user, a password, a key, and whether the user may write that key. */
const LOGINS = [
  ['root', 'secret', '/secret/x', true],
  ['root', 'wrong', '/secret/x', false],
  ['nobody', 'wrong', '/secret/x', false],
  ['colon', 'a:b', '/app/x', true],
  ['colon', 'a:b', '/secret/x', false],
] as const;
const ROOT = ['--user', 'root:secret'];
const LIMITED = ['--user', 'somebody:word'];

describe.runIf(hasEtcd && hasOpenssl)('given credentials', () => {
  let dir: string;
  let app: RunningApp;
  let remote: TestMember;
  let tls: SecureEtcd;
  let saved: ClusterSummary;
  const run = (args: string[], env?: Variables) => raftdeck(join(dir, 'data'), args, env);
  const put = (key: string, args: string[], env?: Variables) =>
    run(['keys', 'put', key, 'v', ...args], env);

  beforeAll(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-credentials-'));
    app = await runningApp(join(dir, 'data'));
    [remote, tls] = await Promise.all([
      startMember('etcd', ['--bcrypt-cost', '4']),
      SecureEtcd.start(),
    ]);
    const ctl = (...args: string[]) => etcdctl('--endpoints', remote.address, ...args);
    enableAuth(ctl);
    ctl(...ROOT, 'user', 'add', 'colon', '--new-user-password', 'a:b');
    ctl(...ROOT, 'user', 'grant-role', 'colon', 'app');
    ctl(...ROOT, 'snapshot', 'save', join(dir, 'users.db'));
    const user = { name: 'root', password: 'secret' };
    saved = await app.client.call('clusters.addRemote', {
      name: 'saved',
      endpoints: [remote.address],
      user,
    });
  });
  afterAll(async () => {
    await app.close('stop');
    await Promise.all([remote.dispose(), tls.dispose()]);
    await rm(dir, { recursive: true, force: true });
  });

  async function local(name: string, more: { restoreFrom?: string } = {}): Promise<ClusterSummary> {
    const { id } = await app.client.call('clusters.createLocal', { name, nodes: 1, ...more });
    return (await waitForLeader(app.client, id, id)).cluster;
  }

  async function withoutApp(work: () => Promise<void>): Promise<void> {
    await app.close('leave');
    try {
      await work();
    } finally {
      app = await runningApp(join(dir, 'data'));
    }
  }

  /** Compares every login with etcdctl, which reaches the same cluster with `reference`. */
  async function compare(
    target: string[],
    reference: string[],
    method = METHODS.ETCDCTL_USER as Method,
  ) {
    for (const [name, password, key, isAllowed] of LOGINS) {
      const [flags, env] = method(name, password);
      const [ours, theirs] = await Promise.all([
        put(key, [...target, ...flags], env),
        etcdctlSucceeds(['put', key, 'v', ...reference, ...flags], env),
      ]);
      const what = `${name}:${password} writes ${key} with ${target}: ${ours.stderr}`;
      expect([ours.code, theirs], what).toEqual([isAllowed ? 0 : 1, isAllowed]);
    }
  }

  it.each(Object.entries(METHODS))(
    'in %s override the login of a saved cluster',
    async (_, method) => {
      await compare(['--cluster', 'saved'], ['--endpoints', remote.address], method);
      expect(await put('/secret/x', ['--cluster', 'saved'])).toMatchObject({ code: 0 });
    },
  );

  it('in the variables reach only the cluster that ETCDCTL_ENDPOINTS names', async () => {
    // Staging has the same password, so a command that sent it there would succeed.
    const staging = await startMember('etcd', ['--bcrypt-cost', '4']);
    onTestFinished(() => staging.dispose());
    const ctl = (...args: string[]) => etcdctl('--endpoints', staging.address, ...args);
    enableAuth(ctl);
    const { id } = await app.client.call('clusters.addRemote', {
      name: 'staging',
      endpoints: [staging.address],
    });
    onTestFinished(
      async () =>
        void (await app.client.call('clusters.remove', { clusterId: id, deleteData: true })),
    );
    const login = { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'secret' };
    const production = { ...login, ETCDCTL_ENDPOINTS: remote.address };
    for (const line of [
      'keys put /leak v --cluster staging',
      `keys put /leak v --endpoints ${staging.address}`,
      `keys list --endpoints ${staging.address}`,
      'keys put /leak v --cluster staging --user root',
      'connections edit staging --user root',
      `connections add copy --endpoints ${staging.address} --user root`,
    ]) {
      expect((await run(line.split(' '), production)).code, line).not.toBe(0);
    }
    expect(ctl(...ROOT, 'get', '/leak')).toBe('');

    const named = {
      ...login,
      ETCDCTL_ENDPOINTS: staging.address.replace('127.0.0.1', 'localhost'),
    };
    expect(await put('/named', ['--cluster', 'staging'], named)).toMatchObject({ code: 0 });
    const limited = { ETCDCTL_USER: 'somebody:word', ETCDCTL_ENDPOINTS: remote.address };
    const copy = [
      'keys',
      'copy',
      '/named',
      '--cluster',
      'staging',
      ...ROOT,
      '--to-cluster',
      'saved',
    ];
    expect(await run(copy, limited)).toMatchObject({ code: 1, stdout: '' });
    expect(await run([...copy, '--to', '/app/named'], limited)).toMatchObject({ code: 0 });
    // Without the variables, this command would run as the saved root.
    const refused = await put('/gained', ['--cluster', 'saved'], named);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('not for this one') });
    expect(await put('/app/own', ['--cluster', 'saved', ...LIMITED], named)).toMatchObject({
      code: 0,
    });
  });

  it('are tried again by each command after the open app was rejected', async () => {
    const ctl = (...args: string[]) => etcdctl('--endpoints', remote.address, ...args);
    const addUser = () => {
      ctl(...ROOT, 'user', 'add', 'rotated:first');
      ctl(...ROOT, 'user', 'grant-role', 'rotated', 'app');
    };
    addUser();
    const login = { clusterId: saved.id, name: 'rotated', password: 'first' };
    await app.client.call('users.logIn', login);
    try {
      ctl(...ROOT, 'user', 'delete', 'rotated');
      for (let i = 0; i < 3; i++)
        expect((await put('/app/x', ['--cluster', 'saved'])).code).toBe(1);
      addUser();
      expect(await put('/app/x', ['--cluster', 'saved'])).toMatchObject({ code: 0 });
    } finally {
      await app.client.call('users.logIn', { ...login, name: 'root', password: 'secret' });
    }
  });

  it(
    'apply by address and without the app, and leave the saved login unchanged',
    inFull,
    async () => {
      const address = ['--endpoints', remote.address];
      await withoutApp(() => compare(address, address));
      // The app stores no passwords here, so it has forgotten its own.
      expect(await put('/secret/x', [...address, ...ROOT])).toMatchObject({ code: 0 });
      const operations = await run(['keys', 'operations', ...address, ...ROOT]);
      expect(operations.stderr).toContain('hint: log in to this cluster in the app');
      const profile = await app.client.call('profiles.get', { clusterId: saved.id });
      expect(profile).toMatchObject({ user: 'root', hasPassword: false });
      await app.client.call('users.logIn', {
        clusterId: saved.id,
        name: 'root',
        password: 'secret',
      });
      expect(await put('/secret/x', address)).toMatchObject({ code: 0 });
    },
  );

  it('apply to an unsaved cluster', inFull, async () => {
    for (const [name, password, key, isAllowed] of LOGINS) {
      const args = [
        'keys',
        'put',
        key,
        'v',
        '--endpoints',
        remote.address,
        '--user',
        `${name}:${password}`,
      ];
      expect((await raftdeck(join(dir, 'empty'), args)).code).toBe(isAllowed ? 0 : 1);
    }
  });

  it(
    'apply to a local cluster that was restored with users, and then secured',
    inFull,
    async () => {
      const { id, endpoints } = await local('restored', { restoreFrom: join(dir, 'users.db') });
      const address = ['--endpoints', endpoints.join()];
      await compare(address, address);
      await withoutApp(() => compare(['--cluster', id], address));
      expect(await put('/secret/x', address)).toMatchObject({ code: 1 });
      const snapshot = (user: string[]) =>
        run(['clusters', 'snapshot', id, join(dir, 'copy.db'), ...user]);
      expect((await snapshot(LIMITED)).stderr).toContain('permission denied');
      expect(await snapshot(ROOT)).toMatchObject({ code: 0 });

      await app.client.call('users.logIn', { clusterId: id, name: 'root', password: 'secret' });
      const secured = await app.client.call('clusters.secure', { clusterId: id });
      const { ca = '', program = '', client = '' } = secured.certificates ?? {};
      const files = (pem: string) => [
        '--endpoints',
        secured.endpoints.join(),
        '--cacert',
        ca,
        '--cert',
        pem,
        '--key',
        pem,
      ];
      await compare(['--cluster', id], files(program));
      await withoutApp(() => compare(files(client), files(client)));
      await app.client.call('users.switchToRoot', { clusterId: id });
      expect(await put('/secret/x', files(client))).toMatchObject({ code: 0 });
      expect(await put('/secret/x', files(program))).toMatchObject({ code: 1 });
      const codes = { 'root:wrong': 2, 'somebody:word': 2, 'root:secret': 0 };
      for (const [ETCDCTL_USER, code] of Object.entries(codes)) {
        const unsecure = await run(['clusters', 'unsecure', id, '--yes'], { ETCDCTL_USER });
        expect(unsecure, ETCDCTL_USER).toMatchObject({ code });
      }
    },
  );

  it('are reported as ignored by a cluster without authentication', async () => {
    const { id, endpoints } = await local('plain');
    const login = ['--user', 'nobody:wrong'];
    expect(
      await etcdctlSucceeds(['put', 'k', 'v', '--endpoints', endpoints.join(), ...login]),
    ).toBe(true);
    const stderr = expect.stringContaining('Authentication is disabled');
    expect(await put('k', ['--cluster', id, ...login])).toMatchObject({ code: 0, stderr });
  });

  it('are checked by every keys command', async () => {
    const commands = [
      ...['list', 'get k', 'search k', 'history k', 'put k v', 'restore k', 'export', 'delete k'],
      ...['copy k --to l', 'move k --to l', 'lease none k', `import ${import.meta.filename}`],
      ...['operations', 'cancel', 'undo b1', 'resume b1', 'forget b1'],
    ];
    for (const command of commands) {
      const args = ['keys', ...command.split(' '), '--cluster', 'saved'];
      const { stderr } = await run(args, { ETCDCTL_USER: 'root:wrong' });
      expect(stderr, command).toContain('rejected this user name or password');
    }
  });

  it.each<[string[], Variables]>([
    [['--user', ''], {}],
    [['--user', ':secret'], {}],
    [['--user', 'root'], { ETCDCTL_PASSWORD: '' }],
    [['--user', 'root', '--password', ''], {}],
    [['--password', 'secret'], {}],
    [[], { ETCDCTL_USER: 'somebody' }],
    [['--cacert', ''], {}],
    [['--key', 'key.pem'], {}],
    [['--cert', 'cert.pem'], {}],
    [['--cacert', 'ca.pem'], {}],
  ])('are rejected if they cannot be used: %j %j', async (flags, env) => {
    // A connection that lacks its password would take the one in --password.
    await app.client.call('users.logIn', { clusterId: saved.id, name: 'root', password: 'secret' });
    for (const target of [
      ['--cluster', 'saved'],
      ['--endpoints', remote.clientUrl],
    ]) {
      expect(await put('k', [...target, ...flags], env)).toMatchObject({ code: 2 });
    }
  });

  it.each<[Variables, number]>([
    [{ ETCDCTL_CACERT: 'ca.pem', ETCDCTL_KEY: 'key.pem' }, 0],
    [{ ETCDCTL_PASSWORD: 'other' }, 0],
    [{ ETCDCTL_USER: 'root' }, 0],
    [{ ETCDCTL_AUTH_JWT_TOKEN: 'token' }, 2],
  ])(
    'are ignored if they cannot apply, unless they name another identity: %j',
    async (env, code) => {
      const login = { clusterId: saved.id, name: 'root', password: 'secret' };
      await app.client.call('users.logIn', login);
      expect(await put('k', ['--cluster', 'saved'], env)).toMatchObject({ code });
    },
  );

  it('are rejected in a URL, without being printed', async () => {
    const { code, stderr } = await put('k', [
      '--endpoints',
      `http://root:secret@${remote.address}`,
    ]);
    expect([code, stderr.includes('secret')]).toEqual([2, false]);
  });

  it('do not bypass the protections of a saved cluster', inFull, async () => {
    const clusterId = saved.id;
    const limited = ['--cluster', 'saved', ...LIMITED];
    const deletion = ['keys', 'delete', '--prefix', '/app/m/', ...limited];
    await put('/app/m/a', limited);
    await app.client.call('clusters.guard', { clusterId });
    await app.client.call('clusters.setReadOnly', { clusterId, readOnly: true });
    expect((await put('/app/m/a', limited)).stderr).toContain('saved is marked read-only');
    expect((await run(deletion)).stderr).toContain('saved is marked read-only');
    await app.client.call('clusters.setReadOnly', { clusterId, readOnly: false });
    expect((await run(deletion)).stderr).toContain('saved requires its name as confirmation');
    const { code, stderr } = await run([...deletion, '--confirm', 'saved']);
    expect(code).toBe(0);
    const [, id] = /keys undo (b1\d{5}) --cluster saved .* --user somebody\n/.exec(stderr) ?? [];
    expect(id, stderr).toBeDefined();
    app.client.confirm = 'saved';
    await app.client.call('clusters.unguard', { clusterId });
    expect(await run(['keys', 'undo', `${id}`, ...limited])).toMatchObject({ code: 0 });
  });

  it('undo an operation of the saved login, and each list names the other', async () => {
    const keys = (...args: string[]) => run(['keys', ...args, '--cluster', 'saved']);
    const remove = async (...user: string[]): Promise<string> =>
      JSON.parse((await keys('delete', '--prefix', '/app/l/', '--yes', '--json', ...user)).stdout)
        .id;
    await keys('put', '/app/l/a', 'v');
    const id = await remove();
    expect((await keys('operations', ...LIMITED)).stderr).toContain(`of operations, up to ${id}.`);
    expect(await keys('undo', id, ...LIMITED)).toMatchObject({
      code: 0,
      stdout: '1 key restored\n',
    });
    expect((await keys('operations')).stdout).toContain(`undo ${id}`);
    const separate = await remove(...LIMITED);
    expect((await keys('undo', separate)).stderr).toContain(`up to ${separate}. To use it, pass`);
  });

  it('are not replaced by those of another running command', async () => {
    await put('/secret/x', ['--endpoints', remote.address, ...ROOT]);
    const dataDir = join(dir, 'shared');
    const first = {
      dataDir,
      endpoints: remote.address,
      user: 'root:secret',
      keeps: true,
    };
    const output = { out() {}, err() {}, write: async () => true };
    await withCluster(first, output, async () => {
      const copy = [
        'keys',
        'copy',
        '/secret/x',
        '--to',
        '/secret/y',
        '--endpoints',
        remote.address,
      ];
      for (const user of [[], LIMITED, ['--user', 'root:wrong']]) {
        expect(await raftdeck(dataDir, [...copy, ...user])).toMatchObject({ code: 1, stdout: '' });
      }
      expect(await raftdeck(dataDir, [...copy, ...ROOT])).toMatchObject({ code: 0 });
    });
  });

  it('turn verification off for the same spellings as Go does', inFull, async () => {
    const spellings = { 0: ['1', 't', 'T', 'TRUE', 'true', 'True'], 1: ['0', 'f', 'False', ''] };
    for (const [code, values] of Object.entries(spellings)) {
      for (const value of values) {
        const env = { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: value };
        expect((await put('k', ['--endpoints', tls.url], env)).code, value).toBe(Number(code));
      }
    }
  });

  async function saveTls(settings: CallInput<'clusters.addRemote'>['tls']): Promise<string> {
    const { id } = await app.client.call('clusters.addRemote', {
      name: 'tls',
      endpoints: [tls.url],
      tls: settings,
    });
    onTestFinished(
      async () =>
        void (await app.client.call('clusters.remove', { clusterId: id, deleteData: false })),
    );
    return id;
  }

  it(
    'override a saved connection that does not verify TLS, which is reported',
    inFull,
    async () => {
      const id = await saveTls({ skipVerify: true });
      const cluster = ['--cluster', id];
      const warning = expect.stringContaining('does not verify');
      expect(await put('k', cluster)).toMatchObject({ code: 0, stderr: warning });
      expect(await put('k', ['--endpoints', tls.address])).toMatchObject({
        code: 0,
        stderr: warning,
      });
      expect(await put('k', [...cluster, '--cacert', tls.authority.ca])).toMatchObject({
        code: 0,
        stderr: '',
      });
      expect((await put('k', cluster, { ETCDCTL_CACERT: tls.client.cert })).stderr).toContain(
        'not trusted',
      );
      expect((await put('k', cluster, { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: '0' })).stderr).toContain(
        'not trusted',
      );
      expect((await run(['clusters', 'status', id])).stdout).toContain('TLS not verified');
      expect((await run(['clusters', 'list', '--all'])).stdout).toContain(
        `${tls.url} (TLS not verified)`,
      );
      const list: unknown = JSON.parse((await run(['clusters', 'list', '--all', '--json'])).stdout);
      expect(list).toContainEqual(expect.objectContaining({ id, skipsTlsVerification: true }));
    },
  );

  it(
    'override a saved client certificate, and are rejected if a pasted one is needed',
    inFull,
    async () => {
      tls.enableAuth();
      const root = await tls.authority.sign('root', 'DNS:root');
      await tls.restart({ demandsCertificate: true });
      const pasted = async (path: string) => ({
        kind: 'pem' as const,
        pem: await readFile(path, 'utf8'),
      });
      const ca = { kind: 'file' as const, path: tls.authority.ca };
      const cluster = [
        '--cluster',
        await saveTls({ ca, cert: await pasted(root.cert), key: await pasted(root.key) }),
      ];
      expect(await put('/secret/x', cluster)).toMatchObject({ code: 0 });
      const other = { ETCDCTL_CERT: tls.client.cert, ETCDCTL_KEY: tls.client.key };
      expect((await put('/secret/x', cluster, other)).stderr).toContain('permission denied');
      expect(await put('/app/x', [...cluster, ...LIMITED])).toMatchObject({ code: 2 });
      expect(await put('/app/x', [...cluster, ...LIMITED], other)).toMatchObject({ code: 0 });
    },
  );
});
