// Reports unknown flags, variables and keys, with spelling suggestions.
import { ConfigError } from './errors.ts';
import type { NamedSetting } from './flag.ts';
import { FLAGS, variableOf } from './flags.ts';

/** etcd reads this variable, but it is not a setting. The supervisor passes it on for older etcd versions. */
const NO_SETTINGS = new Set([variableOf('unsupported-arch')]);
/** The largest edit distance that counts as a typo. */
const MAX_DISTANCE = 3;

export function unknownFlags(names: readonly string[]): ConfigError {
  const spell = (name: string) => `--${name}`;
  const hints = new Set(names.map((name) => hint(name, spell)));
  return new ConfigError(
    `unknown ${names.length === 1 ? 'flag' : 'flags'} ${names.map(spell).join(', ')}`,
    [...hints].join(' '),
  );
}

/** A variable or a key of the configuration file that is ignored with a warning, as in etcd. */
export interface Unrecognized {
  kind: 'environment variable' | 'setting';
  name: string;
  hint: string;
}

export function unrecognized(
  kind: Unrecognized['kind'],
  { name, where }: NamedSetting,
): Unrecognized {
  return { kind, name: where, hint: hint(name, kind === 'setting' ? String : variableOf) };
}

export function isNoSetting(variable: string): boolean {
  return NO_SETTINGS.has(variable);
}

function hint(name: string, spell: (known: string) => string): string {
  const near = nearest(name);
  return near === undefined ? 'See raftdeck node --help.' : `Did you mean ${spell(near)}?`;
}

function nearest(name: string): string | undefined {
  const ranked = Object.keys(FLAGS)
    // The distance is at least the difference in length, so this skips the slow comparison for very long names.
    .filter((known) => Math.abs(known.length - name.length) <= MAX_DISTANCE)
    .map((known) => ({ known, distance: editDistance(name, known) }))
    .filter(({ known, distance }) => distance <= Math.min(MAX_DISTANCE, known.length / 2))
    .sort((a, b) => a.distance - b.distance);
  const plain = name.replace(/^experimental-/, '');
  return Object.hasOwn(FLAGS, plain) ? plain : ranked[0]?.known;
}

/** Returns the Levenshtein distance. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, i) => i);
  for (let i = 1; i <= from.length; i++) {
    const next = [i];
    for (let j = 1; j <= to.length; j++) {
      const replaced = (row[j - 1] as number) + (from[i - 1] === to[j - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[j] as number) + 1, (next[j - 1] as number) + 1));
    }
    row = next;
  }
  return row[to.length] as number;
}
