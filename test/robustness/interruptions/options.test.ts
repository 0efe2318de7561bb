import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { has } from '#test/support/programs/find.ts';
import { ROOT } from '#test/support/tools.ts';
import { parseOptions, toCommand } from './options.ts';

test.skipIf(!has('etcdctl'))('prints a command that selects the same part of the same seed', () => {
  const shape = { lanes: 3, cycles: 1, roundSeconds: 9 };
  const options = { serverName: 'raftdeck', target: { app: ROOT, server: {} }, shape };
  const command = toCommand(options, 7, ['2a', '3']);
  const script = command.replace('npm run interruptions --', "printf '%s\\n'");
  const args = execFileSync('sh', ['-c', script], { encoding: 'utf8' }).trim().split('\n');
  expect(parseOptions(args)).toMatchObject({ ...options, seed: 7, only: ['2a', '3'] });
});

test.each([
  [['--lanes', '0'], '--lanes must be an integer from 1 to 12'],
  [['--seed', '1', '--only', '1z'], 'seed 1 has no episode or fault "1z"'],
  [['--app', 'no-such-folder'], 'is not a built checkout'],
])('rejects %s', (args, problem) => {
  expect(parseOptions(args)).toContain(problem);
});
