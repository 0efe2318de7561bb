// @module-tag integration
import { expect, it } from 'vitest';
import { allCommands } from '#test/support/command-tree.ts';
import { runInProcess } from './testing/in-process.ts';

const helpOf = async (line: string) => (await runInProcess([...line.split(' '), '--help'])).stdout;

it('fits the options of every command on a screen', () => {
  const tooLong = allCommands().filter(({ command }) => {
    const help = command.configureOutput({ getOutHelpWidth: () => 80 }).helpInformation();
    const [options = ''] = /^Options:\n.*?(?=\n\n|\n$(?!.))/ms.exec(help) ?? [];
    return options.split('\n').length > 24;
  });
  expect(tooLong.map(({ line }) => line)).toEqual([]);
});

it.each([
  ['clusters create', '--timing'],
  ['keys export', '--proto-type'],
])('names an option of %s that only the topic describes', async (line, flag) => {
  expect(await helpOf(line)).toMatch(new RegExp(`^For [^.]*${flag}[^.]*"raftdeck\\soptions"`, 'm'));
  expect((await runInProcess(['options'])).stdout).toContain(`  ${flag} <`);
});

it.each([
  'keys list',
  'keys import',
  'keys copy',
  'keys diff',
  'keys changes',
  'storage reclaim',
  'status',
])('refers to the shared options in the help of %s', async (line) => {
  const help = await helpOf(line);
  const [options = ''] = /^Options:\n.*?(?=\n\n)/ms.exec(help) ?? [];
  expect(options).toContain('--json');
  expect(options).not.toMatch(/--cacert|big5/);
  expect(help).toMatch(/"raftdeck\soptions"/);
});

it.each(['options', 'help options'])('lists what commands share in "%s"', async (line) => {
  const { code, stdout } = await runInProcess(line.split(' '));
  expect(code).toBe(0);
  for (const word of ['--cacert', '--to-user', 'RAFTDECK_CLUSTER', 'big5', 'properties'])
    expect(stdout).toContain(word);
});

it('keeps the options of a saved connection in the help of the command that saves it', async () => {
  expect(await helpOf('connections add')).toContain('--cacert');
});

it('still completes a shared option', async () => {
  const { stdout } = await runInProcess(['__complete', '--', 'keys', 'list', '--cac']);
  expect(stdout).toBe('--cacert\n');
});
