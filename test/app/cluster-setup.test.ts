/** The options that the commands share, and the settings and the reset of a saved cluster. */

import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { readExample } from '../support/manual-examples.ts';
import { findProgram, has, programPath } from '../support/programs/find.ts';
import { etcdctl, url } from '../support/tools.ts';
import { BIN, nodePids, raftdeck, requireBuild } from './raftdeck.ts';
import { workspace } from './reset/workspace.ts';

beforeAll(requireBuild);

it(
  'runs the recipes of the manual, and resets the data under a connected client',
  inFull,
  async () => {
    const { dir, port, ok, fails } = await workspace();
    const recipe = (title: string) =>
      readExample('docs/local-clusters.md', title).map(({ command }) =>
        command.replace('2379', `${port}`),
      );
    await writeFile(join(dir, 'keys.yaml'), '/mode: seeded\n');
    const [create = '', set = '', reset = '', stop = ''] = recipe(
      'Replace the etcd of a Compose file',
    );
    await ok(create);
    expect((await ok(set)).stdout).toContain('1h (periodic)');
    await fails(create, 'clusters reset shop --seed keys.yaml');
    const client = new TestClient(url(port));
    onTestFinished(() => client.close());
    const put = (_: unknown, i: number) => ({
      request: { $case: 'requestPut' as const, value: { key: Buffer.from(`/${i}`) } },
    });
    await client.txn({ success: Array.from({ length: 200 }, put) });
    expect((await ok(reset)).stderr).toBe('The seed has 1 key. Read as YAML.\n');
    const keys = await until('the client has reconnected', () =>
      client.local('/').catch(() => undefined),
    );
    expect([...keys]).toEqual([['/mode', 'seeded']]);
    await ok(stop);

    await writeFile(
      join(dir, 'package.json'),
      JSON.stringify({ scripts: { test: `node "${BIN}" keys get /mode` } }),
    );
    const [inCi = ''] = recipe('Use the same set-up in CI');
    expect((await ok(inCi, { npm_config_update_notifier: 'false' })).stdout).toContain('seeded');
  },
);

it('keeps the meaning of a name', inFull, async () => {
  const { dir, port, ok, fails, mode } = await workspace();
  await ok(`clusters create shop --nodes 1 --port ${port} --seed keys.json`);
  await ok(`connections add prod --endpoints ${url(port)}`);
  await fails('clusters create prod', 'already selects a saved connection');
  await ok('clusters create Prod --no-start');
  expect(await mode('--cluster prod')).toBe('seeded');

  const second = await ok('clusters create shop --no-start');
  expect(second.stderr).toContain('a new cluster, with the id shop-2');
  const [start, reset] = [...second.stderr.matchAll(/run: .*raftdeck (.*)/g)].map(
    (match) => match[1],
  );
  await ok(`${start}`);
  await ok(`${reset} --yes`);

  // Earlier releases saved such clashes.
  for (const name of (await readdir(join(dir, 'data'))).filter((one) => one.startsWith('remote'))) {
    const file = join(dir, 'data', name);
    await writeFile(file, (await readFile(file, 'utf8')).replace('"prod"', '"shop"'));
  }
  const clash = await ok('keys get /mode --cluster shop');
  await ok(`${/rename the connection: .*raftdeck (.*)/.exec(clash.stderr)?.[1]}`);
  expect((await ok('keys get /mode --cluster shop')).stderr).not.toContain('Warning');
});

for (const engine of ['bundled', 'etcd']) {
  describe.skipIf(engine === 'etcd' && !has('etcd'))(`a saved cluster of ${engine} nodes`, () => {
    it(
      'changes its settings and resets its data, and keeps running on bad input',
      inFull,
      async () => {
        const { dir, folder, port, ok, fails, mode } = await workspace();
        const program = engine === 'etcd' ? programPath('etcd') : engine;
        await ok(`clusters create shop --engine ${program} --port ${port} --seed keys.json`);
        await ok('keys put /mode spoiled');
        await ok('clusters snapshot shop spoiled.db');
        const pids = await nodePids(dir);
        await writeFile(
          join(dir, 'cut.db'),
          (await readFile(join(dir, 'spoiled.db'))).subarray(0, 9_000),
        );
        await fails('clusters set shop --node-flag max-txn-ops=many', 'max-txn-ops');
        const quiet = '--node-flag log-level=error --node-flag auto-compaction-retention=1x';
        await fails(`clusters set shop ${quiet}`, '1x');
        await fails('clusters reset shop --seed cut.db --yes', 'cut.db');
        await fails('clusters reset shop', '--yes');
        await writeFile(join(dir, 'keys.json'), '{"/mode": "seeded", "/size": "Größe"}', 'latin1');
        await fails('clusters reset shop --yes', '--seed-encoding');
        expect(await nodePids(dir)).toEqual(pids);

        await ok(`clusters set shop --port ${port + 6} --node-flag max-request-bytes=2000`);
        expect(await mode(`--endpoints ${url(port + 6)}`)).toBe('spoiled');
        await fails(`keys put /large ${'x'.repeat(3_000)}`, 'large');
        await ok('clusters reset shop --seed-encoding windows-1252 --yes');
        expect(await mode()).toBe('seeded');
        expect((await ok('keys get /size --cluster shop')).stdout.trim()).toBe('Größe');
        await ok('clusters reset shop --empty --yes');
        expect((await ok('keys list')).stdout).not.toContain('/mode');
        await ok('clusters stop shop');
        await ok('clusters reset shop --seed spoiled.db --yes');
        await ok('clusters set shop --remove-flag max-request-bytes');
        await ok('clusters start shop');
        expect(await mode()).toBe('spoiled');
        await ok(`keys put /large ${'x'.repeat(3_000)}`);
        expect(
          (await readdir(join(folder, 'nodes', 'n1'))).filter((name) => name.startsWith('data')),
        ).toHaveLength(1);
      },
    );

    it('accepts writes again once a raised quota fits the data', inFull, async () => {
      const { port, ok } = await workspace();
      const program = engine === 'etcd' ? programPath('etcd') : engine;
      const quota = (mib: number) => `--node-flag quota-backend-bytes=${mib * 1024 ** 2}`;
      await ok(`clusters create shop --nodes 1 --engine ${program} --port ${port} ${quota(4)}`);
      const client = new TestClient(url(port));
      onTestFinished(() => client.close());
      const put = (value: string) =>
        until('the node responds', () =>
          client.put('/large', value).then(
            () => 'written',
            (error: Error) => (/space exceeded/.test(error.message) ? 'full' : undefined),
          ),
        );
      const fill = async () => {
        while ((await put('x'.repeat(500_000))) === 'written');
      };
      await fill();
      await ok(`clusters set shop ${quota(1)}`);
      const { stderr } = await ok(`clusters set shop ${quota(2)}`);
      expect(stderr).toContain('still blocks writes');
      expect(await put('small')).toBe('full');
      // etcd checks its quota against the last commit, so a fast client exceeds it by a varying amount.
      const fittingMib = Math.ceil(Number(/still uses ([\d.]+) MiB/.exec(stderr)?.[1])) + 2;
      expect((await ok(`clusters set shop ${quota(fittingMib)}`)).stderr).toContain('was disarmed');
      expect(await put('small')).toBe('written');

      await fill();
      await ok('clusters stop shop');
      const unlimited = await ok('clusters set shop --node-flag quota-backend-bytes=-1');
      expect(unlimited.stdout).toContain('Quota:     none');
      await ok('clusters start shop');
      for (let i = 0; i < 8; i++) expect(await put('x'.repeat(500_000))).toBe('written');
    });
  });
}

it(
  'accepts another host name once it is on the whitelist, as the rejection suggests',
  inFull,
  async () => {
    const { port, ok } = await workspace();
    const request = async (host: string) => {
      const [response] = await once(
        get(`${url(port)}/version`, { headers: { host }, agent: false }),
        'response',
      );
      return text(response);
    };
    await ok(
      `clusters create shop --nodes 1 --port ${port} --client-host host.docker.internal=127.0.0.1`,
    );
    expect(await request('etcd')).toContain('--node-flag host-whitelist=NAME');
    await ok('clusters set shop --node-flag host-whitelist=etcd');
    for (const host of ['etcd', 'host.docker.internal'])
      expect(await request(host)).toContain('etcdserver');
  },
);

it("starts in another folder than that of a flag's relative path", inFull, async () => {
  const { dir, ok } = await workspace();
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  await writeFile(join(dir, 'jwt.key'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const flag = 'auth-token=jwt,priv-key=jwt.key,sign-method=ES256';
  await ok(`clusters create shop --nodes 1 --no-start --node-flag ${flag}`);
  const start = raftdeck(['clusters', 'start', 'shop', '--data-dir', join(dir, 'data')]);
  expect(await start.exit).toMatchObject({ code: 0 });
});

it('takes the flags of a Compose service, and names all that it cannot take', inFull, async () => {
  const { ok, fails } = await workspace();
  const flags = (...names: string[]) => names.map((name) => `--node-flag ${name}`).join(' ');
  const usual = flags(
    'initial-cluster-token=tkn',
    'initial-cluster-state=new',
    'log-outputs=stderr',
  );
  const refused = flags('name=s1', 'data-dir=/etcd-data', 'cert-file=/certs/server.pem');
  for (const line of [
    `clusters create shop ${usual} ${refused}`,
    `run ${usual} ${refused} -- true`,
  ]) {
    expect(await fails(line, '--name')).toMatch(/--data-dir.*--cert-file/s);
  }
  const note =
    /^Warning: --initial-cluster-token, --initial-cluster-state, --log-outputs have no effect: .*\n$/;
  expect((await ok(`clusters create shop --nodes 1 ${usual}`)).stderr).toMatch(note);
  const again = await ok(`clusters set shop ${usual}`);
  expect(again.stderr).toMatch(note);
  expect(again.stdout).toContain('Flags:     none');
});

for (const [name, engine] of Object.entries({ bundled: 'bundled', etcd: findProgram('etcd') })) {
  it.skipIf(!engine)(
    `names our refusals and those of ${name} nodes in one attempt`,
    inFull,
    async () => {
      const { dir, port, start, ok, fails } = await workspace();
      const unknown = ['root-password=x', 'max-txn-ops=9', 'no-such-switch', 'snapshot-count=many'];
      const flags = (...names: string[]) => names.map((one) => `--node-flag ${one}`).join(' ');
      const all = flags('name=a', 'cert-file=/a', 'key-file=/b', ...unknown);
      await ok(`clusters create shop --nodes 1 --no-start --engine ${engine}`);
      for (const line of [
        `clusters create other --engine ${engine} ${all}`,
        `clusters set shop ${all}`,
        `up --data-dir refused --engine ${engine} ${all}`,
      ]) {
        const message = await fails(line, '--cert-file, --key-file cannot');
        expect(message).toMatch(/--name.*-root-password.*-no-such-switch.*-snapshot-count/s);
        expect(message).not.toContain('max-txn-ops');
      }
      expect(existsSync(join(dir, 'refused'))).toBe(false);
      const engineOnly = await fails(`clusters set shop ${flags(...unknown)}`, 'cannot start');
      expect(engineOnly).toMatch(/-root-password.*-no-such-switch.*-snapshot-count/s);
      const up = start(`up --nodes 1 --data-dir stored --port ${port} --engine ${engine}`);
      await up.firstLine();
      up.process.kill('SIGTERM');
      await up.exit;
      // Only etcd words its refusal like this.
      const ofStored = await fails(`up --data-dir stored ${all}`, '--cert-file, --key-file cannot');
      expect(ofStored.includes('flag provided but not defined')).toBe(name === 'etcd');
      if (name !== 'bundled') return;
      const misspelled = flags('max-txn-op=1', 'max-txn-ops=x');
      expect(await fails(`clusters set shop ${misspelled}`, 'Did you mean')).toMatch(
        /\?.*max-txn-ops/s,
      );
      const ofRun = await fails(`run ${all} -- true`, '--cert-file, --key-file have no effect');
      expect(ofRun).toMatch(/--name.*know --root-password, --no-such-switch;/s);
    },
  );
}

it('lets two clusters take turns on a port', inFull, async () => {
  const { port, ok, fails, mode } = await workspace();
  await ok(`clusters create shop --port ${port} --seed keys.json`);
  await fails(`clusters create blog --port ${port}`, 'in use by the cluster shop');
  await ok('clusters stop shop');
  await ok(`clusters create blog --port ${port}`);
  await fails('clusters start shop', 'in use by the cluster blog');
  await ok('clusters start shop --other-ports');
  expect([await mode(), await mode('--cluster blog')]).toEqual(['seeded', '']);
});

it(
  'keeps the certificates and authentication of a secured cluster in a reset',
  inFull,
  async () => {
    const { folder, ok, fails } = await workspace();
    await ok('clusters create shop --nodes 1');
    await ok('clusters secure shop --yes');
    const ca = await readFile(join(folder, 'tls', 'ca.pem'));
    const password = (await readFile(join(folder, 'tls', 'root-password'), 'utf8')).trim();
    await ok('clusters reset shop --seed keys.json --yes');
    expect(await readFile(join(folder, 'tls', 'ca.pem'))).toEqual(ca);
    await ok(`keys get /mode --user root --password=${password}`);
    await fails('keys get /mode --user root:wrong', 'password');

    // Changing root's password in the app deletes this file.
    await rm(join(folder, 'tls', 'root-password'));
    await ok('clusters snapshot shop earlier.db');
    for (const start of ['clusters start shop', 'nodes start shop n1']) {
      await ok('clusters stop shop');
      await ok('clusters reset shop --seed keys.json --yes');
      await ok(start);
      await fails('keys get /mode --user root:wrong', 'password');
    }

    // The snapshot has the earlier password, so the newly generated one is wrong.
    expect(await readdir(join(folder, 'tls'))).toContain('root-password');
    await ok('clusters reset shop --seed earlier.db --yes');
    expect(await readdir(join(folder, 'tls'))).not.toContain('root-password');
  },
);

it('seeds the cluster of up only once, and changes its settings later', inFull, async () => {
  const { port, start, ok, mode } = await workspace();
  for (const [i, value] of ['seeded', 'changed'].entries()) {
    const clientPort = port + 2 * i;
    // Another test could take a default peer port between the two runs.
    const ports = `${i === 0 ? '--base-port' : '--port'} ${clientPort}`;
    const up = start(`up --nodes 1 --seed keys.json ${ports} --node-flag max-txn-ops=20${i}`);
    await up.firstLine();
    expect(await mode(`--endpoints ${url(clientPort)}`)).toBe(value);
    await ok(`keys put /mode changed --endpoints ${url(clientPort)}`);
    up.process.kill('SIGTERM');
    expect((await up.exit).code).toBe(0);
  }
});

it('reports the options, flags and variables that cannot apply', async () => {
  const { ok, fails } = await workspace();
  await fails('run --engine etcd -- true', 'need the bundled node');
  await fails('clusters restore a.db shop --seed keys.json', 'the snapshot is the seed');
  const { stderr } = await ok('clusters create shop --no-start --node-flag enable-pprof', {
    ETCD_MAX_TXN_OPS: '9',
    ETCD_HOST: 'localhost',
    ETCD_BIN: '/usr/bin/etcd',
    ETCD_TEST_URL: 'http://127.0.0.1:2379',
  });
  expect(stderr).toContain('ignore ETCD_MAX_TXN_OPS. ');
  expect(stderr).toContain('--enable-pprof has no effect');
});

describe.skipIf(!has('etcdctl'))('a fault after etcdctl has enabled authentication', () => {
  it.each(['shop', 'up'])('logs in to %s with --user or ETCDCTL_USER', inFull, async (name) => {
    const { port, start, ok, fails } = await workspace();
    if (name === 'up') await start(`up --nodes 1 --port ${port}`).firstLine();
    else await ok(`clusters create shop --nodes 1 --port ${port}`);
    const ctl = (line: string) => etcdctl([url(port)], ...line.split(' '));
    for (const line of ['lease grant 600', 'user add root:pw', 'auth enable']) ctl(line);
    await fails(`fault lease-expires ${name} --user root:wrong`, 'password');
    expect((await ok(`fault lease-expires ${name} --user root:pw`)).stdout).toContain('expired: 1');
    ctl('lease grant 600 --user root:pw');
    await ok(`fault lease-expires ${name}`, { ETCDCTL_USER: 'root:pw' });
  });
});
