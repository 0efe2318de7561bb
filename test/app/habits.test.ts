/** Checks the habits that all commands share: --yes, questions, dry runs, and the hint of a usage error. */
import { join } from 'node:path';
import type { Command } from 'commander';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '#hosts/cli/program.ts';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { startMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';
import { requireBuild, tempDir } from './raftdeck.ts';
import { onTerminal, ROWS, rowsOf } from './terminal.ts';

const SILENT = { out() {}, err() {}, write: async () => true };
/** Every other subcommand of `keys` changes keys, so a new one is checked without being named here. */
const CHANGE_NO_KEYS = [
  ...['list', 'get', 'search', 'history', 'usage', 'changes', 'diff', 'watch', 'export'],
  ...['manifests', 'operations', 'cancel', 'forget'],
];
/** More than any sample of a preview. */
const KEYS = Array.from({ length: 230 }, (_, i) => `/routes/${String(i).padStart(3, '0')}`);

function leavesOf(command: Command, path: string[] = []): { line: string; command: Command }[] {
  if (command.commands.length === 0) return [{ line: path.join(' '), command }];
  return command.commands.flatMap((below) => leavesOf(below, [...path, below.name()]));
}

// A node parses etcd's flags itself.
const COMMANDS = leavesOf(buildProgram([], SILENT, () => {})).filter(({ line }) => line !== 'node');
const optionOf = (command: Command, flag: string) => command.options.find((o) => o.long === flag);

it.each(COMMANDS)('raftdeck $line has the common flags and hints', async ({ line, command }) => {
  const changesKeys = line.startsWith('keys ') && !CHANGE_NO_KEYS.includes(command.name());
  const yes = optionOf(command, '--yes');
  if (changesKeys || yes !== undefined) expect(yes?.short).toBe('-y');
  const { code, stderr } = await runInProcess([...line.split(' '), '--qqqqqqqqq']);
  expect([code, stderr]).toEqual([2, expect.stringContaining(`see raftdeck ${line} --help`)]);
});

describe('with a cluster', { ...inFull, timeout: 180_000 }, () => {
  beforeAll(requireBuild);

  async function openScene() {
    const member = await startMember();
    onTestFinished(() => member.dispose());
    const dir = await tempDir();
    const env = { RAFTDECK_DATA_DIR: join(dir, 'data') };
    const run = (line: string) =>
      runInProcess([...line.split(' '), '--data-dir', env.RAFTDECK_DATA_DIR]);
    await run(`connections add prod --endpoints ${member.address}`);
    const value = JSON.stringify({ uri: `/api/${'long/'.repeat(20)}` });
    await inParallel(KEYS, 32, async (key) => void (await member.client.put(key, value)));
    const terminal = (line: string) => onTerminal(line.split(' '), env);
    return { client: member.client, dir, value, run, terminal };
  }

  it('lists every key in the dry runs of a pipe', async () => {
    const { client, dir, run } = await openScene();
    const expectAll = async (line: string) => {
      const { stdout, stderr } = await run(`keys ${line} --dry-run -y`);
      expect(
        KEYS.filter((key) => !stdout.includes(key)),
        `${line}: ${stderr}`,
      ).toEqual([]);
    };
    const file = join(dir, 'routes.jsonl');
    await run(`keys export --prefix /routes/ -o ${file}`);
    const lease = JSON.parse((await run('keys put /lease v --ttl 600 --json')).stdout).lease;
    const revision = (await client.get('/')).header?.revision ?? 0;
    const before = ['delete', 'copy --to /new/', 'move --to /new/', `lease ${lease}`];
    for (const line of before) await expectAll(`${line} --prefix /routes/`);
    await run('keys delete --prefix /routes/ -y');
    const after = [`import ${file}`, 'undo b1', `revert ${revision + 1}..`];
    for (const line of [...after, `copy --prefix /routes/ --rev ${revision}`])
      await expectAll(line);

    // `restore` names one key, and `usage` none.
    const checked = [...before, ...after, 'restore', 'usage'].map((line) => line.split(' ')[0]);
    const withDryRun = COMMANDS.filter(
      ({ line, command }) => line.startsWith('keys ') && optionOf(command, '--dry-run'),
    );
    expect(withDryRun.map(({ command }) => command.name()).sort()).toEqual(checked.sort());
  });

  it('shows the totals, the cluster and the skipped keys with each question', async () => {
    const { client, value, run, terminal } = await openScene();
    const decline = async (line: string): Promise<string[]> => {
      const running = terminal(line);
      await expect.poll(running.stdout, { timeout: 60_000 }).toContain('(yes/no)');
      const rows = rowsOf(running.stdout());
      running.process.stdin?.write('no\n');
      expect((await running.exit).code).toBe(1);
      return rows;
    };
    const deletion = await decline('keys delete --prefix /routes/');
    expect(deletion.at(-1)).toBe('This deletes 230 keys in prod. Continue? (yes/no) ');
    const reclaim = await decline('storage reclaim');
    expect(reclaim.join(' ')).toMatch(/defragments 1 member of prod\. Continue\? \(yes\/no\) $/);

    const first = (await client.put('/routes/stray', 'x')).header?.revision ?? 0;
    await run('keys delete --prefix /routes/0 --prefix /routes/1 -y');
    const last = (await client.get('/')).header?.revision;
    for (const key of KEYS.slice(0, 30)) await client.put(key, value);
    await client.put('/routes/199', 'by hand');
    const rows = await decline(`keys revert ${first}..${last}`);
    expect(rows.length).toBeLessThanOrEqual(ROWS);
    expect(rows.slice(-2)).toEqual([
      expect.stringMatching(/^ {2}skip +\/routes\/199 .*…$/),
      'This restores 169 keys, deletes 1 and skips 1 in prod. Continue? (yes/no) ',
    ]);
    expect(rows).toContain('  delete   /routes/stray');
    const dryRun = await terminal(`keys revert ${first}..${last} --dry-run`).exit;
    for (const text of [rows.join('\n'), dryRun.stdout]) {
      expect(text).not.toContain('  keep ');
      expect(text).toContain('No change is needed for 30 keys');
    }
    const screen = rowsOf((await terminal('keys changes').exit).stdout);
    expect(screen.length).toBeLessThanOrEqual(ROWS);
    expect(screen[0]).toContain('/routes/199');
    const listed = rowsOf((await terminal('keys changes --limit 40').exit).stdout);
    expect(listed.slice(0, 40).filter((row) => !/^\d+ +- /.test(row))).toEqual([]);
  });

  it('does not start to prompt for a copy, a move or an undo', async () => {
    const { terminal } = await openScene();
    for (const line of ['copy /routes/001 --to /a', 'move --prefix /routes/ --to /b/', 'undo b2']) {
      expect((await terminal(`keys ${line}`).exit).code, line).toBe(0);
    }
  });
});
