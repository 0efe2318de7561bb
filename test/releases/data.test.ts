/** Opens the data of every release with the current build, and checks that nothing is lost. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ownOrigin } from '#base/fs/liveness.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { SeriesRecord } from '#services/backups/series-record.ts';
import { ROOT } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { unpack, withPaths } from './data-folder.ts';
import { backupCommand, backupFolder, readLaterData } from './later-data.ts';
import { lossyClusterId, readLossyKeys, startLossyCluster } from './lossy-cluster.ts';
import { LOSSY_KEYS, lossyFlags } from './lossy-data.ts';
import { movedCommand, peerPortsOf, SERVED_REVISION } from './moved-data.ts';
import { distantFlags, OVERLAPPED, readKeptFolder } from './overlap-data.ts';
import { AppProgram, command, type Reply, startCommand, startUp } from './program.ts';
import {
  queueBackupCommand,
  queueBackupFolder,
  readWorkspace,
  WATCHED,
  watchCommand,
} from './progress-data.ts';
import { APP_QUERIES, CLUSTER_QUERIES, keysThenAndNow, started, until } from './queries.ts';
import { RELEASES } from './releases.ts';
import { keysOfUp, type Responses } from './responses.ts';
import {
  addressFlags,
  asWrittenByElectron,
  keysBelow,
  MANY,
  numberedKeys,
  PASSPHRASE,
  PROXY_PORT,
  SECURED,
  SECURED_QUERIES,
  tlsFolder,
} from './secured.ts';
import { SEED_KEYS, SETUP_PORTS, setupCommand, setupFolder } from './setup-data.ts';
import {
  projectCommand,
  projectFolder,
  RAISED_QUOTA_BYTES,
  STAGED_PORTS,
  stagedClusterDir,
} from './staged-data.ts';
import {
  folderOf,
  readFolder,
  readOperationIds,
  UNFINISHED,
  unfinishedDataDir,
} from './unfinished-data.ts';

/** `--raise-revision` adds at least this much. */
const RAISE = 1_000_000;
const HERE = import.meta.dirname;

/** The gate opens the oldest data, which needs every migration, and the newest, which has every format. */
const IN_GATE = [RELEASES[0], RELEASES.at(-1)];

for (const release of RELEASES) {
  const tier = IN_GATE.includes(release) ? {} : inFull;
  describe(`data written by release ${release}`, tier, () => describeData(release));
}

/** Makes the claims of the killed commands this machine's, as they are for a user. Another machine's pids prove nothing. */
function moveClaimsHere(home: string): void {
  const { host, machine } = ownOrigin();
  for (const path of readdirSync(home, { recursive: true, encoding: 'utf8' })) {
    if (!/claim-[\w-]+[\\/]LOCK$/.test(path)) continue;
    const holder = JSON.parse(readFileSync(join(home, path), 'utf8'));
    writeFileSync(join(home, path), JSON.stringify({ ...holder, host, machine }));
  }
}

function describeData(release: string): void {
  const home = mkdtempSync(join(tmpdir(), 'raftdeck-release-'));
  const recorded = readFileSync(join(HERE, release, 'answers.json'), 'utf8');
  const then = JSON.parse(withPaths(recorded, home)) as Responses;
  const isFirst = then.secured === undefined;
  const isSinceFifth = then.keptFolder !== undefined;
  let app: AppProgram;

  beforeAll(async () => {
    unpack(join(HERE, release, 'data'), home);
    moveClaimsHere(home);
    for (const id of release === '2' ? ['b1', 'b3'] : []) asWrittenByElectron(home, id);
    app = await AppProgram.start(ROOT, join(home, 'app'));
    if (!isFirst) await app.call('secrets.unlock', { passphrase: PASSPHRASE });
  });
  afterAll(async () => {
    await app?.stop();
    rmSync(home, { recursive: true, force: true });
  });

  it.each(Object.entries(APP_QUERIES))('has its %s', async (name, ask) => {
    expect(await ask(app)).toMatchObject(then.app[name]);
  });

  describe.each(Object.keys(then.clusters))('the cluster %s', (clusterId) => {
    beforeAll(() => started(app, clusterId));

    it.each(Object.entries(CLUSTER_QUERIES))('has its %s', async (name, ask) => {
      expect(await ask(app, clusterId)).toMatchObject(then.clusters[clusterId]?.[name]);
    });

    it('accepts writes', async () => {
      const [key, value] = [Buffer.from('/today'), Buffer.from('new')];
      const { revision } = await app.call('keys.put', { clusterId, key, value });
      const found = await app.call('keys.get', { clusterId, key });
      expect([found.modRevision, String(found.value)]).toEqual([revision, 'new']);
    });
  });

  describe.each(isFirst ? [] : [SECURED.clusterId])('the %s cluster', (clusterId) => {
    beforeAll(() => started(app, clusterId));

    it.each(Object.entries(SECURED_QUERIES))('has its %s', async (name, ask) => {
      expect(await ask(app)).toMatchObject(then.secured?.[name]);
    });

    it.runIf(hasOpenssl)('renews its certificates so that strict verifiers accept them', () => {
      const files = ['node.pem', 'client.pem', 'program.pem'];
      const args = ['verify', '-x509_strict', '-CAfile', 'ca.pem', ...files];
      const output = execFileSync('openssl', args, { cwd: tlsFolder(home), encoding: 'utf8' });
      expect(output).toBe(files.map((file) => `${file}: OK\n`).join(''));
    });

    // Each step has a stream or a verb, and the number of keys that it leaves.
    it.each([
      ['undoes a finished delete', 'b1', '/deleted/', { 'keys.bulkUndo': 3 }],
      ['undoes a finished import', 'b2', '/imported/', { 'keys.bulkUndo': 0 }],
      [
        'resumes and then undoes a cancelled import',
        'b3',
        '/resumed/',
        { 'keys.resume': MANY, 'keys.bulkUndo': 0 },
      ],
      ['undoes a cancelled move', 'b4', '/moved/', { 'keys.bulkUndo': MANY }],
    ])('%s', async (_, id, prefix, steps) => {
      for (const [stream, count] of Object.entries(steps)) {
        const progress = await app.follow(stream, { clusterId, id });
        expect(progress.at(-1)).toMatchObject({ ended: 'done', conflicts: 0 });
        expect(await keysBelow(app, prefix)).toEqual(numberedKeys(prefix, count));
      }
    });

    it.each([
      ['undoes a finished command', 'b1', '/cli-deleted/', { undo: 3 }],
      ['resumes and then undoes a killed command', 'b2', '/cli-killed/', { resume: 0, undo: MANY }],
    ])('%s, with the cluster selected by its address', async (_, id, prefix, steps) => {
      for (const [verb, count] of Object.entries(steps)) {
        await command(ROOT, ['keys', verb, id, ...addressFlags(home)]);
        expect(await keysBelow(app, prefix)).toEqual(numberedKeys(prefix, count));
      }
    });

    it.each(
      then.later === undefined
        ? []
        : [
            ['an edit', 'b5', '/edited/'],
            ['a copy from another cluster', 'b6', '/orders/'],
          ],
    )('undoes %s', async (_, id, prefix) => {
      expect(await keysBelow(app, prefix)).not.toEqual({});
      await app.follow('keys.bulkUndo', { clusterId, id });
      expect(await keysBelow(app, prefix)).toEqual({});
    });

    it.each(
      isSinceFifth
        ? [
            ['undoes', 'b1', OVERLAPPED[0], { undo: MANY }],
            ['resumes and then undoes', 'b2', OVERLAPPED[1], { resume: 0, undo: MANY }],
          ]
        : [],
    )(
      '%s a command that was killed with several writes in flight',
      async (_, id, prefix, steps) => {
        for (const [verb, count] of Object.entries(steps)) {
          await command(ROOT, ['keys', verb, id, ...distantFlags(home)]);
          expect(await keysBelow(app, prefix)).toEqual(numberedKeys(prefix, count));
        }
      },
    );

    it('accepts the password of a user', async () => {
      await app.call('users.logIn', { clusterId, name: 'ann', password: 'änn' });
      expect(await app.call('users.table', { clusterId })).toMatchObject({ me: 'ann' });
    });
  });

  describe.runIf(Number(release) >= 6)('journals with lost and oversized writes', () => {
    beforeAll(async () => (await until(() => startLossyCluster(ROOT, home))).stop);

    it.each([
      ['undoes a deletion whose count is unverified', 'undo', 'b1', '/unverified/', LOSSY_KEYS],
      ['resumes a copy with an undecided write', 'resume', 'b2', '/undecided/', LOSSY_KEYS],
      ['undoes a deletion that skipped an oversized key', 'undo', 'b3', '/skipped/', LOSSY_KEYS],
      ['resumes an undo that holds an oversized key', 'resume', 'b5', '/held/', LOSSY_KEYS],
      ['completes a half-finished undo', 'undo', 'b6', '/half/', LOSSY_KEYS],
      ['restores all keys after a reverted half undo', 'undo', 'b8', '/reverted/', LOSSY_KEYS],
    ])('%s', async (_, verb, id, prefix, count) => {
      await command(ROOT, ['keys', verb, id, ...lossyFlags(home)]);
      expect(await readLossyKeys(prefix)).toEqual(numberedKeys(prefix, count));
    });

    it('does not repeat a lost write whose keys another client has deleted', async () => {
      await command(ROOT, ['keys', 'resume', 'b11', ...lossyFlags(home)]);
      const keys = Object.keys(await readLossyKeys('/consumed/'));
      // One transaction copies 64 keys, because each takes two conditions.
      expect(keys).toEqual(Object.keys(numberedKeys('/consumed/', LOSSY_KEYS)).slice(64));
    });

    describe.runIf(Number(release) >= 13)('and those of killed operations', () => {
      let other: AppProgram;
      beforeAll(async () => {
        other = await AppProgram.start(ROOT, unfinishedDataDir(home));
        return () => other.stop();
      });
      const finish = async (stream: string, folder: string) => {
        const id = readOperationIds(home)[folder];
        const progress = await other.follow(stream, { clusterId: await lossyClusterId(other), id });
        expect(progress.at(-1)).toMatchObject({ ended: 'done', conflicts: 0 });
        return readFolder(folder);
      };

      it.each(UNFINISHED)('resumes $name', async ({ name, after }) => {
        expect(await finish('keys.resume', folderOf(name, 'resume'))).toEqual(after);
      });

      it.each(UNFINISHED)('undoes $name', async ({ name, before }) => {
        expect(await finish('keys.bulkUndo', folderOf(name, 'undo'))).toEqual(before);
      });
    });
  });

  describe.each(then.later === undefined ? [] : [then.later])('backups and schemas', (later) => {
    it('are read as before', async () => {
      expect(await readLaterData(app)).toMatchObject(later);
    });

    it.runIf(Number(release) >= 13)('have their number of keys recorded', async () => {
      const name = basename(later.backups.last.file);
      const series = join(backupFolder(home), name.replace(/-\d{8}T.*/, ''));
      const record = await SeriesRecord.read(join(home, 'app'), series);
      // No file has this path, so the number cannot come from the backup.
      expect(await record.countPermanentKeys(join(home, name))).toBe(8);
    });

    it('count older backups towards --keep', async () => {
      const { file, deleted } = await command(ROOT, backupCommand(home, 2));
      const kept = readdirSync(backupFolder(home)).filter((name) => name.endsWith('.db'));
      expect(deleted).toHaveLength(1);
      expect(kept.sort()).toEqual([basename(later.backups.last.file), basename(file)]);
    });
  });

  describe.skipIf(then.workspace === undefined)('saved progress', () => {
    it('includes the workspace', async () => {
      expect(await readWorkspace(app)).toEqual(then.workspace);
    });

    it('resumes a watch at the first change that it has not printed', async () => {
      await started(app, 'orders');
      const watch = await startCommand(ROOT, watchCommand(home), ['--', 'true']);
      await watch.stop();
      expect(watch.printed).toMatchObject({ type: 'delete', key: `${WATCHED}a` });
    });

    it('deletes an expired backup whose successor is known only from their origins', async () => {
      await started(app, 'journal');
      const [oldest] = readdirSync(queueBackupFolder(home)).sort();
      const { deleted } = await command(ROOT, queueBackupCommand(home));
      expect(deleted.map((path: string) => basename(path))).toEqual([oldest]);
    });
  });

  describe.runIf(Number(release) >= 9)('flags, seeds and resets', () => {
    // The definitions name their snapshots by absolute paths, which a move makes stale.
    const moved = join(home, 'relocated');
    beforeAll(() => {
      mkdirSync(moved);
      renameSync(setupFolder(home), setupFolder(moved));
    });
    const run = (...args: string[]) => setupCommand(ROOT, moved, ...args);
    const read = async (key: string, id: string) =>
      (await run('keys', 'get', key, '--cluster', id)).value;
    const start = async (id: string) => {
      onTestFinished(() => run('clusters', 'stop', id));
      await until(() => run('clusters', 'start', id));
    };

    it('keeps the flags, the data since a reset, and the seed with its encoding', async () => {
      await start('flagged');
      expect((await run('clusters', 'set', 'flagged')).flags).toEqual(['--max-txn-ops=200']);
      expect(await read('/config/currency', 'flagged')).toBe('USD');
      await run('clusters', 'reset', 'flagged', '--yes');
      for (const [key, value] of Object.entries(SEED_KEYS)) {
        expect(await read(key, 'flagged')).toBe(value);
      }
    });

    it('loads the seed of a cluster that has never started', async () => {
      await start('waiting');
      expect(await read('/config/city', 'waiting')).toBe('Köln');
    });

    it('completes the securing that a reset has left pending', async () => {
      await start('securing');
      expect(await read('/config/city', 'securing')).toBe('Köln');
      const tls = join(setupFolder(moved), 'clusters/securing/tls');
      const [ca, program] = [join(tls, 'ca.pem'), join(tls, 'program.pem')];
      const address = ['--endpoints', `https://127.0.0.1:${SETUP_PORTS.securing}`];
      const anonymous = [...address, '--cacert', ca, '--cert', program, '--key', program];
      const elsewhere = ['--data-dir', join(home, 'cli')];
      await expect(
        command(ROOT, ['keys', 'put', '/open', 'yes', ...anonymous, ...elsewhere]),
      ).rejects.toThrow(/log ?in|user name/i);
    });
  });

  describe.runIf(Number(release) >= 10)('a project folder that has been moved', () => {
    const moved = join(home, 'elsewhere');
    beforeAll(() => {
      mkdirSync(moved);
      renameSync(projectFolder(home), projectFolder(moved));
    });
    const run = (...args: string[]) => projectCommand(ROOT, moved, ...args);
    const start = async (id: string) => {
      onTestFinished(() => run('clusters', 'stop', id));
      await until(() => run('clusters', 'start', id));
    };

    it('keeps a raised quota, and finds the seed next to the data folder', async () => {
      const read = async () =>
        (await run('keys', 'get', '/config/currency', '--cluster', 'movable')).value;
      await start('movable');
      expect((await run('clusters', 'set', 'movable')).quotaBytes).toBe(RAISED_QUOTA_BYTES);
      expect(await read()).toBe('USD');
      await run('clusters', 'reset', 'movable', '--yes');
      expect(await read()).toBe('EUR');
    });

    it('stores the root password that an interrupted reset has staged', async () => {
      await start('staged');
      const tls = join(stagedClusterDir(moved), 'tls');
      const [ca, program] = [join(tls, 'ca.pem'), join(tls, 'program.pem')];
      const password = readFileSync(join(tls, 'root-password'), 'utf8').trim();
      const { value } = await command(ROOT, [
        ...['keys', 'get', '/config/currency', '--user', `root:${password}`],
        ...['--endpoints', `https://127.0.0.1:${STAGED_PORTS.staged}`],
        ...['--cacert', ca, '--cert', program, '--key', program, '--data-dir', join(home, 'cli')],
      ]);
      expect(value).toBe('EUR');
    });
  });

  describe.runIf(Number(release) >= 11)('clusters whose peer ports were taken', () => {
    const run = (...args: string[]) => movedCommand(ROOT, home, ...args);
    const start = async (id: string) => {
      onTestFinished(() => run('clusters', 'stop', id));
      await until(() => run('clusters', 'start', id));
    };

    it('starts on the moved port, and resets above the revision that was served', async () => {
      await start('moved');
      expect((await run('keys', 'get', '/after-reset', '--cluster', 'moved')).value).toBe('kept');
      await run('clusters', 'reset', 'moved', '--raise-revision', '--yes');
      await run('keys', 'put', '/new', 'yes', '--cluster', 'moved');
      const { modRevision } = await run('keys', 'get', '/new', '--cluster', 'moved');
      expect(modRevision).toBeGreaterThan(RAISE + SERVED_REVISION);
    });

    it('completes a move that waited for a quorum', async () => {
      const before = await peerPortsOf(home, 'waiting');
      // The cluster `orders` may have one of these ports, and that node then moves first.
      await start('waiting');
      await run('clusters', 'stop', 'waiting');
      await start('waiting');
      const after = await peerPortsOf(home, 'waiting');
      expect(after.filter((port) => before.includes(port))).toEqual([]);
      expect((await run('keys', 'get', '/before-move', '--cluster', 'waiting')).value).toBe('kept');
    });
  });

  it.skipIf(isFirst)('the password of a proxy is still used', async () => {
    const proxy = createServer().listen(PROXY_PORT, '127.0.0.1');
    const clusters: Reply[] = await app.call('clusters.list');
    const { id: clusterId } = clusters.find(({ name }) => name === 'By proxy');
    const { endpoints, via } = await app.call('profiles.get', { clusterId });
    const tested = app.call('clusters.testEndpoints', { clusterId, endpoints, via });
    const [request, socket] = await once(proxy, 'connect');
    socket.destroy();
    proxy.close();
    await tested;
    expect(request.headers['proxy-authorization']).toBe(`Basic ${btoa('jo:sesame')}`);
  });

  it.runIf(isSinceFifth)('the folder of a failed test opens with its requests', async () => {
    expect(await readKeptFolder(app, home)).toMatchObject(then.keptFolder);
  });

  it('its snapshot can be restored', async () => {
    const restoreFrom = join(home, 'files', 'orders.db');
    const basePort = await freeBasePort(2);
    const input = { name: 'Restored', nodes: 1, basePort, restoreFrom };
    const { id } = await app.call('clusters.createLocal', input);
    await started(app, id);
    for (const name of ['keys at the oldest and the newest revision', 'leases']) {
      const response = await CLUSTER_QUERIES[name]?.(app, id);
      expect(response).toMatchObject(then.clusters.copy?.[name]);
    }
  });

  it.each(['jsonl', 'yaml'])('its keys can be imported from %s', async (format) => {
    const cluster = { name: `From ${format}`, nodes: 1, basePort: await freeBasePort(2) };
    const { id: clusterId } = await app.call('clusters.createLocal', cluster);
    await started(app, clusterId);
    await importKeys(app, clusterId, format, join(home, 'files', `orders.${format}`));
    expect(newest(await keysThenAndNow(app, clusterId))).toEqual(
      newest(then.clusters.orders?.['keys at the oldest and the newest revision']),
    );
  });

  it('its connections file can be imported', async () => {
    const text = readFileSync(join(home, 'files', 'profiles.json'), 'utf8');
    const { names } = await app.call('profiles.import', { text });
    const profiles = await APP_QUERIES['profiles of remote clusters']?.(app);
    const imported = profiles.filter(({ name }: Reply) => names.includes(name));
    const endpoints = (some: Reply[]) => some.map((profile) => profile.endpoints).sort();
    expect(endpoints(imported)).toEqual(endpoints(then.app['profiles of remote clusters']));
  });

  it('passwords and pasted certificates are still used', async () => {
    const clusters: Reply[] = await app.call('clusters.list');
    const { id: clusterId } = clusters.find(({ name }) => name === 'By pasted texts');
    const { seen, port, close } = await signInServer(join(home, 'files'));
    const kept = { kind: 'kept' };
    await app.call('clusters.testEndpoints', {
      clusterId,
      endpoints: [`https://127.0.0.1:${port}`],
      tls: { ca: kept, cert: kept, key: kept },
      user: { name: 'root' },
    });
    close();
    expect(seen).toEqual([{ name: 'root', password: 'pässword' }]);
  });

  it.runIf(isFirst)(
    'passwords and pasted keys are removed from disk once in-memory storage is chosen',
    async () => {
      const texts = () => {
        const files = readdirSync(join(home, 'app')).filter((name) => name.endsWith('.json'));
        return files.map((name) => readFileSync(join(home, 'app', name), 'utf8')).join('\n');
      };
      expect(texts()).toMatch(/pässword/);
      await app.call('secrets.keep', { keeping: 'memory' });
      expect(texts()).not.toMatch(/pässword|PRIVATE KEY/);
    },
  );

  it('the data folder of `raftdeck up` starts with its keys', async () => {
    const up = await until(() => startUp(ROOT, ['--data-dir', join(home, 'up')]));
    const keys = await until(() => keysOfUp(app));
    await up.stop();
    expect(keys).toMatchObject(then.up);
  });
}

async function importKeys(app: AppProgram, clusterId: string, format: string, file: string) {
  const { id } = await app.call('keys.importOpen', { clusterId, format });
  await app.call('keys.importChunk', { clusterId, id, bytes: readFileSync(file) });
  const how = { clusterId, id, rules: { overwrite: true, includesLeased: true } };
  const [check] = (await app.follow('keys.importCheck', how)).slice(-1);
  expect(check).toMatchObject({ faults: [], conflicts: 0, isDone: true });
  const [run] = (await app.follow('keys.importRun', { ...how, revision: check.revision })).slice(
    -1,
  );
  expect(run).toMatchObject({ ended: 'done' });
}

/** Returns only the latest keys and values, which is all that an import preserves. */
function newest(revisions: Record<string, Reply>): [string, string][] {
  const [last] = Object.values(revisions).slice(-1);
  return last.keys.map(({ key, value }: Reply) => [key, value]);
}

/** Starts a fake etcd that requires a client certificate and records each login. */
async function signInServer(files: string) {
  const cert = readFileSync(join(files, 'tls.crt'));
  const pair = { cert_chain: cert, private_key: readFileSync(join(files, 'tls.key')) };
  const seen: { name: string; password: string }[] = [];
  const server = new Server();
  server.addService(AuthService, {
    authenticate({ request }: Reply, done: (error: Error) => void) {
      seen.push({ name: request.name, password: request.password });
      done(new Error('that is all'));
    },
  });
  const port = await new Promise<number>((resolve, reject) => {
    const credentials = ServerCredentials.createSsl(cert, [pair], true);
    server.bindAsync('127.0.0.1:0', credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  return { seen, port, close: () => server.forceShutdown() };
}
