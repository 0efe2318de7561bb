// @module-tag full
/** Every command fails if its output cannot be written. Only a closed pipe is not a failure. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { StandardStream } from '#base/standard-stream.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { run } from '#hosts/cli/main.ts';
import { streamOutput } from '#hosts/cli/output/output.ts';
import { buildProgram } from '#hosts/cli/program.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { type RunningApp, runningApp } from '#hosts/cli/testing/running-app.ts';
import { appEnv, removeDir, startMember, type TestMember, tempDir } from '../support/cluster.ts';
import { BIN, nodePids, requireBuild } from './raftdeck.ts';

const FAILURE = /raftdeck: cannot write to standard output: .+\nhint: .+\n/g;
const CHANGED = 'its changes were made';
const INCOMPLETE = 'the output is incomplete';

/**
 * Each row has a command, its arguments, and the hint. The rows of a table run in order, and build on each other. DIR
 * is a temporary folder, and OPERATION the newest bulk operation.
 */
type Row = [command: string, args: string, hint: string];

const ON_KEYS: Row[] = [
  ['keys put', '/app/a 2', CHANGED],
  ['keys get', '/app/a', INCOMPLETE],
  ['keys get', '/app/a --raw', INCOMPLETE],
  ['keys get', '/app/ --prefix', INCOMPLETE],
  ['keys get', '/app/a --decode yaml', INCOMPLETE],
  ['keys list', '/app/ --json', INCOMPLETE],
  ['keys search', 'a', INCOMPLETE],
  ['keys history', '/app/a', INCOMPLETE],
  ['keys usage', '/app/', INCOMPLETE],
  ['keys diff', '/app/ --to /none/', INCOMPLETE],
  ['keys watch', '--all --rev 1', INCOMPLETE],
  ['keys changes', '/app/', INCOMPLETE],
  ['keys revert', '4 --dry-run', INCOMPLETE],
  ['keys revert', '4 --yes', CHANGED],
  ['keys restore', '/app/a --rev 2', CHANGED],
  ['keys export', '--prefix /app/', INCOMPLETE],
  ['keys export', '--prefix /app/ -o DIR/keys.jsonl', CHANGED],
  ['keys manifests', '--namespace shop --store /registry/', INCOMPLETE],
  ['keys manifests', '--namespace shop --store /registry/ -o -', INCOMPLETE],
  ['keys import', 'DIR/keys.jsonl --to /imported --dry-run', INCOMPLETE],
  ['keys import', 'DIR/keys.jsonl --to /imported', CHANGED],
  ['keys copy', '--prefix /app/ --to /copy/', CHANGED],
  ['keys move', '--prefix /copy/ --to /moved/', CHANGED],
  ['keys lease', 'none --prefix /moved/', CHANGED],
  ['keys delete', '--prefix /moved/ --yes', CHANGED],
  ['keys undo', 'OPERATION', CHANGED],
  ['keys operations', '', INCOMPLETE],
  ['keys forget', 'OPERATION', CHANGED],
  ['leases', '', INCOMPLETE],
  ['requests', '--own', INCOMPLETE],
  ['status', '', INCOMPLETE],
  ['members list', '', INCOMPLETE],
  ['members update', 'm0 --peer-urls URL --force', CHANGED],
];

const ON_DATA_FOLDER: Row[] = [
  ['connections add', 'second --endpoints URL', CHANGED],
  ['connections list', '', INCOMPLETE],
  ['connections test', 'second', INCOMPLETE],
  ['connections export', '', INCOMPLETE],
  ['connections export', '-o DIR/connections.json', CHANGED],
  ['connections edit', 'second --name third', CHANGED],
  ['connections remove', 'third --yes', CHANGED],
  ['connections import', 'DIR/connections.json', CHANGED],
];

const ON_CLUSTERS: Row[] = [
  ['clusters create', 'one --nodes 1 --base-port PORT', CHANGED],
  ['clusters list', '', INCOMPLETE],
  ['clusters status', 'one', INCOMPLETE],
  ['doctor', '--cluster one', INCOMPLETE],
  ['backup', '--cluster one --to DIR/backups', CHANGED],
  ['storage growth', '--cluster one', INCOMPLETE],
  ['storage reclaim', '--cluster one --yes', CHANGED],
  ['storage defragment', '--cluster one --yes', CHANGED],
  ['storage disarm', 'nospace --cluster one', CHANGED],
  ['fault', 'connections-cut one', CHANGED],
  ['members add', '--cluster one', CHANGED],
  ['members promote', 'n2 --cluster one', CHANGED],
  ['members move-leader', 'n1 --cluster one', CHANGED],
  ['members remove', 'n2 --cluster one --yes', CHANGED],
  ['clusters pause-leases', 'one', CHANGED],
  ['clusters resume-leases', 'one', CHANGED],
  ['clusters snapshot', 'one DIR/one.db', CHANGED],
  ['clusters secure', 'one --yes', CHANGED],
  ['clusters unsecure', 'one --yes', CHANGED],
  ['clusters set', 'one --quota-backend-bytes 100000000', CHANGED],
  ['clusters reset', 'one --yes', CHANGED],
  ['clusters stop', 'one', CHANGED],
  ['clusters start', 'one', CHANGED],
  ['clusters remove', 'one --yes', CHANGED],
  ['clusters restore', 'DIR/one.db three --nodes 3 --base-port PORT', CHANGED],
  ['nodes pause', 'three n3', CHANGED],
  ['nodes resume', 'three n3', CHANGED],
  ['nodes restart', 'three n3', CHANGED],
  ['nodes stop', 'three n3', CHANGED],
  ['nodes start', 'three n3', CHANGED],
  ['nodes kill', 'three n3', CHANGED],
  ['nodes kill', 'three n2', CHANGED],
  ['clusters recover', 'three --yes', CHANGED],
];

/** These need a process of their own. */
const AS_PROCESS: Row[] = [
  ['completion', 'bash', INCOMPLETE],
  ['options', '', INCOMPLETE],
  ['__complete', '-- ke', INCOMPLETE],
  ['node', '--help', INCOMPLETE],
  ['node', '--version', INCOMPLETE],
  ['keys get', '/app/a --endpoints URL --data-dir DIR/none', INCOMPLETE],
  ['up', '--nodes 1 --base-port PORT --data-dir DIR/own-up', INCOMPLETE],
  ['serve', '--no-open --data-dir DIR/own-serve', INCOMPLETE],
  ['app', '--data-dir DIR/own-serve', INCOMPLETE],
  ['open', 'DIR/empty.db --data-dir DIR/own-serve', INCOMPLETE],
];

/** These have a test of their own below. */
const INTERRUPTING = ['keys cancel', 'keys resume'];
/** These print nothing: their program inherits stdout, and they pass on its exit code. */
const WRAPPERS = ['run', 'exec'];

function leavesOf(command: Command): string[] {
  return command.commands.flatMap((one) =>
    one.commands.length === 0 ? [one.name()] : leavesOf(one).map((leaf) => `${one.name()} ${leaf}`),
  );
}
const silent = { out() {}, err() {}, write: async () => true };
const COMMANDS = leavesOf(buildProgram([], silent, () => {}));

const dir = tempDir();
const dataDir = join(dir, 'data');
/** Every write to this descriptor fails. */
const full = existsSync('/dev/full') ? openSync('/dev/full', 'w') : openSync(BIN, 'r');
let member: TestMember;
let app: RunningApp;

beforeAll(async () => {
  requireBuild();
  vi.stubEnv('TEST_APP_ENGINE', 'raftdeck');
  [member, app] = await Promise.all([startMember('raftdeck'), runningApp(dataDir)]);
  vi.unstubAllEnvs();
  await member.client.put('/app/a', '1');
  await member.client.put('/app/long', 'x'.repeat(3_000));
  await member.client.put('/app/unwanted', '1');
  await member.client.grant(600);
  const metadata = { name: 'settings', namespace: 'shop' };
  const object = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
  await member.client.put('/registry/configmaps/shop/settings', object);
  await app.client.call('clusters.addRemote', { name: 'first', endpoints: [member.clientUrl] });
  writeFileSync(join(dir, 'empty.db'), '');
});

afterAll(async () => {
  await app.close('stop');
  await member.dispose();
  closeSync(full);
  removeDir(dir);
});

const onFirst = ['--cluster', 'first', '--data-dir', dataDir];

async function newestOperation(): Promise<string> {
  const { stdout } = await runInProcess(['keys', 'operations', '--json', ...onFirst]);
  return JSON.parse(stdout.split('\n')[0] ?? '').id;
}

async function argumentsOf(command: string, args: string): Promise<string[]> {
  const operation = args.includes('OPERATION') ? await newestOperation() : '';
  const port = args.includes('PORT') ? await freeBasePort(6) : 0;
  const values = { DIR: dir, URL: member.clientUrl, PORT: String(port), OPERATION: operation };
  const fill = (word: string) =>
    word.replace(/DIR|URL|PORT|OPERATION/, (name) => values[name as keyof typeof values]);
  return `${command} ${args}`.trim().split(' ').map(fill);
}

async function withFullOutput(args: string[], onMessage = (_: string): void => {}) {
  let stderr = '';
  const stream = new StandardStream('standard output', { fd: full });
  const code = await run(args, {
    ...streamOutput(stream, stream),
    err(message) {
      stderr += message;
      onMessage(message);
    },
  });
  return { code, stderr };
}

function expectFailure(
  result: { code: number; stderr: string },
  hint: string,
  code = 1,
  line = '',
): void {
  const context = `${line}\n${result.stderr}`;
  expect(result.stderr.match(FAILURE), context).toEqual([expect.stringContaining(hint)]);
  expect(result.code, context).toBe(code);
}

it('has a case for every command', () => {
  const rows = [...ON_KEYS, ...ON_DATA_FOLDER, ...ON_CLUSTERS, ...AS_PROCESS];
  const covered = new Set([...rows.map(([command]) => command), ...INTERRUPTING, ...WRAPPERS]);
  expect([...covered].sort()).toEqual(COMMANDS.toSorted());
});

describe('with an output that cannot be written', () => {
  it.each(['', ...COMMANDS.filter((one) => one !== 'node')])('%s --help fails', async (command) => {
    expectFailure(await withFullOutput(await argumentsOf(command, '--help')), INCOMPLETE);
  });

  it('--version fails', async () => {
    expectFailure(await withFullOutput(['--version']), INCOMPLETE);
  });

  async function expectAllToFail(rows: Row[], target: string[]): Promise<void> {
    for (const [command, args, hint] of rows) {
      const result = await withFullOutput([...(await argumentsOf(command, args)), ...target]);
      // As with diff(1), 1 would mean that the keys differ.
      expectFailure(result, hint, command === 'keys diff' ? 2 : 1, `${command} ${args}`);
    }
  }

  const inDataFolder = ['--data-dir', dataDir];
  it('each command on keys fails', () => expectAllToFail(ON_KEYS, onFirst));
  it('each command on connections fails', () => expectAllToFail(ON_DATA_FOLDER, inDataFolder));
  it('each command on local clusters fails', () => expectAllToFail(ON_CLUSTERS, inDataFolder));

  it('keys cancel and keys resume fail', async () => {
    const lines = Array.from({ length: 3_000 }, (_, i) => `{"key":"/many/${i}","value":""}\n`);
    writeFileSync(join(dir, 'many.jsonl'), lines.join(''));
    await runInProcess(['keys', 'import', join(dir, 'many.jsonl'), ...onFirst]);
    const clusters = await app.client.call('clusters.list', {});
    const clusterId = clusters.find(({ name }) => name === 'first')?.id ?? '';
    const scope = { kind: 'prefix', prefix: Buffer.from('/many/') } as const;
    const revision = (await member.client.get('/app/a')).header?.revision ?? 0;
    const input = { clusterId, scope, revision, action: { kind: 'delete' } } as const;
    let cancelled: ReturnType<typeof withFullOutput> | undefined;
    onTestFinished(() => member.signal('SIGCONT'));
    await app.client.follow('keys.bulkRun', input, () => {
      if (cancelled !== undefined) return false;
      member.signal('SIGSTOP');
      cancelled = withFullOutput(['keys', 'cancel', ...onFirst], () => member.signal('SIGCONT'));
      return false;
    });
    expectFailure((await cancelled) ?? { code: 0, stderr: '' }, CHANGED);
    const resumed = await withFullOutput(['keys', 'resume', await newestOperation(), ...onFirst]);
    expectFailure(resumed, CHANGED);
  });

  it('repeats the report of a change on stderr, and ends with the JSON of the error', async () => {
    const { stderr } = await withFullOutput(['keys', 'put', '/app/b', '1', '--json', ...onFirst]);
    const revision = (await member.client.get('/app/b')).kvs[0]?.modRevision;
    const lines = stderr.trimEnd().split('\n');
    expect(JSON.parse(lines[0] ?? '')).toEqual({ revision });
    expect(JSON.parse(lines.at(-1) ?? '')).toMatchObject({ error: { code: 'OutputFailed' } });
  });

  it('does not advance the position of a watch', async () => {
    const file = join(dir, 'position');
    await withFullOutput(['keys', 'watch', '--all', '--rev', '2', '--resume', file, ...onFirst]);
    expect(readFileSync(file, 'utf8')).toMatch(/^2 /);
  });
});

describe.skipIf(process.platform === 'win32')('a process', () => {
  /** Runs a shell script, in which "$@" is the command. */
  async function inShell(script: string, args: string[], stdout: number | 'pipe' = 'pipe') {
    const child = spawn('sh', ['-c', script, 'sh', process.execPath, BIN, ...args], {
      stdio: ['ignore', stdout, 'pipe'],
      env: { ...appEnv(), DISPLAY: '', WAYLAND_DISPLAY: '' },
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    child.stdout?.destroy();
    const [[code], stderr] = await Promise.all([
      once(child, 'exit'),
      text(child.stderr as Readable),
    ]);
    return { code: code as number, stderr };
  }
  /** The limit is one block of 512 or 1,024 bytes, which the only write of these commands exceeds. */
  const LIMITED = 'ulimit -f 1; exec "$@"';

  describe('with an output that cannot be written', () => {
    it.each(AS_PROCESS)('%s %s fails', async (command, args, hint) => {
      const result = await inShell('exec "$@"', await argumentsOf(command, args), full);
      expect(result.stderr).toContain('cannot write to standard output');
      expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(hint) });
      expect(await nodePids(join(dir, 'own-'))).toEqual([]);
    });
  });

  it('refuses to resume a watch into a pipe, and records no position', async () => {
    const file = join(dir, 'piped-position');
    const args = ['keys', 'watch', '--all', '--resume', file, ...onFirst];
    for (const script of ['exec "$@"', '"$@" | cat']) {
      const { stderr } = await inShell(script, args);
      expect(stderr).toMatch(/cannot write to a pipe.*\nhint: .*>> FILE.*-- PROGRAM/);
    }
    expect(existsSync(file)).toBe(false);
  });

  it('fails if only a part of its last write fits', async () => {
    const file = join(dir, 'partial');
    const args = ['keys', 'get', '/app/long', '--raw', ...onFirst];
    expectFailure(await inShell(`${LIMITED} > ${file}`, args), 'free some space');
    expect(statSync(file).size).toBeGreaterThan(0);
  });

  it('removes a file of -o that does not fit', async () => {
    const file = join(dir, 'partial.jsonl');
    const result = await inShell(LIMITED, ['keys', 'export', '-o', file, ...onFirst]);
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('free some space') });
    expect(existsSync(file)).toBe(false);
  });

  it('fails if a warning cannot be written', async () => {
    const args = ['keys', 'export', '/app/a', '/missing', ...onFirst];
    expect((await inShell('exec "$@" 2>&1 >/dev/null', args, full)).code).toBe(1);
    expect((await inShell('exec "$@" 2>&1 >/dev/null', args)).code).toBe(0);
  });

  it('succeeds silently if the reader has gone', async () => {
    const result = await inShell('exec "$@"', ['keys', 'export', ...onFirst]);
    expect(result).toEqual({ code: 0, stderr: '' });
  });
});
