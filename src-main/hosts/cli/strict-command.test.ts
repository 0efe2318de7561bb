// @module-tag integration
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { FLAGS } from '#node/config/flags.ts';
import { parseNodeFlags } from '#node/config.ts';
import { withCommandFirst } from './conventions.ts';
import { UsageError } from './output/output.ts';
import { buildProgram } from './program.ts';

const build = (): Command =>
  buildProgram([], { out() {}, err() {}, write: async () => true }, () => {});

function leaves(command: Command): Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(leaves);
}

/** Returns the arguments and options that the command's action would receive. */
function parse(line: string): unknown {
  const program = build();
  let parsed: unknown;
  for (const command of leaves(program)) {
    command.action(() => {
      parsed = { args: command.processedArgs.flat(), ...command.opts() };
    });
  }
  program.parse(withCommandFirst(line.split(' ')), { from: 'user' });
  return parsed;
}

describe('an option with a value', () => {
  it('never consumes another option, in any command', () => {
    let pairs = 0;
    for (const command of leaves(build())) {
      const flags = command.options.flatMap(({ long, short }) => [long ?? [], short ?? []].flat());
      for (const { long = '', short } of command.options.filter(({ required }) => required)) {
        for (const next of [...flags, '--help', '-h', '--misspelled', '--endpoints=b']) {
          let isRejected = true;
          try {
            // Commander reports unknown options later, but before the action.
            isRejected = command.parseOptions([short ?? long, next]).unknown.includes(next);
          } catch (error) {
            isRejected = error instanceof UsageError || long === '--prefix';
          }
          if (!isRejected) expect.fail(`${command.name()} ${long} consumed ${next}`);
          pairs += 1;
        }
      }
    }
    expect(pairs).toBeGreaterThan(1_000);
  });

  it('never consumes another flag of a node', () => {
    const names = Object.entries(FLAGS).flatMap(([name, { takes }]) => (takes ? name : []));
    for (const name of [...names, 'config-file']) {
      for (const next of ['--force-new-cluster', '-data-dir=d', '--misspelled', '-h']) {
        expect(() => parseNodeFlags([`--${name}`, next])).toThrow(`--${name} needs a value`);
      }
    }
    expect(() => parseNodeFlags(['--name=--x', '--initial-cluster-token', '-xyz'])).not.toThrow();
  });
});

it.each<[string, object]>([
  ['keys delete /a --prefix --dry-run', { args: [], prefix: ['/a'], dryRun: true }],
  ['keys delete /a --prefix --endpoints=b', { args: [], prefix: ['/a'], endpoints: 'b' }],
  ['keys delete --prefix --yes /a', { args: [], prefix: ['/a'], yes: true }],
  ['keys delete --prefix -- -a', { args: [], prefix: ['-a'] }],
  ['keys delete /a --prefix /b', { args: ['/a'], prefix: ['/b'] }],
  ['keys delete --prefix=--x', { args: [], prefix: ['--x'] }],
  ['keys export /a --prefix -o -', { args: [], prefix: ['/a'], output: '-' }],
  ['keys export /a --prefix -ofile', { args: [], prefix: ['/a'], output: 'file' }],
  ['keys copy /a --prefix --to /b', { args: [], prefix: ['/a'], to: '/b' }],
  ['keys lease 1f /a --prefix', { args: ['1f'], prefix: ['/a'] }],
  ['keys manifests /a --prefix', { args: [], prefix: '/a' }],
  ['keys list --prefix /a --separator --', { args: ['/a'], separator: '--' }],
  ['keys get /a --prefix --password -x7Tq', { args: ['/a'], prefix: true, password: '-x7Tq' }],
  ['keys delete /a --prefix -w json', { args: [], prefix: ['/a'], json: true }],
  ['keys del /a --prefix -wjson', { args: [], prefix: ['/a'], json: true }],
  ['keys get /a -w=json', { args: ['/a'], json: true }],
  ['keys list --prefix=/a', { args: ['/a'] }],
  ['keys get --prefix=/a', { args: ['/a'], prefix: true }],
  ['keys search --prefix /a text', { args: ['text', '/a'] }],
  ['keys search text /a --prefix', { args: ['text', '/a'] }],
  ['keys get /a --command-timeout .5s', { commandTimeout: 500 }],
  ['keys get /a --command-timeout 1m1.5s', { commandTimeout: 61_500 }],
  ['clusters stop --cluster dev', { args: ['dev'] }],
  ['nodes kill n1 --cluster dev', { args: ['dev', 'n1'] }],
  ['fault heal --cluster dev', { args: ['heal', 'dev'] }],
  [
    '--endpoints a --user=u:p keys --insecure-skip-tls-verify get /a',
    { endpoints: 'a', user: 'u:p' },
  ],
  [
    '--cluster keys exec -- etcdctl --user u',
    { args: ['etcdctl', '--user', 'u'], cluster: 'keys' },
  ],
  ['--data-dir /d', { dataDir: '/d' }],
  ['keys watch /a --prefix -- sh -c x', { args: [], prefix: ['/a'], program: ['sh', '-c', 'x'] }],
  ['keys watch --prefix /a -- x --all', { prefix: ['/a'], program: ['x', '--all'] }],
  ['keys watch --all -- x', { args: [], program: ['x'] }],
  ['keys watch --start a --end b -- x', { args: [], program: ['x'] }],
  ['keys watch --rev 3 --decode yaml -- -a', { args: ['-a'] }],
  ['keys watch --prefix --json -- -a', { prefix: ['-a'] }],
  ['keys watch --prefix -- -a', { prefix: ['-a'] }],
  ['keys put -- --ttl --json', { args: ['--ttl', '--json'] }],
  ['run --nodes 3 make --seed --nodes', { args: ['make', '--seed', '--nodes'], nodes: 3 }],
])('parses %s', (line, expected) => {
  expect(parse(line)).toMatchObject(expected);
});

it.each([
  'keys delete --prefix --yes',
  'keys delete /a /b --prefix',
  'keys delete /a --prefix --prefix /b',
  'keys delete /a --prefix --all',
  'keys delete /a --prefix=true',
  'keys delete /a --prefix --dryrun',
  'keys list /a --prefix=true',
  'keys delete /a --confirm -dry-run',
  'keys delete /a --prefix —dry-run',
  'keys delete /a –dry-run',
  'keys lease 1f --prefix',
  'keys list --prefix --json',
  'fault lease-expires dev --prefix --json',
  'run --seed -- make test',
  '--data-dir --json',
])('rejects %s', (line) => {
  expect(() => parse(line)).toThrow(/--prefix|needs a value|unknown option|typographic/);
});
