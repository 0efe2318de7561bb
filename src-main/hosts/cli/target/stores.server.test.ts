/** Compares commands on real Consul and ZooKeeper servers with their own clients. */
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { makeCertificate } from '#certificates/certificate.ts';
import { hasConsul, TestConsul } from '#test/support/consul.ts';
import { inFull } from '#test/support/full.ts';
import { programPath } from '#test/support/programs/find.ts';
import { removeDir, tempDir } from '#test/support/tools.ts';
import { hasZooKeeper, TestZooKeeper, type ZooKeeperServer } from '#test/support/zookeeper.ts';
import { runInProcess } from '../testing/in-process.ts';

function scratch(): string {
  const dir = tempDir();
  onTestFinished(() => removeDir(dir));
  return dir;
}

it.skipIf(!hasConsul)("applies or refuses Consul's variables", inFull, async () => {
  const consul = await TestConsul.start({ acl: true, tls: true });
  onTestFinished(() => consul.dispose());
  onTestFinished(() => void vi.unstubAllEnvs());
  await consul.put({ 'app/a': '1', 'app/my\u00a0team/k': '2' });
  const [dir, certificates] = [scratch(), scratch()];
  writeFileSync(join(dir, 'token'), `${consul.token}\n`);
  writeFileSync(join(certificates, 'ca.pem'), consul.caPem);
  vi.stubEnv('CONSUL_HTTP_ADDR', consul.first.tlsAddress);
  vi.stubEnv('CONSUL_HTTP_SSL', 'true');
  vi.stubEnv('CONSUL_HTTP_TOKEN', 'overridden');
  vi.stubEnv('CONSUL_HTTP_TOKEN_FILE', join(dir, 'token'));
  const at = ['--endpoints', 'consul://', '--data-dir', scratch(), '--json'];
  const list = (prefix: string) => runInProcess(['keys', 'list', prefix, ...at]);
  const trust = {
    CONSUL_CACERT: join(certificates, 'ca.pem'),
    CONSUL_CAPATH: certificates,
    CONSUL_HTTP_SSL_VERIFY: 'false',
  };
  expect((await list('app/')).stderr).toContain('TLS handshake');
  for (const [name, value] of Object.entries(trust)) {
    vi.stubEnv(name, value);
    const own = execFileSync(programPath('consul'), ['kv', 'export', 'app/']).toString();
    const { stdout, stderr } = await list('app/');
    expect(stderr).toBe('');
    const rows = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(JSON.parse(own)).toMatchObject(rows);
    if (name !== 'CONSUL_HTTP_SSL_VERIFY') vi.stubEnv(name, '');
  }
  expect(await list('/app/')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('use app/'),
  });
  for (const name of ['CONSUL_NAMESPACE', 'CONSUL_PARTITION', 'CONSUL_HTTP_AUTH']) {
    vi.stubEnv(name, 'x');
    expect(await list('app/')).toMatchObject({ code: 2, stderr: expect.stringContaining(name) });
    vi.stubEnv(name, '');
  }
});

it.skipIf(!hasZooKeeper)('reads only the level of ZooKeeper that it lists', inFull, async () => {
  const ensemble = await TestZooKeeper.start();
  onTestFinished(() => ensemble.dispose());
  const wide = Array.from({ length: 1_200 }, (_, i) => `/wide/${i}`);
  await ensemble.put(Object.fromEntries([...wide, '/wide-b'].map((key) => [key, ''])));
  const received = async () =>
    Number(/Received: (\d+)/.exec((await ensemble.servers[0]?.status()) ?? '')?.[1]);
  const at = ['--one-level', '--endpoints', ensemble.url, '--data-dir', scratch()];
  const before = await received();
  expect((await runInProcess(['keys', 'list', '/', ...at])).stdout).toBe(
    '/wide\n/wide-b\n/wide/\n',
  );
  const { stdout } = await runInProcess(['keys', 'list', '/', '--json', '--no-counts', ...at]);
  expect(stdout).toContain('{"prefix":"/wide/","children":1200}');
  expect((await received()) - before).toBeLessThan(60);
  expect((await runInProcess(['keys', 'list', '/', '--json', ...at])).stdout).toContain(
    '"keys":1200',
  );
  expect((await runInProcess(['keys', 'list', '/wide/', ...at])).stdout).toBe(
    `${wide.sort().join('\n')}\n`,
  );
});

it.skipIf(!hasConsul)("applies Consul's client certificate and server name", inFull, async () => {
  const dir = scratch();
  const save = (name: string, pem: string): string => {
    writeFileSync(join(dir, name), pem);
    return join(dir, name);
  };
  const issuer = makeCertificate({ commonName: 'ca', days: 2, isAuthority: true });
  const agent = makeCertificate({ hosts: ['consul.test'], days: 2, issuer });
  const client = makeCertificate({ commonName: 'client', days: 2, issuer });
  const settings = {
    verify_incoming_https: true,
    ca_file: save('ca.pem', issuer.certPem),
    cert_file: save('agent.pem', agent.certPem),
    key_file: save('agent.key', agent.keyPem),
  };
  const consul = await TestConsul.start({ tls: true, settings });
  onTestFinished(() => consul.dispose());
  onTestFinished(() => void vi.unstubAllEnvs());
  await consul.put({ 'app/a': '1' });
  const variables = {
    CONSUL_CACERT: settings.ca_file,
    CONSUL_CLIENT_CERT: save('client.pem', client.certPem),
    CONSUL_CLIENT_KEY: save('client.key', client.keyPem),
    CONSUL_TLS_SERVER_NAME: 'consul.test',
  };
  vi.stubEnv('CONSUL_HTTP_ADDR', `https://${consul.first.tlsAddress}`);
  const get = ['keys', 'get', 'app/a', '--endpoints', 'consul://', '--data-dir', scratch()];
  for (const omitted of ['', ...Object.keys(variables)]) {
    for (const [name, value] of Object.entries(variables)) {
      vi.stubEnv(name, name === omitted ? '' : value);
    }
    const own = spawnSync(programPath('consul'), ['kv', 'get', 'app/a'], { encoding: 'utf8' });
    const { code, stdout } = await runInProcess(get);
    expect([omitted, code === 0, stdout]).toEqual([omitted, own.status === 0, own.stdout]);
    expect(stdout).toBe(omitted === '' ? '1\n' : '');
  }
});

it.skipIf(!hasZooKeeper)('lists and reads the same nodes as zkCli', inFull, async () => {
  const ensemble = await TestZooKeeper.start();
  onTestFinished(() => ensemble.dispose());
  const names = ['/app/db', '/app/db/port', '/app/db-old', '/app/my team/k', '/app/a.b/c/d', '/ap'];
  await ensemble.put(Object.fromEntries(names.map((name) => [name, `data of ${name}`])));
  const [server] = ensemble.servers as [ZooKeeperServer];
  const at = ['--endpoints', ensemble.url, '--data-dir', scratch()];
  const keys = async (...args: string[]) =>
    (await runInProcess(['keys', ...args, ...at])).stdout.trim().split('\n');
  const own = async (...args: string[]) => (await server.zkCli(...args)).split('\n');
  const tree = (await own('ls', '-R', '/')).filter((line) => /^\/(?!$|zookeeper)/.test(line));
  expect(await keys('list')).toEqual(tree.sort());
  const level = (await keys('list', '/app/', '--one-level')).filter((key) => !key.endsWith('/'));
  expect(await own('ls', '/app')).toContain(`[${level.join(', ').replaceAll('/app/', '')}]`);
  expect(await own('get', '/app/db')).toContain((await keys('get', '/app/db'))[0]);
});

it.skipIf(!hasZooKeeper)('waits for a lagging observer before it compares', inFull, async () => {
  let hold = (): void => {};
  const observerRoute = async (port: number): Promise<number> => {
    const relay = createServer((observer) => {
      const leader = connect(port, '127.0.0.1');
      for (const socket of [observer, leader]) socket.on('error', () => observer.destroy());
      observer.on('close', () => leader.destroy());
      observer.pipe(leader).pipe(observer);
      // The observer receives no pings meanwhile, so the next thing that it sends is a client's sync.
      hold = () => {
        leader.unpipe(observer);
        observer.once('data', () => leader.pipe(observer));
      };
    });
    onTestFinished(() => void relay.close());
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    return (relay.address() as AddressInfo).port;
  };
  // With local sessions, connecting does not involve the leader.
  const settings = ['standaloneEnabled=false', 'localSessionsEnabled=true', 'syncLimit=100'];
  const ensemble = await TestZooKeeper.start({ count: 2, settings, observerRoute });
  onTestFinished(() => ensemble.dispose());
  const [leader, observer] = ensemble.servers as [ZooKeeperServer, ZooKeeperServer];
  const [writer, reader] = [
    await ensemble.client(leader.address),
    await ensemble.client(observer.address),
  ];
  hold();
  await new Promise((done) => writer.create('/late', Buffer.from('v'), done));
  expect(await new Promise((done) => reader.exists('/late', (_, stat) => done(stat)))).toBeFalsy();
  const sides = [
    ...['--endpoints', `zookeeper://${observer.address}`],
    ...['--to-endpoints', `zookeeper://${leader.address}`],
  ];
  const compared = await runInProcess(['keys', 'diff', '/', ...sides, '--data-dir', scratch()]);
  expect(compared).toMatchObject({
    code: 0,
    stdout: '',
    stderr: expect.stringContaining('1 equal'),
  });
});
