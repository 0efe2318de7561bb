// @module-tag integration
import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { EndpointTest } from '#contract/clusters/profiles.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { addressProblem } from './addresses.ts';
import { ConnectForm } from './connect-form.svelte.ts';
import { metricsProblem, suggestedMetrics } from './metrics-addresses.ts';

const result = (problem: EndpointTest['problem'] = null): EndpointTest => ({
  endpoint: 'a',
  ok: problem === null,
  version: '3.5.9',
  latencyMs: 1,
  problem,
  error: null,
  hint: null,
});

function form(clusterId?: string) {
  const fake = new FakeClient();
  const others = [summary({ id: 'c-1', name: 'etcd.shop' })];
  return { fake, form: new ConnectForm(fake.client, () => others, clusterId) };
}

const settled = () => new Promise((resolve) => setTimeout(resolve));

describe('addresses', () => {
  it('need no port, and must number 1 to 32', () => {
    expect(addressProblem('etcd-1, https://b:1')).toBeNull();
    expect(addressProblem(' , ')).toEqual({ key: 'errNone' });
    expect(addressProblem('a, ftp://b')).toEqual({ key: 'errAddress', address: 'ftp://b' });
    expect(addressProblem('a '.repeat(33))).toEqual({ key: 'errTooMany' });
  });
});

describe('a connection', () => {
  it('is saved with a password that is submitted while the test without it still runs', async () => {
    const { fake, form: connect } = form();
    fake.answer('clusters.testEndpoints', ({ user }) => [
      result(user?.password ? null : 'authFailed'),
    ]);
    fake.answer('clusters.addRemote', () => summary({ id: 'saved' }));
    connect.paste('etcdctl --endpoints=a --user=oncall');
    const saving = connect.save();
    connect.fields.login.password = 'right';
    await connect.save();
    expect(await saving).toMatchObject({ id: 'saved' });
    expect(fake.calls.map(({ input }) => input)).toMatchObject(
      ['', 'right', 'right'].map((password) => ({ user: { password } })),
    );
  });

  it('includes the port in its name if the host name is taken', () => {
    const { form: connect } = form();
    connect.fields.addresses = 'etcd.shop:2391, etcd.shop:2392';
    expect(connect.suggestedName).toBe('etcd.shop-2391');
    connect.fields.addresses = '10.0.0.7:2391';
    expect(connect.suggestedName).toBe('10.0.0.7');
  });

  it('to a loopback address includes the port in its name', () => {
    const { form: connect } = form();
    const names = ['127.0.0.1:2379', 'http://127.0.0.1:2391', 'localhost'].map((address) => {
      connect.fields.addresses = address;
      return connect.suggestedName;
    });
    expect(names).toEqual(['127.0.0.1-2379', '127.0.0.1-2391', 'localhost-2379']);
  });

  it('keeps the address schemes and the transport in sync', () => {
    const { form: connect } = form();
    connect.fields.setAddresses('https://a, HTTPS://b:1');
    expect(connect.fields.transport).toBe('tls');
    connect.fields.setTransport('plain');
    expect(connect.fields.addresses).toBe('http://a, http://b:1');
  });

  it('warns about an unencrypted password, except on loopback', () => {
    const { form: connect } = form();
    connect.fields.login.user = 'ann';
    for (const [addresses, isOpen] of [
      ['localhost:2379, 127.0.0.1:1, http://[::1]:2', false],
      ['localhost:2379, etcd.shop', true],
      ['127.example', true],
    ] as const) {
      connect.fields.addresses = addresses;
      expect(connect.fields.exposesPassword).toBe(isOpen);
    }
  });

  it.each([
    ['the same settings', 'a', [null]],
    ['settings that have changed since', 'b', ['refused', null]],
  ] as const)('is saved during a test of %s', async (_, addresses, problems) => {
    const { fake, form: connect } = form();
    const responses = problems.map((problem) => [result(problem)]);
    fake.answer('clusters.testEndpoints', () => settled().then(() => responses.shift() ?? []));
    fake.answer('clusters.addRemote', () => summary({ id: 'new' }));
    connect.fields.addresses = 'a';
    void connect.runTest();
    connect.fields.addresses = addresses;
    expect(await connect.save()).toMatchObject({ id: 'new' });
    expect(responses).toEqual([]);
  });

  it('is tested, then saved under an unused name', async () => {
    const { fake, form: connect } = form();
    connect.fields.setAddresses('https://etcd.shop');
    expect(connect.fields.transport).toBe('tls');
    const saved = connect.save();
    expect(fake.calls.map(({ name }) => name)).toEqual(['clusters.testEndpoints']);
    fake.lastCall('clusters.testEndpoints').resolve([result()]);
    await settled();
    expect(fake.lastCall('clusters.addRemote').input).toMatchObject({
      name: 'etcd.shop-2',
      endpoints: ['https://etcd.shop'],
    });
    fake.lastCall('clusters.addRemote').resolve(summary({ id: 'r-1' }));
    expect(await saved).toMatchObject({ id: 'r-1' });
  });

  it('that fails its test is saved only when forced', async () => {
    const { fake, form: connect } = form();
    connect.fields.addresses = 'a';
    connect.changes = 'readOnly';
    const saved = connect.save();
    fake.lastCall('clusters.testEndpoints').resolve([result('refused')]);
    expect(await saved).toBeNull();
    expect(connect.test.results[0]?.problem).toBe('refused');
    const wanted = connect.save(true);
    fake.lastCall('clusters.addRemote').resolve(summary({ id: 'r-1' }));
    await settled();
    expect(fake.lastCall('clusters.setReadOnly').input).toEqual({
      clusterId: 'r-1',
      readOnly: true,
    });
    fake.lastCall('clusters.setReadOnly').reject(new ContractCallError('DataDir', 'disk full'));
    expect(await wanted).toBeNull();
    expect(connect.failure).toBe('disk full.');
    void connect.save(true);
    expect(fake.lastCall('profiles.edit').input).toMatchObject({ clusterId: 'r-1' });
  });

  it('falls back to SRV discovery if a domain does not respond', async () => {
    const { fake, form: connect } = form();
    connect.fields.addresses = 'shop.example';
    const works = connect.runTest();
    fake.lastCall('clusters.testEndpoints').resolve([result('refused')]);
    await settled();
    fake.lastCall('clusters.discover').resolve({ endpoints: ['https://a.shop.example:2379'] });
    await settled();
    expect(fake.lastCall('clusters.testEndpoints').input).toMatchObject({
      endpoints: ['https://a.shop.example:2379'],
    });
    fake.lastCall('clusters.testEndpoints').resolve([result()]);
    expect(await works).toBe(true);
    expect([connect.name, connect.fields.transport]).toEqual(['shop.example', 'tls']);
  });

  it('resolves a pasted discovery domain first, and reports its error', async () => {
    const { fake, form: connect } = form();
    connect.paste('etcdctl --discovery-srv shop.example --discovery-srv-name=eu get a');
    const works = connect.runTest();
    const { input, reject } = fake.lastCall('clusters.discover');
    expect(input).toEqual({ domain: 'shop.example', name: 'eu' });
    reject(new ContractCallError('NotFound', 'it names no etcd'));
    expect(await works).toBe(false);
    expect(connect.failure).toBe('It names no etcd.');
  });

  it('switches to TLS if the server expects it', async () => {
    const { fake, form: connect } = form();
    connect.fields.addresses = 'http://a:1';
    const works = connect.runTest();
    fake.lastCall('clusters.testEndpoints').resolve([result('tlsExpected')]);
    await settled();
    expect(connect.fields.transport).toBe('tls');
    expect(fake.lastCall('clusters.testEndpoints').input).toMatchObject({
      endpoints: ['https://a:1'],
    });
    fake.lastCall('clusters.testEndpoints').resolve([result()]);
    expect(await works).toBe(true);
    connect.fields.login.user = 'root';
    expect([connect.test.passed, connect.test.isStale]).toEqual([false, true]);
  });

  it('keeps its saved secrets when edited, but not for another user', async () => {
    const { fake, form: connect } = form('r-9');
    connect.load({
      name: 'far',
      endpoints: ['https://a:1'],
      user: 'ops',
      hasPassword: true,
      via: null,
      tls: {
        ca: { kind: 'file', path: '/ca' },
        cert: { kind: 'kept' },
        key: { kind: 'kept' },
        hasPassphrase: true,
        serverName: null,
        skipVerify: false,
      },
      keepAliveSeconds: null,
      timeoutSeconds: 20,
      metricsEndpoints: [],
      secretsFile: '/s',
    });
    void connect.runTest();
    expect(fake.lastCall('clusters.testEndpoints').input).toEqual({
      clusterId: 'r-9',
      endpoints: ['https://a:1'],
      tls: {
        ca: { kind: 'file', path: '/ca' },
        cert: { kind: 'kept' },
        key: { kind: 'kept' },
        skipVerify: false,
      },
      user: { name: 'ops' },
      timeoutSeconds: 20,
    });
    connect.fields.login.user = 'root';
    expect(connect.fields.login.keepsPassword).toBe(false);
  });

  it('keeps a saved Consul token until it is removed', () => {
    const { fields } = form('r-9').form;
    fields.load({
      name: 'kv',
      endpoints: ['consul://a:1'],
      user: 'token',
      hasPassword: true,
      via: null,
      tls: null,
      keepAliveSeconds: null,
      timeoutSeconds: null,
      metricsEndpoints: [],
      secretsFile: '/s',
    });
    expect(fields.input().user).toEqual({ name: 'token' });
    fields.login.removeSaved();
    expect(fields.input().user).toBeUndefined();
  });
});

describe('metrics addresses', () => {
  it('are optional, need a port, and may end in /metrics', () => {
    for (const text of [' ', 'a:2381, https://[::1]:2382/metrics', 'http://a:2381/metrics/']) {
      expect(metricsProblem(text), text).toBeNull();
    }
    for (const address of ['a', 'http://a/metrics', '::1', 'a:2381/health', 'consul://a:8500']) {
      expect(metricsProblem(address)).toEqual({ key: 'errMetrics', address });
    }
    expect(metricsProblem('a:99999')?.key).toBe('errPort');
  });

  it('are suggested for each host, or for the loopback interface of the SSH host', () => {
    const members = 'https://10.0.0.1:2379, 10.0.0.1:12379, b';
    expect(suggestedMetrics(members, 'kubernetes')).toEqual(['10.0.0.1:2381', 'b:2381']);
    expect(suggestedMetrics(members, 'ssh')).toEqual(['127.0.0.1:2381']);
  });

  it('are saved only if the user entered them', () => {
    const sent = (metrics: string, clusterId?: string) => {
      const { fake, form: connect } = form(clusterId);
      connect.fields.addresses = 'a';
      connect.fields.metrics = metrics;
      void connect.save(true);
      return fake.lastCall(clusterId === undefined ? 'clusters.addRemote' : 'profiles.edit').input;
    };
    expect(sent('')).not.toHaveProperty('metricsEndpoints');
    expect(sent('a:2381')).toMatchObject({ metricsEndpoints: ['a:2381'] });
    expect(sent('', 'r-9')).not.toHaveProperty('metricsEndpoints');
  });
});

describe('pasting into the connection form', () => {
  const first =
    'ssh jump etcdctl --endpoints=a:1 --user=ann:pw --cacert=/ca --cert=/c --key=/k --insecure-skip-tls-verify --command-timeout=9s';
  const sent = (...texts: string[]) => {
    const { fake, form: connect } = form();
    for (const text of texts) connect.paste(text);
    void connect.runTest();
    return fake.lastCall('clusters.testEndpoints').input;
  };

  it.each([
    'b:2',
    'https://b:2',
    'etcdctl --endpoints=b:2 --user=bob',
    'etcdctl --endpoints=b:2 --user=ann:$PASSWORD',
    'etcdctl --endpoints=b:2 --cert=/both.pem',
  ])('keeps nothing from an earlier paste: %s', (second) => {
    expect(sent(first, second)).toEqual(sent(second));
  });

  it('keeps typed fields that it does not mention, but not the password of another user', () => {
    const { form: connect } = form();
    Object.assign(connect.fields.login, { user: 'ann', password: 'pw' });
    connect.paste('a:1');
    expect([connect.fields.login.user, connect.fields.login.password]).toEqual(['ann', 'pw']);
    connect.paste('etcdctl --endpoints=a:1 --user=bob');
    expect([connect.fields.login.user, connect.fields.login.password]).toEqual(['bob', '']);
  });

  it.each(['--user=ann:pw', '--cacert=/ca', '--cert=/c'])(
    'with %s does not fall back from TLS to plain text',
    async (flag) => {
      const { fake, form: connect } = form();
      connect.paste(`etcdctl --endpoints=https://a:1 ${flag}`);
      void connect.runTest();
      fake.lastCall('clusters.testEndpoints').resolve([result('plainExpected')]);
      await settled();
      expect([connect.fields.transport, fake.calls.length]).toEqual(['tls', 1]);
    },
  );
});

describe('a unix socket', () => {
  it.each([
    ['unix:///run/kine.sock', ['unix:///run/kine.sock']],
    ['unix:kine.sock, unix://b.sock', ['unix:kine.sock', 'unix://b.sock']],
    ['etcdctl --endpoints "unix:///my files/kine.sock" get /a', ['unix:///my files/kine.sock']],
    ['export ETCDCTL_ENDPOINTS=unixs://kine.sock', ['unixs://kine.sock']],
    ['kube-apiserver --etcd-servers=unix://kine.sock', ['unix://kine.sock']],
    ['Kine available at unix:///run/kine.sock today.', ['unix:///run/kine.sock']],
    ['etcdctl --endpoints unix:///a.sock --cacert /ca.pem get /a', ['unixs:///a.sock']],
    ['etcdctl --endpoints unix://$DIR/a.sock get /a', []],
  ])('is pasted from %s', (pasted, endpoints) => {
    const made = new ConnectForm(new FakeClient().client, () => []);
    made.paste(pasted);
    expect(made.fields.input().endpoints).toEqual(endpoints);
  });

  it('changes its scheme with the transport, and provides the suggested name', () => {
    const made = new ConnectForm(new FakeClient().client, () => []);
    made.fields.setAddresses('unixs:///run/kine.sock unix:2379');
    expect([made.fields.transport, made.suggestedName]).toEqual(['tls', 'kine']);
    made.fields.setTransport('plain');
    expect(made.fields.input().endpoints).toEqual(['unix:///run/kine.sock', 'unix:2379']);
    expect(addressProblem('unix://')).toMatchObject({ key: 'errAddress' });
  });
});
