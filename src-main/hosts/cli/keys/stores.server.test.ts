/** Compares commands on real Consul and ZooKeeper servers with their own clients. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { hasConsul, TestConsul } from '../../../../test/support/consul.ts';
import { inFull } from '../../../../test/support/full.ts';
import { programPath } from '../../../../test/support/programs/find.mjs';
import { removeDir, tempDir } from '../../../../test/support/tools.ts';
import { hasZooKeeper, TestZooKeeper } from '../../../../test/support/zookeeper.ts';
import { said } from '../testing/in-process.ts';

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
  const list = (prefix: string) => said(['keys', 'list', prefix, ...at]);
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
  expect((await said(['keys', 'list', '/', ...at])).stdout).toBe('/wide\n/wide-b\n/wide/\n');
  expect((await received()) - before).toBeLessThan(30);
  expect((await said(['keys', 'list', '/wide/', ...at])).stdout).toBe(
    `${wide.sort().join('\n')}\n`,
  );
});
