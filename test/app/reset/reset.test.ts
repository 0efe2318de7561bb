/** What clients see of a reset: the login that it keeps, the revision that it raises, and the notes on its seed. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { credentials, status } from '@grpc/grpc-js';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { PutRequest } from '#proto/etcd/rpc.ts';
import { KVClient } from '#remote/clients.ts';
import { builtEtcd, builtEtcdutl } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { goInformer } from '#test/support/lease-clients.ts';
import { findProgram } from '#test/support/programs/find.ts';
import { url } from '#test/support/tools.ts';
import { nodePids, requireBuild } from '../raftdeck.ts';
import { workspace } from './workspace.ts';

beforeAll(requireBuild);

const NEWEST = '3.7.4';
const ENGINES = {
  bundled: 'bundled',
  etcd: findProgram('etcd'),
  [`etcd ${NEWEST}`]: builtEtcdutl(NEWEST) && builtEtcd(NEWEST),
};
/** etcd takes a certificate without a name for an unknown user, and our node for a missing login. */
const DENIED = [status.PERMISSION_DENIED, status.INVALID_ARGUMENT];
const PUT = PutRequest.create({ key: Buffer.from('/anonymous') });

/** Keeps writing with the cluster's certificate for programs, and without a login. Returns the counts so far. */
function writeWithoutLogin(folder: string, ports: number[]) {
  const [ca, program] = ['ca', 'program'].map((name) =>
    readFileSync(join(folder, 'tls', `${name}.pem`)),
  );
  const counts = { accepted: 0, denied: 0 };
  const options = { 'grpc.initial_reconnect_backoff_ms': 20, 'grpc.max_reconnect_backoff_ms': 20 };
  for (const port of ports) {
    const tls = credentials.createSsl(ca, program, program);
    const client = new KVClient(`127.0.0.1:${port}`, tls, {
      ...options,
      'grpc.ssl_target_name_override': 'localhost',
    });
    const timer = setInterval(() => {
      client.put(PUT, (error) => {
        if (error === null) counts.accepted++;
        else if (DENIED.includes(error.code)) counts.denied++;
      });
    }, 30);
    onTestFinished(() => {
      clearInterval(timer);
      client.close();
    });
  }
  return counts;
}

for (const [name, engine] of Object.entries(ENGINES)) {
  describe.skipIf(!engine)(`a reset of ${name} nodes`, () => {
    it('serves no write without a login, whenever it is killed', {
      ...inFull,
      timeout: 600_000,
    }, async () => {
      const { dir, folder, port, start, ok, mode } = await workspace();
      await ok(`clusters create shop --engine ${engine} --port ${port} --seed keys.json --tls`);
      await ok('clusters secure shop --yes');
      const counts = writeWithoutLogin(folder, [port, port + 2, port + 4]);
      const dataDir = () =>
        JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8')).nodes[0].dataDir;
      const has = (parent: string, start: string) =>
        readdirSync(parent).some((entry) => entry.startsWith(start));
      const passwordFile = join(folder, 'tls', 'root-password');
      const putAsRoot = () =>
        ok(
          `keys put /mode root --user root --password=${readFileSync(passwordFile, 'utf8').trim()}`,
        );
      const running = async () => (await nodePids(folder)).length;
      const steps: Record<string, (hasSwitched: boolean) => Promise<boolean>> = {
        'the seed is read': async () => has(join(dir, 'data'), '.trial-node-'),
        'the nodes stop': async () => (await running()) < 3,
        'the data is staged': async () => has(folder, 'restor'),
        'the definition changes': async (hasSwitched) => hasSwitched,
        'a new node runs': async (hasSwitched) => hasSwitched && (await running()) > 0,
        'all new nodes run': async (hasSwitched) => hasSwitched && (await running()) === 3,
      };
      for (const [step, isReached] of Object.entries(steps)) {
        await ok('keys put /mode spoiled');
        // As after a change of root's password, so that the reset generates another.
        await rm(passwordFile, { force: true });
        const before = dataDir();
        const reset = start('clusters reset shop --yes');
        const hasEnded = () => reset.process.exitCode !== null;
        await until(step, async () => hasEnded() || isReached(dataDir() !== before));
        reset.process.kill('SIGKILL');
        await reset.exit;
        const { denied } = counts;
        // Nothing repairs the cluster here, so the nodes that run must reject the writes themselves.
        if ((await running()) === 3 && dataDir() !== before) {
          await until('a write is denied', () => counts.denied > denied + 3);
        }
        await ok('clusters start shop');
        expect(await mode(), step).toBe(dataDir() === before ? 'spoiled' : 'seeded');
        expect(existsSync(passwordFile), step).toBe(dataDir() !== before);
        if (dataDir() !== before) await putAsRoot();
        expect(counts.accepted, step).toBe(0);
        expect(await nodePids(dir), step).toHaveLength(3);
        expect(has(folder, 'restor'), step).toBe(false);
      }
      await ok('clusters reset shop --empty --raise-revision --yes');
      const { denied } = counts;
      await until('a write is denied', () => counts.denied > denied + 3);
      expect(counts.accepted).toBe(0);
      await putAsRoot();
    });

    it('raises the revision above that of all earlier data', {
      ...inFull,
      timeout: 300_000,
    }, async () => {
      const { folder, ok, fails } = await workspace();
      const revision = async () =>
        JSON.parse((await ok('clusters status shop --json')).stdout).revision;
      const reset = (more = '') => ok(`clusters reset shop --yes${more}`);
      const damage = async () => {
        await ok('clusters stop shop');
        const { nodes } = JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8'));
        const snap = join(folder, nodes[0].dataDir, 'member', 'snap');
        await mkdir(snap, { recursive: true });
        await writeFile(join(snap, 'db'), 'damaged');
      };
      await ok(`clusters create shop --nodes 1 --engine ${engine}`);
      await reset();
      for (const before of [async () => {}, () => ok('nodes kill shop n1'), damage]) {
        await ok('keys put /mode written');
        const served = await revision();
        await before();
        if (before === damage) await fails('clusters reset shop --yes', '--no-raise-revision');
        await reset(' --no-raise-revision');
        await reset(' --no-raise-revision');
        await reset();
        await ok('clusters start shop');
        expect(await revision()).toBeGreaterThan(served + 900_000);
      }
    });

    it.skipIf(!findProgram('etcdctl'))(
      'reports that it turns off authentication',
      inFull,
      async () => {
        const { dir, port, ok } = await workspace();
        const enableAuth = () => {
          for (const args of ['user add root:pw', 'auth enable']) {
            execFileSync(
              findProgram('etcdctl') ?? '',
              ['--endpoints', url(port), ...args.split(' ')],
              { stdio: 'ignore' },
            );
          }
        };
        const notes = async (more = '') => (await ok(`clusters reset shop --yes${more}`)).stderr;
        const warning = 'the reset turned off authentication';
        await ok(`clusters create shop --nodes 1 --engine ${engine} --port ${port}`);
        expect(await notes()).not.toContain(warning);
        enableAuth();
        const { stderr } = await ok('clusters set shop --quota-backend-bytes 9000000000');
        const [, disarm] = /run: \S*raftdeck (storage disarm .*)/.exec(stderr) ?? [];
        for (const _ of [1, 2]) await ok(`${disarm}`, { ETCDCTL_PASSWORD: 'pw' });
        await ok('clusters snapshot shop users.db --user root:pw');
        expect(await notes(` --seed ${join(dir, 'users.db')}`)).not.toContain(warning);
        expect(await notes(' --seed keys.json')).toContain(warning);
        enableAuth();
        await ok('clusters stop shop');
        expect(await notes(' --no-raise-revision')).toContain(warning);
      },
    );

    it.skipIf(!goInformer())("makes etcd's Go client list again", inFull, async () => {
      const { dir, port, ok, fails } = await workspace();
      await writeFile(join(dir, 'config.json'), '{"/config/currency": "EUR"}');
      await ok(
        `clusters create shop --nodes 1 --engine ${engine} --port ${port} --seed config.json`,
      );
      const informer = spawn(goInformer() ?? '', [url(port)], {
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      onTestFinished(() => void informer.kill('SIGKILL'));
      const lines: string[] = [];
      createInterface(informer.stdout).on('line', (line) => lines.push(line));
      const sees = (currency?: string) =>
        until(
          `the client sees ${currency}`,
          () => lines.at(-1) === JSON.stringify({ '/config/currency': currency }),
        );
      const put = async (currency: string) => {
        await ok(`keys put /config/currency ${currency}`);
        await sees(currency);
      };
      const reset = (more = '') => ok(`clusters reset shop --yes${more}`);

      await put('CHF');
      await ok('keys put /config/deleted 1');
      await ok('keys delete /config/deleted');
      await ok('clusters snapshot shop history.db');
      await put('spoiled');
      await reset();
      await sees('EUR');
      await put('USD');
      await reset(' --seed history.db');
      await sees('CHF');
      await fails('keys get /config/currency --rev 2', 'compacted');
      await ok('clusters stop shop');
      await reset();
      await reset(' --empty');
      await ok('clusters start shop');
      await sees(undefined);
      await put('JPY');
      expect(lines.filter((line) => line === 'compacted')).toHaveLength(3);
    });
  });
}

it.skipIf(process.platform === 'win32')(
  'reports which data an interrupted reset has left',
  inFull,
  async () => {
    const { dir, folder, start, ok, mode } = await workspace();
    await ok('clusters create shop --nodes 1 --seed keys.json');
    await ok('keys put /mode spoiled');
    for (const [parent, name] of [
      [join(dir, 'data'), '.trial-node-'],
      [folder, 'restor'],
    ] as const) {
      const reset = start('clusters reset shop --yes');
      await until(name, () => readdirSync(parent).some((entry) => entry.startsWith(name)));
      reset.process.kill('SIGTERM');
      const { stderr } = await reset.exit;
      expect(stderr).toMatch(/^The reset was interrupted\. /);
      // Otherwise a shell would continue its script after Ctrl-C.
      expect(reset.process.signalCode).toBe('SIGTERM');
      await ok(/run: \S*raftdeck (.*)/.exec(stderr)?.[1] ?? '');
      expect(await mode()).toBe(stderr.includes('keeps its old data') ? 'spoiled' : 'seeded');
      expect(await nodePids(dir)).toHaveLength(1);
    }
  },
);

it.skipIf(!ENGINES.etcd)('names the program that a lone etcd binary lacks', inFull, async () => {
  const { dir, ok, fails } = await workspace();
  await writeFile(join(dir, 'etcd'), `#!/bin/sh\nexec '${ENGINES.etcd}' "$@"\n`, { mode: 0o755 });
  await ok('clusters create shop --nodes 1 --engine ./etcd');
  await fails('clusters reset shop --yes', 'hint: Install etcdutl');
  await fails('clusters reset shop --yes', 'add --no-raise-revision');
  await ok('clusters reset shop --no-raise-revision --yes');
});

it('prints the number of keys and the notes of an import for a seed', inFull, async () => {
  const { dir, ok } = await workspace();
  await writeFile(join(dir, 'router.yaml'), 'router:\n  rule: a\n  tls: {}\n');
  await writeFile(join(dir, 'leader.jsonl'), '{"key":"/leader","value":"a","lease":"5a"}\n');
  await writeFile(join(dir, 'empty.yaml'), '');
  const notes = async (line: string) => (await ok(line)).stderr;
  const router = /^The seed has 1 key\. Read as YAML\.\nLeft out: .*tls/;
  expect(await notes('clusters create shop --nodes 1 --seed router.yaml')).toMatch(router);
  expect(await notes('run --seed router.yaml -- true')).toMatch(router);
  await ok('clusters snapshot shop one.db');
  expect(await notes('run --seed one.db -- true')).toBe('The seed has 1 key.\n');
  const reset = (file: string) => notes(`clusters reset shop --seed ${file} --yes`);
  expect(await reset('one.db')).toMatch(/^The seed has 1 key\.\n/);
  expect(await reset('leader.jsonl')).toContain('Skipped 1 key that had a lease');
  expect(await reset('empty.yaml')).toContain('Warning: the file contains no keys');
});

it('keeps its waiting data and its seed if the project is moved or linked', inFull, async () => {
  const { dir, ok } = await workspace();
  await mkdir(join(dir, 'one'));
  await rename(join(dir, 'keys.json'), join(dir, 'one', 'keys.json'));
  await ok('clusters create shop --nodes 1 --seed one/keys.json --no-start --data-dir one/data');
  await rename(join(dir, 'one'), join(dir, 'two'));
  await ok('clusters reset shop --yes --data-dir two/data');
  await symlink(join(dir, 'two'), join(dir, 'link'), 'junction');
  await ok('clusters start shop --data-dir link/data');
  expect((await ok('keys get /mode --data-dir link/data')).stdout.trim()).toBe('seeded');
});
