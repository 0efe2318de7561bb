import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

describe('the command line', () => {
  it.each([
    [['--help'], ['app', 'serve', 'up', 'node', 'Exit codes']],
    [
      ['app', '--help'],
      ['--data-dir', 'Examples'],
    ],
    [
      ['serve', '--help'],
      ['--port', '--no-open', '--data-dir', 'token'],
    ],
    [
      ['up', '--help'],
      ['--nodes', '--base-port', '--json', 'N+2i+1'],
    ],
    [
      ['node', '--help'],
      ['--listen-client-urls', '--initial-cluster', '--quota-backend-bytes'],
    ],
  ])('prints help for %s', async (args, words) => {
    const { code, stdout } = await raftdeck(args).exit;
    expect(code).toBe(0);
    for (const word of words) expect(stdout).toContain(word);
  });

  it('prints its version', async () => {
    const { version } = JSON.parse(
      await readFile(new URL('../../package.json', import.meta.url), 'utf8'),
    ) as { version: string };
    expect(await raftdeck(['--version']).exit).toMatchObject({ code: 0, stdout: `${version}\n` });
  });

  it.each([
    [['up', '--nodess', '3'], "unknown option '--nodess'", 'did you mean --nodes?'],
    [['servr'], "unknown command 'servr'", 'did you mean serve?'],
    [['up', '--nodes', '0'], "'--nodes <n>'", 'see raftdeck up --help'],
    [['up', '--nodes', 'three'], 'an integer', 'see raftdeck up --help'],
    [['up', '--base-port', '70000'], 'from 1 to 65535', 'see raftdeck up --help'],
    [['up', '--timing', 'slow'], 'Allowed choices are local, etcd, paper', 'see raftdeck up'],
    [['up', '--quota-backend-bytes', '2G'], 'a number of bytes', 'see raftdeck up --help'],
    [['up', '--throw-away', '--data-dir', 'x'], 'cannot be used with', 'see raftdeck up --help'],
    [['up', 'extra'], 'too many arguments', 'see raftdeck up --help'],
    [['serve', '--port'], 'argument missing', 'see raftdeck serve --help'],
    [['--bogus'], "unknown option '--bogus'", 'see raftdeck --help'],
  ])('rejects %s as a usage error', async (args, message, hint) => {
    const { code, stdout, stderr } = await raftdeck(args).exit;
    expect(code).toBe(2);
    expect(stdout).toBe('');
    const [first, second, ...rest] = stderr.split('\n');
    expect(first).toMatch(/^raftdeck: /);
    expect(first).toContain(message);
    expect(second).toContain(`hint: ${hint}`);
    expect(rest).toEqual(['']);
  });

  it('does not repeat surplus arguments, which may be a password', async () => {
    const args = ['keys', 'put', '/a', 'b', '--user', 'root', 'planted\nsecret', '--json'];
    const { code, stdout, stderr } = await raftdeck(args).exit;
    expect(code).toBe(2);
    const message = "too many arguments for 'put'. Expected 2 arguments but got 3.";
    const [first, , json] = stderr.split('\n');
    expect(first).toBe(`raftdeck: ${message}`);
    expect(JSON.parse(json ?? '').error.message).toBe(message);
    expect(stdout + stderr).not.toMatch(/planted|secret/);
  });

  it('rejects an unknown node flag', async () => {
    const { code, stderr } = await raftdeck(['node', '--nam', 'x']).exit;
    expect(code).toBe(2);
    expect(stderr).toBe('raftdeck node: unknown flag --nam\n  Did you mean --name?\n');
  });
});

describe('the settings of a new cluster', () => {
  it('are saved, and different settings are rejected on a later start', async () => {
    const dir = await tempDir();
    const settings = ['--timing', 'paper', '--quota-backend-bytes', '123456789'];
    settings.push('--auto-compaction-mode', 'revision', '--auto-compaction-retention', '500');
    const up = ['up', '--json', '--data-dir', dir];
    const first = raftdeck([
      ...up,
      '--nodes',
      '1',
      '--strict-capability',
      '--enable-v2',
      ...settings,
    ]);
    await first.firstLine();
    first.process.kill('SIGTERM');
    expect((await first.exit).code).toBe(0);
    expect(JSON.parse(await readFile(join(dir, 'cluster.json'), 'utf8'))).toMatchObject({
      timing: { heartbeatMs: 30, electionMs: 150 },
      quotaBytes: 123_456_789,
      autoCompaction: { mode: 'revision', retention: '500' },
      strictCapability: true,
      v2Api: true,
    });
    const { code, stderr } = await raftdeck([...up, '--timing', 'etcd']).exit;
    expect(code).toBe(1);
    expect(stderr).toContain('holds a cluster with other settings: timing is');
  });

  it.each([
    [['--engine', '/bin/sh'], 'is not etcd'],
    [['--auto-compaction-mode', 'periodic'], 'must be given together'],
  ])('are rejected before anything is created: %s', async (flags, message) => {
    const dir = await tempDir();
    const { code, stderr } = await raftdeck(['up', '--data-dir', dir, ...flags]).exit;
    expect(code).toBe(1);
    expect(stderr).toContain(message);
    expect(await readdir(dir)).toEqual([]);
  });
});

describe('bad folders and ports', () => {
  it('a folder with unrelated files is rejected and left unchanged', async () => {
    const dir = await tempDir();
    await writeFile(join(dir, 'thesis.txt'), 'precious');
    const { code, stderr, stdout } = await raftdeck(['up', '--data-dir', dir]).exit;
    expect(code).toBe(1);
    expect(stdout).toBe('');
    expect(stderr).toContain(`raftdeck: ${dir} is not a Raftdeck data folder`);
    expect(await readdir(dir)).toEqual(['thesis.txt']);
  });

  it.runIf(process.platform === 'linux')('an unwritable data folder is reported', async () => {
    const { code, stderr } = await raftdeck(['up', '--data-dir', '/proc/raftdeck']).exit;
    expect(code).toBe(1);
    expect(stderr).toContain('cannot use /proc/raftdeck as data folder');
  });

  it('a corrupt cluster definition is reported and left unchanged', async () => {
    const dir = join(await tempDir(), 'up');
    await mkdir(dir);
    await writeFile(join(dir, 'raftdeck.json'), '{"raftdeck":1,"kind":"up"}');
    await writeFile(join(dir, 'cluster.json'), '{"schemaVersion":1,');
    const { code, stderr } = await raftdeck(['up', '--data-dir', dir]).exit;
    expect(code).toBe(1);
    expect(stderr).toContain(`raftdeck: ${join(dir, 'cluster.json')} is not a cluster definition`);
    expect(await readFile(join(dir, 'cluster.json'), 'utf8')).toBe('{"schemaVersion":1,');
  });

  it('a port in use is reported with its node, and nothing is started', async () => {
    const basePort = await freeBasePort(2);
    const port = basePort + 1;
    const server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())));
    const dir = await tempDir();
    const args = ['up', '--data-dir', dir, '--nodes', '1', '--base-port', String(basePort)];
    const { code, stderr, stdout } = await raftdeck(args).exit;
    expect(code).toBe(1);
    expect(stdout).toBe('');
    expect(stderr).toContain(`raftdeck: peer port ${port} of node n1 is in use`);
    if (process.platform === 'linux') expect(stderr).toContain(`pid ${process.pid}`);
    expect(server.listening).toBe(true);
    expect(await readdir(dir)).not.toContain('nodes');
  });
});
