// @module-tag integration
/** Pastes the copied commands into real shells, where a program prints the bytes that it received. */

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { findProgram } from '#test/support/programs/find.ts';
import { utf8Encode } from '../escapes.ts';
import {
  type Command,
  commandFor,
  pipelineFor,
  type Shell,
  settingFor,
  type Word,
} from './command.ts';

/** Each of these is special to one of the shells, or to how arguments are passed to a program. */
const ODD = [
  ...[
    '',
    ' ',
    '"',
    "'",
    '\\',
    '`',
    '$',
    '%',
    '!',
    '^',
    '&',
    '|',
    ';',
    '#',
    '~',
    '*',
    '?',
    '=',
    '@',
  ],
  ...[
    '--',
    '--%',
    '-a.b',
    '-a:b',
    '=ls',
    '~/',
    '$(ls)',
    '%PATH%',
    '!!',
    '/etc/*',
    '{a,b}',
    '<(ls)',
  ],
  ...['007', '1e3', '0x10', '5kb', '1.0', '4000000000', 'a,b', 'true', '“', '’', '–x', '\\"', '""'],
  ...[
    '\n',
    '\r\n',
    '\t',
    '\x1b[31m',
    '\x7f',
    '\u0085',
    '\u00a0',
    '\u202e',
    '\u{e0001}',
    'é',
    '键',
    '🙂',
  ],
];

const PWSH = ['-NoProfile', '-NonInteractive', '-File'];
/** Interactive shells also perform history expansion on `!…`. */
const PASTED_INTO: readonly [
  name: string,
  shell: Exclude<Shell, 'cmd' | 'gitbash'>,
  args: string[],
  before: string,
][] = [
  ['bash', 'bash', ['--norc', '--noprofile', '-i'], ''],
  ['zsh', 'zsh', ['-f', '-i', '-s'], ''],
  ['fish', 'fish', ['--no-config'], ''],
  ['powershell 7.3 and later', 'powershell', PWSH, ''],
  ['powershell until 7.2', 'powershell', PWSH, "$PSNativeCommandArgumentPassing = 'Legacy'"],
];

let dir = '';
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-command-'));
  program('args', `printf '%s\\0' "$@" | od -An -v -tx1 | tr -d ' \\n'; echo`);
  program('variables', `printf '%s\\0' "$ODD" "$OTHER" | od -An -v -tx1 | tr -d ' \\n'; echo`);
  program('lines', `tr -d '\\r' | od -An -v -tx1 | tr -d ' \\n'; echo`);
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe.each(PASTED_INTO)('pasted into %s', (_, shell, args, before) => {
  const path = findProgram(shell) ?? '';
  /** Returns one line of output per command. */
  const paste = (texts: readonly string[]): string[] => {
    const script = `${[before, ...texts].join('\n')}\n`;
    const file = join(dir, 'pasted.ps1');
    writeFileSync(file, script);
    const isFile = args.includes('-File');
    const { stdout } = spawnSync(path, isFile ? [...args, file] : args, {
      input: isFile ? '' : script,
      env: { ...process.env, HISTFILE: join(dir, 'history') },
      encoding: 'utf8',
    });
    return stdout.split('\n').filter((line) => /^([0-9a-f]{2})+$/.test(line));
  };
  it.skipIf(!path)('commands deliver their arguments, variables and input unchanged', () => {
    const env = { ODD: '$x "\'\n', OTHER: '=!! é' };
    const input = ['mod("/a!b") != "7"', '', `put "it's" "$x \\"%s\\x00\\""`, ''];
    const groups = oddWords(shell === 'powershell');
    const commands: Command[] = [
      ...groups.map((words) => ({ words: [join(dir, 'args'), 'a', ...words, 'b'] })),
      { words: [join(dir, 'variables')], env },
      { words: [join(dir, 'variables')] },
      { words: [join(dir, 'lines')], input },
      { words: [join(dir, 'lines')], input, needs: 'PATH' },
    ];
    const setting = settingFor(shell, 'OTHER', `"it's" $x`);
    const texts = [...commands.map((command) => commandFor(shell, command)), setting];
    expect(texts).not.toContain(null);
    const refused = commandFor(shell, { words: [join(dir, 'lines')], input, needs: 'NOT_SET' });
    expect(paste([...texts.map(String), join(dir, 'variables'), String(refused)])).toEqual([
      ...groups.map((words) => hexOf('a', ...words, 'b')),
      hexOf(env.ODD, env.OTHER),
      hexOf('', ''),
      ...Array(2).fill(Buffer.from(`${input.join('\n')}\n`).toString('hex')),
      hexOf('', `"it's" $x`),
    ]);
  });

  it.skipIf(!path)('a pipeline passes its output through commands that need quoting', () => {
    const pipeline = [['printf', '%s\\n', 'a"茶'], ['tr', '"', "'"], [join(dir, 'lines')]];
    // Windows PowerShell 5.1 does not start with UTF-8.
    const ascii = '$OutputEncoding = [Console]::OutputEncoding = [Text.Encoding]::ASCII; ';
    expect(paste([(shell === 'powershell' ? ascii : '') + pipelineFor(shell, pipeline)])).toEqual([
      Buffer.from("a'茶\n").toString('hex'),
    ]);
  });
});

describe('for Git Bash', () => {
  it.each([
    [['etcdctl', 'get', '/a'], 'MSYS_NO_PATHCONV=1 etcdctl get /a'],
    [['raftdeck', '--prefix=/a'], 'MSYS_NO_PATHCONV=1 raftdeck --prefix=/a'],
    [['etcdctl', '--endpoints=http://a:1,http://b:1'], 'etcdctl --endpoints=http://a:1,http://b:1'],
  ])('disables path conversion only if %j needs it', (words, expected) => {
    expect(commandFor('gitbash', { words })).toBe(expected);
  });

  it.skipIf(!findProgram('bash'))('sets the variable for the program at the end of a pipe', () => {
    const words = ['sh', '-c', 'cat; echo "$MSYS_NO_PATHCONV $0"', '/a b'];
    const line = commandFor('gitbash', { words, input: ['first'] }) ?? '';
    const { stdout } = spawnSync(findProgram('bash') ?? '', ['-c', line], { encoding: 'utf8' });
    expect(stdout).toBe('first\n1 /a b\n');
  });
});

describe('commandFor returns null', () => {
  const cases: [Shell, string, Partial<Command>][] = [
    ['bash', 'a zero byte', { words: ['a\0'] }],
    ['zsh', 'a longer word than a program takes', { words: ['a'.repeat(200_000)] }],
    ['bash', 'more words than a program takes', { words: Array(300).fill('a'.repeat(4_000)) }],
    ['gitbash', 'bytes that are no text', { words: ['a', Uint8Array.of(255)] }],
    ['powershell', 'bytes that are no text', { words: [Uint8Array.of(255)] }],
    ['powershell', 'more than Windows takes', { words: ['a'.repeat(33_000)] }],
    ['powershell', 'lines that would be encoded', { words: ['a'], input: ['é'] }],
    ['cmd', 'a variable', { words: ['a', '%PATH%'] }],
    ['cmd', 'a quote', { words: ['a', '"&calc'] }],
    ['cmd', 'a line break', { words: ['a', 'b\nc'] }],
    ['cmd', 'lines to read', { words: ['a'], input: ['b'] }],
  ];
  it.each(cases)('for %s: %s', (shell, _, command) => {
    expect(commandFor(shell, { words: [], ...command })).toBeNull();
  });
});

/**
 * cmd.exe only runs on Windows. Inside quotes, only `%`, `!` and quotes are special. Programs parse `\\"` at the end of
 * an argument as one backslash and the closing quote:
 * https://learn.microsoft.com/en-us/cpp/c-language/parsing-c-command-line-arguments
 */
it('special arguments and variables are double-quoted for cmd', () => {
  const words = ['etcdctl', 'put', '/a', 'x & ^calc|', 'C:\\my files\\', '', '--rev=5'];
  expect(commandFor('cmd', { words })).toBe(
    'etcdctl put /a "x & ^calc|" "C:\\my files\\\\" "" --rev=5',
  );
  expect(settingFor('cmd', 'ETCDCTL_ENDPOINTS', 'a:1,b:2')).toBe('set "ETCDCTL_ENDPOINTS=a:1,b:2"');
});

it('limits an entire pipeline to the length of a line in cmd', () => {
  const words = ['a', 'b'.repeat(5_000)];
  expect(pipelineFor('cmd', [words, ['c', 'd|e']])).toBe(`${words.join(' ')} | c "d|e"`);
  expect(pipelineFor('cmd', [words, words])).toBeNull();
});

function program(name: string, script: string): void {
  const file = join(dir, name);
  writeFileSync(file, `#!/bin/sh\n${script}\n`);
  chmodSync(file, 0o755);
}

function hexOf(...words: Word[]): string {
  const bytes = words.map((word) =>
    Buffer.from(typeof word === 'string' ? utf8Encode(word) : word),
  );
  return Buffer.concat(bytes.flatMap((word) => [word, Buffer.of(0)])).toString('hex');
}

/** Returns each special string alone, random combinations and, unless `onlyText` is set, arbitrary bytes. */
function oddWords(onlyText: boolean): Word[][] {
  const next = seededRandom(7).below;
  const joined = () => Array.from({ length: 1 + next(6) }, () => ODD[next(ODD.length)]).join('');
  const bytes = () => Uint8Array.from({ length: next(12) }, () => 1 + next(255));
  const group = (word: () => Word) => Array.from({ length: 50 }, word);
  const groups = Array.from({ length: 5 }, () => group(joined));
  return [...ODD.map((word) => [word]), ...groups, ...(onlyText ? [] : [group(bytes)])];
}
