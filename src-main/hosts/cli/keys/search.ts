/** Implements `raftdeck keys search`. */
import { errorMessage } from '#base/errors.ts';
import type { SearchHit } from '#contract/keys/search.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import { searchGapOf, type UnsearchedValues } from '#contract/values/decoded.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { type Target, withCluster } from '../target/cluster.ts';
import type { DecodeFlags } from './decode-options.ts';
import { formatBytes } from './escaping.ts';
import { jsonLine, type ReadFlags, rowJson } from './read.ts';
import { oneRange, type RangeFlags } from './scope.ts';

export interface SearchFlags extends ReadFlags, RangeFlags, DecodeFlags {
  regex?: true;
  ignoreCase?: true;
  values?: true;
  summary?: true;
}

interface Outcome extends UnsearchedValues {
  matches: number;
  hasUnreadableKeys: boolean;
  isCapped: boolean;
}

const NOTHING_FOUND: Readonly<Outcome> = {
  matches: 0,
  encrypted: 0,
  undecoded: 0,
  masked: 0,
  hasUnreadableKeys: false,
  isCapped: false,
};

/** Exits with 1 if nothing is found, as grep does, or if a part of the range could not be searched. */
export function searchKeys(
  text: string,
  prefix: string | undefined,
  flags: SearchFlags,
  output: Output,
): Promise<number> {
  if (flags.decode !== undefined) return searchDecoded(text, prefix, flags, output);
  const input = {
    ...oneRange(prefix, flags),
    text,
    mode: flags.regex === true ? ('regex' as const) : ('contains' as const),
    foldCase: flags.ignoreCase === true,
    inValues: flags.values === true,
    mayOmitLeases: flags.json !== true,
    ...(flags.rev ? { revision: flags.rev } : {}),
  };
  return withCluster({ ...flags, isScan: true }, output, async (target) => {
    const { client, clusterId } = target;
    const outcome: Outcome = { ...NOTHING_FOUND };
    await client.follow('keys.search', { clusterId, ...input }, async (progress) => {
      const { hits, isCapped, unsearched, isPartial = false } = progress;
      outcome.matches += hits.length;
      Object.assign(outcome, unsearched, { isCapped, hasUnreadableKeys: isPartial });
      if (hits.length === 0) return false;
      return !(await output.write(hits.map((hit) => hitLine(hit, flags)).join('')));
    });
    return conclude(target, outcome, flags, output);
  });
}

/** The context that is printed on each side of a match. */
const EXCERPT_CHARS = 60;

/** Searches keys and values in the text that `get` prints with the same flags. The app's search never reveals secrets. */
function searchDecoded(
  text: string,
  prefix: string | undefined,
  flags: SearchFlags,
  output: Output,
): Promise<number> {
  const scope = { kind: 'prefix' as const, ...oneRange(prefix, flags) };
  const input = { scope, ...(flags.rev ? { revision: flags.rev } : {}) };
  const pattern = patternOf(text, flags);
  return withCluster({ ...flags, isScan: true }, output, async (target) => {
    const { decoderFor, readPages } = await import('./decode.ts');
    const { PageReader, searchableText } = await import('#services/values/searchable.ts');
    const decode = await decoderFor(target, { ...flags, fold: false });
    const outcome: Outcome = { ...NOTHING_FOUND };
    const { isPartial } = await readPages(target, input, async (rows) => {
      const values = await decode(rows);
      const reader = new PageReader(flags.reveal === true);
      const lines = rows.flatMap((row, i) => {
        const decoded = values[i] ?? null;
        const { bytes, readings, gap } =
          decoded === null
            ? reader.read(row)
            : searchableText(decoded.text ?? '', searchGapOf(decoded));
        const match = decoded?.text === null ? null : firstMatchIn([bytes, ...readings], pattern);
        if (match === null && !pattern.test(Buffer.from(row.key).toString())) {
          if (gap !== null) outcome[gap] += 1;
          return [];
        }
        if (flags.json === true) return jsonLine({ ...rowJson(row), found: match?.[0] ?? null });
        const excerpt = match === null ? '' : `: ${formatBytes(excerptOf(match), flags)}`;
        return `${formatBytes(row.key, flags)}${excerpt}\n`;
      });
      outcome.matches += lines.length;
      return output.write(lines.join(''));
    });
    outcome.hasUnreadableKeys = isPartial;
    return conclude(target, outcome, flags, output);
  });
}

/** Reports what the search left out, and returns the exit code. Masking and the limit on matches are not failures. */
async function conclude(
  { client, clusterId }: Target,
  outcome: Outcome,
  flags: SearchFlags,
  output: Output,
): Promise<number> {
  const { matches, encrypted, undecoded, masked, hasUnreadableKeys, isCapped } = outcome;
  const warn = (count: number, what: string, next: string): void => {
    if (count > 0) output.err(`${what}: ${count}. ${next}.\n`);
  };
  if (isCapped) output.err(`Showing only the first ${matches} matches.\n`);
  warn(
    encrypted,
    'Encrypted values that could not be searched',
    'Pass their keys in --encryption-config',
  );
  warn(
    undecoded,
    'Values that could not be decoded and searched completely',
    'Read them with keys get --raw',
  );
  warn(masked, 'Secrets whose masked data was not searched', 'Add --reveal to search it');
  const hasFailed = encrypted + undecoded > 0 || hasUnreadableKeys;
  if (flags.summary === true) {
    const cluster = (await client.call('clusters.list', {})).find(({ id }) => id === clusterId);
    const isComplete = !hasFailed && !isCapped && masked === 0 && !isUnreliable(cluster?.snapshot);
    await output.write(jsonLine({ summary: { ...outcome, isComplete } }));
  }
  return matches === 0 || hasFailed ? EXIT_FAILURE : EXIT_OK;
}

function patternOf(text: string, { regex, ignoreCase }: SearchFlags): RegExp {
  if (text === '') throw new UsageError('the text is empty', 'check for an unset variable');
  const source = regex === true ? text : RegExp.escape(text);
  try {
    return new RegExp(source, ignoreCase === true ? 'im' : 'm');
  } catch (error) {
    throw new UsageError(errorMessage(error), 'correct the expression, or remove --regex');
  }
}

function firstMatchIn(texts: readonly Uint8Array[], pattern: RegExp): RegExpExecArray | null {
  for (const text of texts) {
    const match = pattern.exec(Buffer.from(text).toString());
    if (match !== null) return match;
  }
  return null;
}

/** Returns the match with the rest of its line. */
function excerptOf({ input, index, 0: match }: RegExpExecArray): Buffer {
  const end = index + match.length;
  const before = input
    .slice(Math.max(0, index - EXCERPT_CHARS), index)
    .split('\n')
    .at(-1);
  const [after] = input.slice(end, end + EXCERPT_CHARS).split('\n');
  return Buffer.from(`${before}${match}${after}`.trim());
}

function hitLine({ row, inValue }: SearchHit, flags: SearchFlags): string {
  const around = inValue === null ? null : inValue.before + inValue.match + inValue.after;
  if (flags.json === true) return jsonLine({ ...rowJson(row), found: inValue?.match ?? null });
  const value = around === null ? '' : `: ${formatBytes(Buffer.from(around), flags)}`;
  return `${formatBytes(row.key, flags)}${value}\n`;
}
