import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
  vi,
} from 'vitest';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { chartEtcd } from '#remote/testing/kubernetes-pods.ts';
import { removeDir, startMember, type TestMember, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { runningApp } from '../testing/running-app.ts';
import { raftdeck, type Variables } from '../testing/shell.ts';

describe.skipIf(!hasEtcd)('raftdeck connections', () => {
  let open: TestMember;
  let locked: TestMember;
  let files: string;
  let dir: string;

  beforeAll(async () => {
    [open, locked] = await Promise.all([
      startMember('etcd'),
      startMember('etcd', ['--bcrypt-cost=4']),
    ]);
    enableAuth((...args) => etcdctl('--endpoints', locked.clientUrl, ...args));
  });
  afterAll(() => Promise.all([open.dispose(), locked.dispose()]));
  beforeEach(() => {
    files = tempDir();
    dir = join(files, 'data');
  });
  afterEach(() => removeDir(files));

  const run = (line: string, env?: Variables) => raftdeck(dir, line.split(' '), env);
  const saved = async () => JSON.parse((await run('connections list --json')).stdout);
  function file(name: string, content: string | Buffer): string {
    writeFileSync(join(files, name), content);
    return join(files, name);
  }

  it('saves nothing if the test fails or the name is taken', async () => {
    const closed = await closedEndpoint();
    const failed = await run(`connections add far --endpoints ${closed}`);
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining('--no-test') });
    expect((await run('connections')).stdout).toBe('');
    expect((await run(`connections add far --endpoints ${closed} --no-test`)).code).toBe(0);
    expect((await run('connections test far')).code).toBe(1);
    expect((await run(`connections add far --endpoints ${open.clientUrl}`)).code).toBe(1);
    expect(await saved()).toMatchObject({ name: 'far', endpoints: [`http://${closed}`] });
  });

  it('changes only the given settings, and applies the protections', async () => {
    const flags = '--timeout 9 --metrics-endpoints 127.0.0.1:1 --read-only --require-confirmation';
    await run(`connections add far --endpoints ${open.clientUrl} ${flags}`);
    expect((await run('keys put k v --cluster far')).stderr).toContain('read-only');
    expect((await run('connections remove far --yes')).stderr).toContain('--confirm');
    const unguard = 'connections edit far --no-require-confirmation';
    expect((await run(`${unguard} --keepalive 20`)).code).toBe(2);
    expect(await saved()).toMatchObject({ requiresConfirmation: true, keepAliveSeconds: null });
    await run(`${unguard} --confirm far --name near --unset metrics`, {
      ETCDCTL_ENDPOINTS: 'other',
    });
    expect(await saved()).toMatchObject({
      name: 'near',
      endpoints: [open.clientUrl],
      timeoutSeconds: 9,
      metricsEndpoints: [],
      readOnly: true,
      requiresConfirmation: false,
    });
    await run('connections edit --cluster near --no-read-only');
    expect((await run('keys put k v --cluster near')).code).toBe(0);
    const undoData = expect.stringContaining('the undo data of 1 operation and any unsaved');
    await run('keys delete k --prefix --yes --cluster near');
    expect(await run('connections remove near')).toMatchObject({ code: 2, stderr: undoData });
    expect(await run('connections remove near --yes')).toMatchObject({ code: 0, stderr: undoData });
    expect((await run('connections')).stdout).toBe('');
  });

  it('saves a password only encrypted, and warns if it cannot', inFull, async () => {
    const password = file('password', Buffer.from('\ufeffsecret\r\n', 'utf16le'));
    const add = `connections add far --endpoints ${locked.clientUrl} --user root`;
    expect((await run(add, { ETCDCTL_PASSWORD: 'wrong' })).code).toBe(1);
    const unsaved = await run(`${add} --password-file ${password}`);
    expect(unsaved).toMatchObject({ code: 0, stderr: expect.stringContaining('is not saved') });
    expect((await run('connections test far')).stderr).toContain('password of root is not known');

    const env = { RAFTDECK_PASSPHRASE_FILE: file('passphrase', 'long enough\n') };
    const edit = await run(`connections edit far --password-file ${password}`, env);
    expect(edit).toMatchObject({ code: 0, stderr: '' });
    await run('connections edit far --timeout 7', env);
    expect((await run('keys put /k v --cluster far', env)).code).toBe(0);
    expect((await run('connections test far', env)).code).toBe(0);
    for (const name of readdirSync(dir).filter((one) => one.endsWith('.json'))) {
      expect(readFileSync(join(dir, name), 'utf8')).not.toContain('secret"');
    }
  });

  it('takes the missing password of the saved user from its variable', inFull, async () => {
    await run(`connections add far --endpoints ${locked.clientUrl} --user root:secret`);
    const env = { RAFTDECK_PASSPHRASE_FILE: file('passphrase', 'long enough') };
    expect((await run('connections edit far', env)).code).toBe(2);
    const edit = await run('connections edit far', { ...env, ETCDCTL_PASSWORD: 'secret' });
    expect(edit).toMatchObject({ code: 0, stderr: '' });
    expect((await run('connections test far', env)).code).toBe(0);
  });

  it(
    'saves a missing password that another command is given, if a passphrase is in use',
    inFull,
    async () => {
      const env = { RAFTDECK_PASSPHRASE_FILE: file('passphrase', 'long enough') };
      const access = `--endpoints ${locked.clientUrl} --user root:secret`;
      await run(`connections add far ${access}`);
      await run(`connections add other ${access}`, env);
      expect((await run('keys put /k v --cluster far', env)).code).not.toBe(0);
      const given = await run('keys put /k v --cluster far --user root:secret', env);
      expect(given).toMatchObject({ code: 0, stderr: expect.not.stringContaining('Warning') });
      expect((await run('keys put /k v --cluster far', env)).code).toBe(0);
    },
  );

  it('exports connections, and imports them into an open app', async () => {
    await run(`connections add far --endpoints ${locked.clientUrl} --user root:secret`);
    const { stdout } = await run('connections export -o -');
    expect(stdout).not.toContain('secret');
    dir = join(files, 'other');
    const app = await runningApp(dir);
    onTestFinished(() => app.close('stop'));
    const imported = await run(`connections import ${file('all.json', `\ufeff${stdout}`)}`);
    expect(imported).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('far needs its password'),
    });
    expect(await app.client.call('clusters.list', {})).toMatchObject([
      { name: 'far', user: 'root' },
    ]);
  });

  it('saves, lists, exports and removes --distinct-from', inFull, async () => {
    const at = `--endpoints ${open.clientUrl}`;
    const listed = async (name: string) => {
      const lines = (await run('connections list --json')).stdout.trim().split('\n');
      return lines.map((line) => JSON.parse(line)).find((one) => one.name === name);
    };
    const put = (name: string, flags = '') => run(`keys put k v --cluster ${name}${flags}`);
    await run(`connections add prod ${at} --read-only`);
    expect((await run(`connections add far ${at} --distinct-from absent`)).code).toBe(1);
    const added = await run(`connections add far ${at} --distinct-from prod`);
    expect(added).toMatchObject({ code: 0, stdout: expect.stringContaining('distinct from prod') });
    expect((await run('connections edit far --distinct-from far')).code).toBe(2);
    await run('connections edit prod --name live');
    await run('connections edit far --timeout 9');
    expect((await put('far')).code).toBe(0);

    const exported = file('all.json', (await run('connections export')).stdout);
    expect(await run(`connections import ${exported}`)).toMatchObject({ code: 0, stderr: '' });
    expect(await listed('far-2')).toMatchObject({ distinctFrom: ['live-2'] });
    expect((await put('far')).stderr).toContain('same cluster ID as live-2');
    await run('connections edit far --distinct-from live --distinct-from live-2');
    expect((await put('far')).code).toBe(0);
    await run('connections edit far --unset distinct-from');
    expect((await put('far')).code).toBe(1);
  });

  it('warns if an imported connection is distinct from an unknown cluster', async () => {
    const clusters = [{ name: 'far', endpoints: [open.clientUrl], distinctFrom: ['absent'] }];
    const path = file('all.json', JSON.stringify({ raftdeckProfiles: 1, clusters }));
    expect((await run(`connections import ${path}`)).stderr).toContain('Set --distinct-from again');
  });

  it.each(['connections import', 'keys put k'])('%s stops reading endless input', async (line) => {
    const endless = new Readable({ read: () => endless.push(Buffer.alloc(1024 ** 2)) }) as Readable;
    const stdin = vi
      .spyOn(process, 'stdin', 'get')
      .mockReturnValue(endless as typeof process.stdin);
    onTestFinished(() => stdin.mockRestore());
    const stderr = expect.stringContaining('standard input is larger than the limit');
    expect(await run(line)).toMatchObject({ code: 1, stderr });
  });

  it.skipIf(!hasKubernetes)('finds the pods and the password of a chart', inFull, async () => {
    const kubernetes = await TestKubernetes.start();
    onTestFinished(() => kubernetes.dispose());
    kubernetes.kubelet.ports.set(
      'default/orders-etcd-0:2379',
      Number(new URL(locked.clientUrl).port),
    );
    await kubernetes.createPod(chartEtcd('default', 'orders'), '10.244.0.7');
    await kubernetes.ask('POST', '/api/v1/namespaces/default/secrets', {
      metadata: { name: 'orders-etcd' },
      data: { 'etcd-root-password': Buffer.from('secret').toString('base64') },
    });
    const added = await run(
      `connections add far --kube-context admin --kubeconfig ${kubernetes.kubeconfig}`,
    );
    expect(added).toMatchObject({ code: 0, stderr: '' });
    expect((await run('keys put /k v --cluster far')).code).toBe(0);
  });
});
