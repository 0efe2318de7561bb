// @module-tag full
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { open as openLmdb } from 'lmdb';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { type Command, TestServer } from '#remote/testing/server.ts';
import { TestClient } from '../support/client.ts';
import { COMMANDS, freeBasePort, removeDir, runNode, tempDir, url } from '../support/cluster.ts';

let dir: string;
let base: number;
const processes: TestServer[] = [];

/** A real node creates a folder with some data. The tests work on copies. */
beforeAll(async () => {
  dir = tempDir();
  base = await freeBasePort(4);
  const first = start(join(dir, 'made'));
  await first.waitForLog('serving clients');
  const client = new TestClient(url(base));
  await until('a put', () => client.put('some', 'data').catch(() => undefined));
  client.close();
  expect((await first.kill('SIGTERM')).code).toBe(0);
});
afterEach(async () => {
  for (const node of processes.splice(0)) await node.kill();
});
afterAll(() => removeDir(dir));

/** Starts a node on the first two ports, or on the next two as another member. */
function start(dataDir: string, flags: string[] = [], ports = base): TestServer {
  const all = ['--data-dir', dataDir, '--listen-client-urls', url(ports)];
  all.push('--listen-peer-urls', url(ports + 1), ...flags);
  const node = runNode(all);
  processes.push(node);
  return node;
}

function copy(name: string): string {
  const to = join(dir, name);
  cpSync(join(dir, 'made'), to, { recursive: true, preserveTimestamps: true });
  return to;
}

/** Returns the content of every file except LMDB's lock file, which is shared memory. */
function contents(folder: string): Record<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true });
  return Object.fromEntries(
    files
      .filter((file) => file.isFile() && !file.name.endsWith('-lock'))
      .map((file) => {
        const path = join(file.parentPath, file.name);
        return [path, createHash('sha256').update(readFileSync(path)).digest('hex')];
      })
      .sort(),
  );
}

async function refused(dataDir: string, flags: string[] = []): Promise<string> {
  const before = contents(dir);
  const { code, stderr } = await start(dataDir, flags).exit;
  expect(code).toBe(2);
  expect(contents(dir)).toEqual(before);
  return stderr;
}

const expectError = (stderr: string, message: RegExp, hint: RegExp) => {
  const lines = stderr.trimEnd().split('\n');
  expect(lines.at(-2)).toMatch(/^raftdeck node: /);
  expect(lines.at(-2)).toMatch(message);
  expect(lines.at(-1)).toMatch(hint);
};

test('a second process cannot use a locked data folder until the first is killed', async () => {
  const folder = copy('locked');
  const first = start(folder);
  await first.waitForLog('serving clients');
  const flags = ['--initial-advertise-peer-urls', url(base + 1)];
  const second = start(folder, flags, base + 2);
  const { code, stderr } = await second.exit;
  expect(code).toBe(2);
  expectError(
    stderr,
    new RegExp(`in use by process ${first.pid}$`),
    /Stop process \d+, or use another/,
  );
  expect(first.hasEnded).toBe(false);

  await first.kill('SIGKILL');
  await start(folder, flags, base + 2).waitForLog('serving clients');
});

test('exactly one of two nodes started concurrently on a new folder runs', async () => {
  const folder = join(dir, 'race');
  const flags = ['--initial-advertise-peer-urls', url(base + 1)];
  const nodes = [start(folder, flags), start(folder, flags, base + 2)];
  const loser = await Promise.race(nodes.map((node) => node.exit));
  expect(loser.code).toBe(2);
  expect(loser.stderr).toMatch(/is in use by process|is being locked by another process/);
  const winner = nodes.find((node) => !node.hasEnded);
  await winner?.waitForLog('serving clients');
});

test.skipIf(process.platform === 'win32')(
  'creates folders with mode 0700 regardless of the umask',
  async () => {
    const folder = join(dir, 'deep', 'er', 'modes');
    // The node inherits this process's umask.
    const before = process.umask(0);
    const node = start(folder);
    process.umask(before);
    await node.waitForLog('serving clients');
    const folders = readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => join(entry.parentPath, entry.name));
    expect(folders.length).toBeGreaterThanOrEqual(3);
    for (const path of [folder, ...folders]) expect(statSync(path).mode & 0o777).toBe(0o700);
    expect(node.stderr).not.toContain('can be read by others');
  },
);

test.skipIf(process.platform === 'win32')(
  'warns about wider folder permissions and keeps them, as etcd does',
  async () => {
    const folder = copy('wide');
    chmodSync(folder, 0o755);
    chmodSync(join(folder, 'member', 'wal'), 0o750);
    const node = start(folder);
    await node.waitForLog('serving clients');
    for (const path of [folder, join(folder, 'member/wal')]) {
      expect(node.stderr).toMatch(new RegExp(`"level":"warn".*"path":"${path}"`));
    }
    expect(statSync(folder).mode & 0o777).toBe(0o755);
  },
);

test('rejects the data folder of another member', async () => {
  const flags = ['--initial-advertise-peer-urls', url(base + 3)];
  expectError(
    await refused(copy('other-member'), flags),
    /belongs to member [0-9a-f]+/,
    /--data-dir/,
  );
});

test('rejects the data folder of another cluster', async () => {
  const flags = ['--initial-cluster-token', 'another'];
  expectError(await refused(copy('other-cluster'), flags), /belongs to member/, /cluster token/);
});

test('rejects a data folder whose marker has a newer format', async () => {
  const folder = copy('newer-marker');
  const marker = join(folder, 'raftdeck-node.json');
  const text = readFileSync(marker, 'utf8').replace('"format": 1', '"format": 2');
  writeFileSync(marker, text);
  expectError(await refused(folder), /format 2 is not 1/, /newer version/);
});

test('rejects a write-ahead log with a newer format', async () => {
  const folder = copy('newer-log');
  const wal = join(folder, 'member', 'wal');
  const segment = join(wal, readdirSync(wal)[0] as string);
  const content = readFileSync(segment);
  content.writeUInt32LE(2, 8);
  content.writeUInt32LE(crc32(content.subarray(0, 24)), 24);
  writeFileSync(segment, content);
  expectError(
    await refused(folder),
    /is of version 2, this node reads 1/,
    /Start the newer version/,
  );
});

test('rejects a state file with a newer format', async () => {
  const folder = copy('newer-state');
  const path = join(folder, 'member', 'state', 'state-000001.mdb');
  const options = { encoding: 'binary', keyEncoding: 'binary' } as const;
  const root = openLmdb<Buffer, Buffer>({ path, ...options, noSubdir: true, maxDbs: 16 });
  const meta = root.openDB<Buffer, Buffer>({ name: 'meta', ...options });
  const key = Buffer.from('\0applied');
  const row = Buffer.from(meta.get(key) as Buffer);
  row[0] = 9;
  await meta.put(key, row);
  await root.close();
  expectError(
    await refused(folder),
    /state uses format 9, but this version supports format \d$/,
    /version that wrote it/,
  );
});

test('rejects a folder with unrelated files, an etcd data folder, and a path that is a file', async () => {
  const thesis = join(dir, 'thesis');
  mkdirSync(thesis);
  writeFileSync(join(thesis, 'thesis.tex'), 'x');
  expectError(await refused(thesis), /unrelated files \(thesis\.tex\)/, /Nothing was changed/);
  const etcd = join(dir, 'etcd');
  mkdirSync(join(etcd, 'member', 'snap'), { recursive: true });
  expectError(await refused(etcd), /belongs to an etcd server/, /Start etcd on it/);
  const file = join(thesis, 'thesis.tex');
  expectError(await refused(file), /data folder .*thesis\.tex/, /choose a folder/);
  expectError(await refused(join(file, 'below')), /data folder .*below/, /choose a folder/);
});

/** Root can write anywhere, so it drops that capability. Another user might be unable to read the checkout. */
const UNPRIVILEGED: Command =
  process.getuid?.() === 0
    ? ['setpriv', '--bounding-set=-dac_override', '--inh-caps=-dac_override']
    : ['env'];
const canDenyWrites =
  process.platform !== 'win32' &&
  spawnSync(UNPRIVILEGED[0], [...UNPRIVILEGED.slice(1), 'true']).status === 0;

test.runIf(canDenyWrites)('rejects a read-only data folder', async () => {
  const folder = join(dir, 'read-only');
  mkdirSync(folder);
  chmodSync(folder, 0o555);
  const command: Command = [...UNPRIVILEGED, ...COMMANDS.raftdeck];
  for (const path of [folder, join(folder, 'below')]) {
    const flags = ['--data-dir', path, '--listen-client-urls', url(base)];
    const node = new TestServer(command, [...flags, '--listen-peer-urls', url(base + 1)]);
    processes.push(node);
    const { code, stderr } = await node.exit;
    expect(code).toBe(2);
    expectError(
      stderr,
      /permission denied/,
      /--data-dir to choose a folder that this user can write to/,
    );
  }
  expect(readdirSync(folder)).toEqual([]);
});

test('rejects a data folder without its write-ahead log instead of reinitializing it', async () => {
  const folder = copy('no-log');
  rmSync(join(folder, 'member', 'wal'), { recursive: true });
  expectError(await refused(folder), /no write-ahead log/, /add it again/);
});

test('removes the temporary files of a crash at startup', async () => {
  const folder = copy('leftovers');
  const left = [
    'member/incoming-12.snapshot',
    'member/state/CURRENT.tmp',
    'member/state/state-000002.mdb',
    'member/wal/0000000000000009-0000000000000009.wal.tmp',
    'raftdeck-node.json.tmp',
  ];
  for (const name of left) writeFileSync(join(folder, name), 'half');
  const node = start(folder);
  await node.waitForLog('serving clients');
  const names = readdirSync(folder, { recursive: true });
  for (const name of left) expect(names).not.toContain(name);
});
