// @module-tag integration
import { expect, it } from 'vitest';
import { runInProcess } from './testing/in-process.ts';

const helpOf = async (line: string) => (await runInProcess([...line.split(' '), '--help'])).stdout;

it.each([
  'keys list',
  'keys import',
  'keys copy',
  'keys diff',
  'keys changes',
  'storage reclaim',
  'status',
])('fits the options of %s on a screen, and refers to the shared ones', async (line) => {
  const help = await helpOf(line);
  const [options = ''] = /^Options:\n.*?(?=\n\n)/ms.exec(help) ?? [];
  expect(options).toContain('--json');
  expect(options.split('\n').length, options).toBeLessThanOrEqual(24);
  expect(options).not.toMatch(/--cacert|big5/);
  expect(help).toContain('"raftdeck options"');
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
