/** However an import ends, the data folder and the temporary folder keep no copy of its file. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { passes, until } from '#base/testing/wait.ts';
import { type ContractClient, clientOf } from '#hosts/control/client.ts';
import { ControlServer } from '#hosts/control/server.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import type { App } from '#services/app/app.ts';
import { openApp } from '#services/testing/client.ts';
import { startMember, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

const SECRET = 'correct-horse-battery';

let etcd: TestMember;
let home: string;
let dataDir: string;
let app: App;
let client: ContractClient;
let clusterId: string;
let fileCount = 0;

/** Each file has a new key, so that its import changes something. */
const newFile = () => `{"key":"/password/${++fileCount}","value":"${SECRET}"}\n`;
const copies = () => spawnSync('grep', ['-rl', SECRET, home], { encoding: 'utf8' }).stdout;

async function startApp(): Promise<void> {
  app = await openApp(dataDir);
  client = clientOf(app);
}

/** Stages and checks a file like a client that never calls keys.importClose. */
async function stage(text = newFile()) {
  const { id } = await client.call('keys.importOpen', { clusterId, format: 'jsonl' });
  await client.call('keys.importChunk', { clusterId, id, bytes: Buffer.from(text) });
  const input = { clusterId, id, rules: { overwrite: true }, revision: 0 };
  await client.follow(
    'keys.importCheck',
    { clusterId, id, rules: { overwrite: true } },
    (check) => {
      input.revision = check.revision;
      return false;
    },
  );
  expect(copies()).not.toBe('');
  return input;
}

const runImport = async (text?: string) =>
  client.follow('keys.importRun', await stage(text), () => false);

/** Kills `raftdeck keys import` while it waits for the rest of its file. */
async function killImport(...flags: string[]): Promise<void> {
  const pipe = join(await tempDir(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const writer = await open(pipe, 'r+');
  await writer.write(newFile());
  const command = raftdeck(['keys', 'import', pipe, '--data-dir', dataDir, ...flags]);
  await until(
    'a copy exists',
    passes(() => copies() !== '' || command.process.exitCode !== null),
  );
  command.process.kill('SIGKILL');
  expect(await command.exit).toMatchObject({ signal: 'SIGKILL' });
  await writer.close();
}

describe('no copy of an imported file remains', inFull, () => {
  beforeAll(async () => {
    requireBuild();
    etcd = await startMember(ANY_ENGINE);
  });
  afterAll(() => etcd?.dispose());
  beforeEach(async () => {
    home = await tempDir();
    dataDir = join(home, 'data');
    await mkdir(join(home, 'tmp'));
    vi.stubEnv('TMPDIR', join(home, 'tmp'));
    await startApp();
    const connection = { name: 'shop', endpoints: [etcd.clientUrl] };
    clusterId = (await client.call('clusters.addRemote', connection)).id;
    return async () => {
      vi.unstubAllEnvs();
      await app.close();
    };
  });

  it.each<[string, () => Promise<unknown>]>([
    ['a dry run whose client disconnects', () => stage().then(() => client.close())],
    [
      'a refused file whose client disconnects',
      async () => {
        await expect(runImport(`${newFile()}{"broken"\n`)).rejects.toThrow();
        client.close();
      },
    ],
    [
      'a client that disconnects while the file is uploaded and read',
      async () => {
        const { id } = await stage();
        const bytes = Buffer.from(newFile());
        client.call('keys.importChunk', { clusterId, id, bytes }).catch(() => {});
        const check = { clusterId, id, rules: { overwrite: true }, prefix: Buffer.from('/other') };
        client.follow('keys.importCheck', check, () => false).catch(() => {});
        client.close();
      },
    ],
    ['another file', () => stage().then(() => client.call('keys.importOpen', { clusterId }))],
    [
      'a dismissed operation',
      () => runImport().then(() => client.call('keys.forget', { clusterId, id: 'b1' })),
    ],
    [
      'an unreadable operation that a command refuses to undo, and dismisses',
      async () => {
        await app.close();
        await mkdir(join(dataDir, 'operations', clusterId), { recursive: true });
        await writeFile(join(dataDir, 'operations', clusterId, 'b1.journal'), newFile());
        const keys = (verb: string) => raftdeck(['keys', verb, 'b1', '--data-dir', dataDir]).exit;
        const stderr = expect.stringContaining('cannot read the journal');
        expect(await keys('undo')).toMatchObject({ code: 1, stderr });
        expect(await keys('forget')).toMatchObject({ code: 0 });
        await startApp();
      },
    ],
    [
      'a deleted connection',
      () =>
        runImport().then(() => client.call('clusters.remove', { clusterId, deleteData: false })),
    ],
    [
      'a killed command that uses the open app',
      async () => {
        const control = await ControlServer.open(app, dataDir, silentLogger);
        onTestFinished(() => control?.close());
        await killImport('--cluster', clusterId);
      },
    ],
  ])('after %s', async (_, end) => {
    await end();
    await expect.poll(copies).toBe('');
  });

  it.each<[string, () => Promise<unknown>]>([
    ['a staged file', stage],
    [
      'an import into a throw-away cluster',
      async () => {
        const cluster = {
          name: 'tried',
          nodes: 1 as const,
          basePort: await freeBasePort(2),
          throwAway: true,
        };
        clusterId = (await client.call('clusters.createLocal', cluster)).id;
        await until(
          'the cluster serves',
          passes(() => client.call('keys.bounds', { clusterId })),
        );
        await runImport();
      },
    ],
  ])('when the app exits after %s', async (_, begin) => {
    await begin();
    await app.close();
    expect(copies()).toBe('');
    await startApp();
  });

  it.each<[string, () => Promise<unknown>]>([
    ['a process that held the data folder', () => killImport('--cluster', clusterId)],
    ['a command for an unsaved address', () => killImport('--endpoints', etcd.clientUrl)],
    [
      'a dry run for an unsaved address',
      () => killImport('--endpoints', etcd.clientUrl, '--dry-run'),
    ],
    [
      'an import that had no journal yet',
      async () => {
        await mkdir(join(dataDir, 'operations', clusterId), { recursive: true });
        await writeFile(join(dataDir, 'operations', clusterId, 'b1.import'), newFile());
      },
    ],
  ])('at the next start after the crash of %s', async (name, crash) => {
    if (name.includes('unsaved'))
      await client.call('clusters.remove', { clusterId, deleteData: false });
    await app.close();
    await crash();
    await startApp();
    expect(copies()).toBe('');
  });
});
