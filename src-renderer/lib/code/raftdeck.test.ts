// @module-tag integration
/** Splits the commands that the UI shows with bash, and parses them with the real CLI. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import type { BulkAction, BulkRange, BulkScope } from '#contract/keys/bulk.ts';
import { parseArgument } from '#hosts/cli/keys/escaping.ts';
import { type ScopeFlags, scopeOf } from '#hosts/cli/keys/scope.ts';
import { buildProgram } from '#hosts/cli/program.ts';
import { utf8Encode } from '../bytes.ts';
import type { ShellText } from './command.ts';
import { changeCommand, exportCommand, importCommand, undoCommand } from './raftdeck.ts';

const target = { cluster: { id: 'dev', kind: 'local' as const, name: 'Dev 1' }, dataDir: null };
const folder = { kind: 'prefix' as const, prefix: utf8Encode("/it's/") };

/** Returns the arguments that the shell passes when the line is pasted. */
function wordsOf(line: ShellText): string[] {
  const text = `raftdeck() { printf '%s\\0' "$@"; }; ${line('bash')}`;
  return spawnSync('bash', ['-c', text], { encoding: 'utf8' }).stdout.split('\0').slice(0, -1);
}

type Command = ReturnType<typeof buildProgram>;
type Flags = ScopeFlags & { to?: string; from?: string; overwrite?: true; cluster?: string };

/** Parses the line with the CLI, without running the command. */
async function read(line: ShellText): Promise<{ operands: string[]; flags: Flags }> {
  const words = wordsOf(line);
  const output = { out() {}, err() {}, write: async () => true };
  const program = buildProgram(words, output, () => {});
  const named = (command: Command | undefined, name: string | undefined) =>
    command?.commands.find((one) => one.name() === name);
  const verb = named(named(program, 'keys'), words[1]);
  let flags: Flags = {};
  verb?.action((...args: unknown[]) => {
    flags = args.at(-2) as Flags;
  });
  await program.parseAsync(words, { from: 'user' });
  return { operands: verb?.args ?? [], flags };
}

/** Normalizes a scope, so that equivalent scopes compare equal. */
function partsOf(scope: BulkScope | null): { ranges: string[]; keys: string[] } {
  const rangeText = ({ prefix, rangeEnd }: BulkRange) =>
    `${prefix.toHex()}-${rangeEnd === undefined ? '' : rangeEnd.toHex()}`.replace(/^-00$/, '-');
  if (scope === null) return { ranges: [], keys: [] };
  const ranges = scope.kind === 'several' ? scope.ranges : scope.kind === 'prefix' ? [scope] : [];
  const keys = scope.kind === 'prefix' ? [] : scope.keys;
  return { ranges: ranges.map(rangeText).sort(), keys: keys.map((key) => key.toHex()).sort() };
}

it('a copied move command preserves random scopes and key names through bash and the CLI parser', async () => {
  const random = seededRandom(11);
  const ODD = utf8Encode('-\\"%!\n \'ü$`\0/a');
  const some = (least = 0) =>
    Uint8Array.from({ length: least + random.below(6) }, () =>
      random.below(3) === 0 ? random.below(256) : (ODD[random.below(ODD.length)] as number),
    );
  const list = <T>(least: number, make: () => T) =>
    Array.from({ length: least + random.below(3) }, make);
  const range = (): BulkRange => {
    if (random.below(2) === 0) return { prefix: some() };
    return { prefix: some(), rangeEnd: random.below(3) === 0 ? Uint8Array.of(0) : some(1) };
  };
  const scopes: (() => BulkScope)[] = [
    () => ({ kind: 'keys', keys: list(1, () => some(1)) }),
    () => ({ kind: 'prefix', ...range() }),
    () => ({ kind: 'several', ranges: list(1, range), keys: list(0, () => some(1)) }),
  ];
  for (let i = 0; i < 90; i++) {
    const scope = (scopes[i % 3] as () => BulkScope)();
    const action = { kind: 'move', from: some(), to: some() } as const;
    const rules = { overwrite: i % 2 === 0 };
    const { operands, flags } = await read(changeCommand(target, scope, action, rules));
    expect(partsOf(scopeOf(operands, flags))).toEqual(partsOf(scope));
    expect(parseArgument(flags.to ?? '', flags).toHex()).toBe(action.to.toHex());
    if (flags.from !== undefined)
      expect(parseArgument(flags.from, flags).toHex()).toBe(action.from.toHex());
    expect(flags.overwrite === true).toBe(rules.overwrite);
  }
});

it('copied delete, undo, export and import commands contain only the necessary flags', () => {
  const lines: [ShellText, string][] = [
    [
      changeCommand(target, folder, { kind: 'delete' }),
      `delete --cluster dev --prefix '/it'\\''s/'`,
    ],
    [undoCommand(target, 'b12'), 'undo --cluster dev b12'],
    [
      exportCommand(target, { kind: 'prefix', prefix: new Uint8Array() }, 'keys.yaml', 7),
      'export --cluster dev --all --rev 7 --output keys.yaml',
    ],
    [
      importCommand(
        target,
        'a.jsonl',
        {
          format: 'etcdctl',
          to: utf8Encode('/b/'),
          skipErrors: true,
        },
        { overwrite: true, except: [utf8Encode('/ü')] },
      ),
      `import --cluster dev --escapes --format etcdctl --to /b/ --skip-errors --overwrite --except '/\\xc3\\xbc' a.jsonl`,
    ],
    [
      importCommand(
        target,
        'a.yaml',
        {
          format: null,
          to: new Uint8Array(),
          skipErrors: false,
          folder: utf8Encode('/a/'),
        },
        { overwrite: true, delete: true, except: [utf8Encode('/a/b')] },
      ),
      'import --cluster dev --overwrite --delete --prefix /a/ --except /a/b a.yaml',
    ],
  ];
  for (const [line, text] of lines) expect(line('bash')).toBe(`raftdeck keys ${text}`);
});

it('a copied command uses the display name of a remote cluster, and a non-default data folder', async () => {
  const far = { cluster: { id: 'r-1', kind: 'remote' as const, name: 'My prod' }, dataDir: '/d 1' };
  const off: BulkAction = { kind: 'lease', lease: null };
  const { operands, flags } = await read(changeCommand(far, folder, off));
  expect(operands).toEqual(['none']);
  expect(flags).toMatchObject({ cluster: 'My prod', dataDir: '/d 1' });
});
