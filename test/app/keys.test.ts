// @module-tag full
/** Runs `raftdeck keys` as a real process against the app's clusters. */
import { execFile } from 'node:child_process';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { ANY_ENGINE } from '#remote/testing/etcd.ts';
import { startMember } from '../support/cluster.ts';
import { BIN, type Exit, type Raftdeck, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

type Run = (args: string[], input?: string | Uint8Array) => Promise<Exit>;

/** Returns a command runner with its own data folder. */
async function terminal(more: NodeJS.ProcessEnv = {}): Promise<{ dir: string; run: Run }> {
  const dir = join(await tempDir(), 'data');
  const env = { ETCDCTL_ENDPOINTS: '', RAFTDECK_DATA_DIR: dir, ...more };
  return { dir, run: (args, input) => raftdeck(args, env, input).exit };
}

/** Creates a cluster that lasts for the entire test, and returns its address. */
async function withCluster(terminal: { run: Run }): Promise<string> {
  const made = await terminal.run(['clusters', 'create', 'dev', '--nodes', '1', '--json']);
  const [address = ''] = (JSON.parse(made.stdout) as { endpoints: string[] }).endpoints;
  return address;
}

const MARKED = JSON.stringify({ schemaVersion: 1, clusterIds: ['dev'] });

it('selects a cluster by id, by address or as the only one, and respects guarded and read-only', async () => {
  const { dir, run } = await terminal();
  const address = await withCluster({ run });
  expect(await run(['keys', 'put', '/a'], Buffer.of(1, 255))).toMatchObject({ code: 0 });
  // A failed command in a pipe leaves standard input empty.
  expect(await run(['keys', 'put', '/a'], '')).toMatchObject({ code: 2, stdout: '' });
  const warning = expect.stringContaining('contains no keys');
  expect(await run(['keys', 'import'], '')).toMatchObject({ code: 0, stderr: warning });
  expect(await run(['keys', 'put', '/empty', ''])).toMatchObject({ code: 0 });
  const read = await run(['keys', 'get', '/a', '--cluster', 'dev', '--json']);
  expect(JSON.parse(read.stdout)).toMatchObject({ key: '/a', valueBase64: 'Af8=' });

  await writeFile(join(dir, 'guarded.json'), MARKED);
  const byAddress = ['--endpoints', address.replace('http://127.0.0.1', 'localhost')];
  const deletion = ['keys', 'delete', '--all', '--yes', ...byAddress];
  const asked = await run(deletion);
  expect(asked).toMatchObject({ code: 1, stdout: '' });
  expect(asked.stderr).toContain('hint: to confirm, add --confirm with the name of the cluster');
  expect(await run([...deletion, '--confirm', 'dev'])).toMatchObject({ code: 0 });

  await writeFile(join(dir, 'read-only.json'), MARKED);
  const refused = await run(['keys', 'put', '/a', 'two', ...byAddress]);
  expect(refused).toMatchObject({ code: 1, stdout: '' });
  expect(refused.stderr).toContain('raftdeck: dev is marked read-only');

  await writeFile(join(dir, 'read-only.json'), MARKED.replace('"dev"', ''));
  await run(['clusters', 'stop', 'dev', '--confirm', 'dev']);
  expect((await run(['keys', 'list'])).stderr).toContain('raftdeck clusters start dev');
});

describe('concurrent keys commands', () => {
  it('all succeed, whether or not the app is open', async () => {
    const { dir, run } = await terminal();
    await withCluster({ run });
    const names = Array.from({ length: 8 }, (_, i) => `/p/${i}`);
    const putAll = async () => {
      const exits = await Promise.all(names.map((name) => run(['keys', 'put', name, 'x'])));
      expect(exits.map(({ stderr }) => stderr).join('')).toBe('');
    };
    await putAll();
    const app = raftdeck(['serve', '--no-open', '--data-dir', dir]);
    await app.firstLine();
    await putAll();
    const history = await run(['keys', 'history', '/p/7', '--json']);
    expect(history.stdout.trimEnd().split('\n')).toHaveLength(2);
    app.process.kill('SIGINT');
    await app.exit;
  });
});

it('keys commands can be piped into each other while no app is open', async () => {
  const { dir, run } = await terminal();
  await withCluster({ run });
  // The output exceeds the pipe buffer.
  const entry = (i: number) => `${JSON.stringify({ key: `/a/${i}`, value: 'x'.repeat(1_000) })}\n`;
  await run(['keys', 'import'], Array.from({ length: 500 }, (_, i) => entry(i)).join(''));
  const keys = `"${process.execPath}" "${BIN}" keys`;
  const env = { ...process.env, RAFTDECK_DATA_DIR: dir, ETCDCTL_ENDPOINTS: '' };
  const inBash = (line: string) =>
    promisify(execFile)('bash', ['-c', line], { env, timeout: 100_000 });
  await inBash(`${keys} export --prefix /a/ | sed 's:/a/:/b/:' | ${keys} import`);
  const each = `while read -r key; do ${keys} get "$key"; done`;
  const { stdout } = await inBash(`${keys} list /b/49 | ${each}`);
  expect(stdout).toBe(`${'x'.repeat(1_000)}\n`.repeat(11));
});

describe('a bulk operation', () => {
  it('is cancelled by Ctrl-C or from another shell, and resumes', async () => {
    const etcd = await startMember(ANY_ENGINE);
    onTestFinished(() => etcd.dispose());
    const { dir, run } = await terminal({ ETCDCTL_ENDPOINTS: etcd.address });
    const entry = (i: number) => `${JSON.stringify({ key: `/a/${i}`, value: 'x'.repeat(500) })}\n`;
    const file = Array.from({ length: 20_000 }, (_, i) => entry(i)).join('');
    expect(await run(['keys', 'import'], file)).toMatchObject({ code: 0 });

    const env = { RAFTDECK_DATA_DIR: dir, ETCDCTL_ENDPOINTS: etcd.address };
    const copy = raftdeck(['keys', 'copy', '--prefix', '/a/', '--to', '/b/', '--json'], env);
    const begun = async (id: string, command: Raftdeck) => {
      await until(
        'the operation has started',
        passes(async () => {
          const files = await readdir(join(dir, 'addresses'), { recursive: true });
          const hasEnded = command.process.exitCode !== null;
          return hasEnded || files.some((name) => name.endsWith(`${id}.journal`));
        }),
      );
      expect(command.process.exitCode, command.stderr() + command.stdout()).toBeNull();
    };
    await begun('b2', copy);
    etcd.signal('SIGSTOP');
    copy.process.kill('SIGINT');
    etcd.signal('SIGCONT');
    const { code, stdout, stderr } = await copy.exit;
    expect(code).toBe(1);
    const { changed } = JSON.parse(stdout) as { changed: number };
    expect(changed).toBeLessThan(20_000);
    expect(stderr).toMatch(/To resume, run: .*raftdeck keys resume b2/);
    expect(await run(['keys', 'resume', 'b2'])).toMatchObject({ code: 0 });
    const count = async () => (await run(['keys', 'list', '/b/'])).stdout.split('\n').length - 1;
    expect(await count()).toBe(20_000);

    const undo = raftdeck(['keys', 'undo', 'b2'], env);
    await begun('b3', undo);
    etcd.signal('SIGSTOP');
    const cancel = raftdeck(['keys', 'cancel'], env);
    await until(
      'the cancellation is reported',
      passes(() => cancel.stderr().includes('b3 will stop after its current transaction')),
    );
    etcd.signal('SIGCONT');
    expect((await cancel.exit).stdout).toMatch(/^b3 changed \d+ keys\n$/);
    expect(await undo.exit).toMatchObject({ code: 1 });
    expect((await run(['keys', 'cancel', 'b3'])).stderr).toContain('b3 is not running');
    // The released name is an alias of `resume`.
    expect(await run(['keys', 'resume', 'b3'])).toMatchObject({ code: 0 });
    expect(await count()).toBe(0);
  });
});
