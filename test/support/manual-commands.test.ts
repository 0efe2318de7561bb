/** Checks that every subcommand and flag that the manual names exists. */
import { globSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { FLAGS } from '#node/config/flags.ts';
import { allCommands } from './command-tree.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const PAGES = globSync(['README*.md', 'docs/*.md', 'docs/reference/*.md'], {
  cwd: ROOT,
  // Its flags belong to `npm run bench`.
  exclude: ['docs/reference/benchmarks.md'],
});

/** The flags of each command, such as `keys put`. A node parses its flags itself. */
const COMMAND_FLAGS = new Map(
  allCommands().map(({ line, command }): [string, string[]] => [
    line,
    line === 'node'
      ? Object.keys(FLAGS).map((name) => `--${name}`)
      : command.options.flatMap(({ long }) => long ?? []),
  ]),
);

/** The manual names these flags of other programs without their command. */
const FOREIGN_FLAGS = Object.values({
  etcd: '--ca-file --config-file --experimental-enable-v2v3 --max-learners --peer-ca-file --wal-dir',
  etcdDiscovery: '--discovery --discovery-endpoints --discovery-token',
  etcdctl: '--hex --keys-only',
  k3s: '--cluster-reset --etcd-expose-metrics',
  kubernetes: '--encryption-provider-config --keep-history --server-side',
  npm: '--allow-git --engine-strict',
  electronBuilder: '--arm64 --x64',
}).flatMap((flags) => flags.split(' '));

const KNOWN_FLAGS = new Set([...COMMAND_FLAGS.values(), FOREIGN_FLAGS].flat());

/** Returns the code spans and the lines of indented code, split into the commands of a pipe or a list. */
function codeIn(page: string): string[] {
  const code = page.replace(/\\\n */g, '').match(/(?<=`)[^`\s][^`\n]*(?=`)|(?<=^ {4,})\S.*/gm);
  return (code ?? []).flatMap((text) => text.split(/ (?:\\?\||&&|--|#) /));
}

/** Returns the subcommand or the flags of a piece of code that do not exist. Prose may leave out `raftdeck`. */
function unknownIn(code: string): string[] {
  const flags = (code.match(/(?<=^| )--[a-z][\w-]*\w(?=[ =]|$)/g) ?? []).filter(
    (flag) => flag !== '--help',
  );
  if (code.startsWith('--')) return flags.filter((flag) => !KNOWN_FLAGS.has(flag));
  const [, program, name, subcommand] =
    /^(?:.*\b(raftdeck) )?([a-z][a-z-]*)(?: ([a-z][a-z-]*))?(?= |$)/.exec(code) ?? [];
  if (name === undefined) return [];
  if (program === undefined && (name === 'node' || !COMMAND_FLAGS.has(name))) return [];
  const isGroup = COMMAND_FLAGS.keys().some((line) => line.startsWith(`${name} `));
  const line = isGroup && subcommand !== undefined ? `${name} ${subcommand}` : name;
  const own = COMMAND_FLAGS.get(line);
  if (own === undefined) return [line];
  return flags.filter((flag) => !own.includes(flag)).map((flag) => `${line} ${flag}`);
}

test.each(PAGES)('%s names only subcommands and flags that exist', (page) => {
  expect(codeIn(readFileSync(join(ROOT, page), 'utf8')).flatMap(unknownIn)).toEqual([]);
});

test.each([
  ['Run `keys erase b1`.', 'keys erase'],
  ['Add `--skip-nothing`.', '--skip-nothing'],
  [
    '    raftdeck keys list | grep --color a | raftdeck keys put /a --ttl 1 --keep 2',
    'keys put --keep',
  ],
  ['    raftdeck run --nodes 3 -- raftdeck shutdown', 'shutdown'],
])('finds the mistake in %j', (page, mistake) => {
  expect(codeIn(page).flatMap(unknownIn)).toEqual([mistake]);
});
