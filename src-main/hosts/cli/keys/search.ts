/** Implements `raftdeck keys search`. */
import { isUtf8 } from 'node:buffer';
import { errorMessage } from '#base/errors.ts';
import { isFieldTerm, termPattern } from '#common/changes/field-term.ts';
import { hasFieldTerm, typedWords } from '#common/changes/typed-words.ts';
import type { SearchHit } from '#contract/keys/search.ts';
import { isUnreliable } from '#contract/snapshots/info.ts';
import { searchGapOf, type UnsearchedValues } from '#contract/values/decoded.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import { type Target, withCluster } from '../target/cluster.ts';
import type { DecodeFlags } from './decode-options.ts';
import { formatBytes, parseArgument } from './escaping.ts';
import { type ReadFlags, rowJson } from './read.ts';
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

/** The texts that must all match. */
interface Terms {
  texts: [string, ...string[]];
  /** With `latin1`, each character is one byte. */
  encoding: 'utf8' | 'latin1';
}

/** Exits with 1 if nothing is found, as grep does, or if a part of the range could not be searched. */
export function searchKeys(
  text: string,
  prefix: string | undefined,
  flags: SearchFlags,
  output: Output,
): Promise<number> {
  const terms = termsOf(text, flags);
  if (flags.decode !== undefined) return searchDecoded(terms, prefix, flags, output);
  const [first, ...also] = terms.texts;
  const input = {
    ...oneRange(prefix, flags),
    text: first,
    also,
    isLatin1: terms.encoding === 'latin1',
    mode: flags.regex === true ? ('regex' as const) : ('contains' as const),
    foldCase: flags.ignoreCase === true,
    foldsFieldCase: flags.ignoreCase === true,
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
      return !(await output.write(hits.map((hit) => hitLine(hit, terms, flags)).join('')));
    });
    return conclude(target, outcome, flags, output);
  });
}

/** The argument is one text, including its spaces, unless it has a field such as `"port": 80`. */
function termsOf(argument: string, flags: SearchFlags): Terms {
  if (argument === '') throw new UsageError('the text is empty', 'check for an unset variable');
  if (flags.regex === true) return { texts: [argument], encoding: 'utf8' };
  const bytes = Buffer.from(flags.escapes ? parseArgument(argument, flags) : argument);
  // Decoding a value as UTF-8 drops its byte order mark.
  const encoding = isUtf8(bytes) && !bytes.includes('\ufeff') ? 'utf8' : 'latin1';
  const text = bytes.toString(encoding);
  const [first = text, ...others] = hasFieldTerm(text) ? typedWords(text) : [];
  return { texts: [first, ...others], encoding };
}

/** The context that is printed on each side of a match. */
const EXCERPT_CHARS = 60;

/** Searches keys and values in the text that `get` prints with the same flags. The app's search never reveals secrets. */
function searchDecoded(
  { texts, encoding }: Terms,
  prefix: string | undefined,
  flags: SearchFlags,
  output: Output,
): Promise<number> {
  const scope = { kind: 'prefix' as const, ...oneRange(prefix, flags) };
  const input = { scope, ...(flags.rev ? { revision: flags.rev } : {}) };
  const patterns = texts.map((text) => patternOf(text, flags));
  const hasFields = texts.some(isFieldTerm);
  return withCluster({ ...flags, isScan: true }, output, async (target) => {
    const { decoderFor, readPages } = await import('./decode.ts');
    const { PageReader, searchableText, withViewerJson } = await import(
      '#services/values/searchable.ts'
    );
    const decode = await decoderFor(target, { ...flags, fold: false });
    const outcome: Outcome = { ...NOTHING_FOUND };
    const { isPartial } = await readPages(target, input, async (rows) => {
      const values = await decode(rows);
      const reader = new PageReader(flags.reveal === true);
      const lines = rows.flatMap((row, i) => {
        const decoded = values[i] ?? null;
        const searchable =
          decoded === null
            ? reader.read(row)
            : searchableText(decoded.text ?? '', searchGapOf(decoded));
        const { bytes, readings, gap } = hasFields ? withViewerJson(searchable) : searchable;
        const spellings = decoded?.text === null ? [] : [bytes, ...readings];
        const matches = patterns.map((pattern) => firstMatchIn(spellings, pattern, encoding));
        const key = Buffer.from(row.key).toString(encoding);
        if (!patterns.every((pattern, at) => matches[at] !== null || pattern.test(key))) {
          if (gap !== null) outcome[gap] += 1;
          return [];
        }
        const match = matches.find((one) => one !== null);
        if (flags.json === true) return jsonLine({ ...rowJson(row), found: match?.[0] ?? null });
        const around = match && Buffer.from(excerptOf(match), encoding);
        const excerpt = around === undefined ? '' : `: ${formatBytes(around, flags)}`;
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
  if (regex !== true) return termPattern(text, ignoreCase === true, ignoreCase === true);
  try {
    return new RegExp(text, ignoreCase === true ? 'im' : 'm');
  } catch (error) {
    throw new UsageError(errorMessage(error), 'correct the expression, or remove --regex');
  }
}

function firstMatchIn(
  texts: readonly Uint8Array[],
  pattern: RegExp,
  encoding: Terms['encoding'],
): RegExpExecArray | null {
  for (const text of texts) {
    const match = pattern.exec(Buffer.from(text).toString(encoding));
    if (match !== null) return match;
  }
  return null;
}

/** Returns the match with the rest of its line. */
function excerptOf({ input, index, 0: match }: RegExpExecArray): string {
  const end = index + match.length;
  const before = input
    .slice(Math.max(0, index - EXCERPT_CHARS), index)
    .split('\n')
    .at(-1);
  const [after] = input.slice(end, end + EXCERPT_CHARS).split('\n');
  return `${before}${match}${after}`.trim();
}

function hitLine({ row, inValue }: SearchHit, { encoding }: Terms, flags: SearchFlags): string {
  const around = inValue === null ? null : inValue.before + inValue.match + inValue.after;
  if (flags.json === true) return jsonLine({ ...rowJson(row), found: inValue?.match ?? null });
  const value = around === null ? '' : `: ${formatBytes(Buffer.from(around, encoding), flags)}`;
  return `${formatBytes(row.key, flags)}${value}\n`;
}
