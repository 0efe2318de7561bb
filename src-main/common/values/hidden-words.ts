/**
 * Finds the words that a row prints as `•••`: the passwords of well-known commands, the copies of a credential, and the
 * words that look generated.
 *
 *     mysqldump -uroot -pXk29fjQ7pLm4 shop    is printed as    mysqldump -uroot -p••• shop
 *
 * A commit hash, a job ID and a pod's name look generated too. So a value with a name is judged only by that name, and
 * the look of a word counts only in lines of text, or if the value has a credential.
 */
import { isPlainValue, mentionsCredential, showsCredential } from './credentials.ts';

export const HIDDEN = '•••';
/** A shorter credential is a part of other texts by chance. */
export const MIN_COPY_CHARS = 6;
const MIN_GENERATED_CHARS = 8;
/** A hexadecimal word of this length is more likely a short commit ID than a credential. */
const MAX_SHORT_HEX_CHARS = 12;
/** The share of a name in camel case that consists of real words. */
const MIN_WORD_SHARE = 0.7;

/** The symbols that passwords have inside, unless they start a host, a digest, a parameter or an escape of a URL. */
const SYMBOLS = String.raw`(?!@(?:[a-z]{2,}\d*\b|\d+\.)|&\w+=|%[\dA-F]{2})[!#$^*~@&%]+`;
const WORD = new RegExp(String.raw`[A-Za-z\d]+(?:${SYMBOLS}[A-Za-z\d]+)*`, 'g');
/** JSON, which may be truncated, and a value of one word, which its key names. */
const NAMED_TEXT = /^\s*(?:\{\s*["}]|\[\s*[[{"]|\S*\s*$)/;
/** A line with a field or an item of YAML or TOML, or with a variable. The names in INI and properties may be users. */
const NAMED_LINE =
  /^[ \t]*(?:- |(?:"[^"\n]*"|\S+):[ \t]|[\w."-]+ += ["'[{]|(?<![ \t])[\w.-]+="[^"]*"\s*$|["'][^"']*["'],?\s*$|(?:export )?[A-Z][A-Z\d_]*=)/;
/** A user with a password and roles, as Jetty and Shiro write it. It resembles a named line. */
const USER_LINE = /^\S{1,100} *[:=] *[^\s,"'[{]+(?:, *[a-z_-]+)+\s*$/;
/** The characters that join the words of a token in base64. */
const JOINER = /^[+/._-]{1,2}$/;
const PARTS = /[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+/g;
/** A number, a number with units, a size of the JVM, an API version or a time. */
const QUANTITY =
  /^(?:\d+(?:[a-z]{1,4}|seconds|minutes|hours|xlarge|[KMGTP]i?B?)?|(?:\d+[dhms]s?)+|X[a-z]{2}\d+[kmgKMG]|P[\dTYMWDHS]+|v\d+(?:(?:alpha|beta|rc)\d+)?|\d+T\d+Z?)$/;
const HEX = /^(?:0x|g)?(?:[\da-f]+|[\dA-F]+)$/;
/** The start of a word that can be pronounced. */
const FIRST_SYLLABLE =
  /^(?:[bcfgp][lr]|[dtw]r|[cpstw]h|thr|s[ckpt]r?|s[lmnw]|sch|spl|tw|[a-z])?[aeiouy]/;
const ABBREVIATION =
  /^(?:aes|api|aws|db|dns|gc|gcm|grpc|https?|id|in|io|ip|is|jdbc|json|jvm|jwt|ms|of|on|by|rpc|rsa|sha|sql|ssl|tcp|tls|to|ttl|ur[il]|utf|xml)$/;
/** The text around the name of a host, a class or another thing. */
const BEFORE_NAME =
  /(?:\/\/|@|[a-z]\.[a-z]+\.|(?:host|server|node|addr|name)\w*"?[:= ]+"?)[\w.-]*$/i;
const AFTER_NAME = /^[\w-]*(?:\.[a-z]|:\d)/;
const NAME_CONTEXT_CHARS = 40;

/** The text between two arguments, in a command or in a list. */
const GAP = String.raw`(?:\\?["']?,\s*|\s+(?:- )?|=)\\?["']?`;
const ARGUMENT = String.raw`([^\s"'\\,\]]+)`;
const SAME_COMMAND = String.raw`\b(?:[^\n|;]|\n *- ){0,200}?[\s"']`;
/** The places of a password that no name marks. The group is the password. */
const PLACES = [
  String.raw`\b(?:mysql|mariadb)\w*${SAME_COMMAND}-p["']?${ARGUMENT}`,
  String.raw`\b(?:redis|valkey)-cli${SAME_COMMAND}-a${GAP}${ARGUMENT}`,
  String.raw`\b(?:sshpass|login|mongo\w*)${SAME_COMMAND}-p${GAP}${ARGUMENT}`,
  String.raw`\bldap[a-z]+${SAME_COMMAND}-w${GAP}${ARGUMENT}`,
  String.raw`\B-(?:u|-user)${GAP}[a-z][\w.@-]{0,60}:${ARGUMENT}`,
  String.raw`(?:jdbc:oracle:\w+:|sqlplus )\w+/([^\s@]{1,200})@`,
  String.raw`https?://([\w-]{1,200})@`,
  String.raw`://[^/\s:]{0,100}:([^/\s]{1,200})@`,
].map((source) => new RegExp(source, 'dg'));
/** Every match of `PLACES` has one of these. Most values have none, and a list previews thousands of values. */
const MAY_HAVE_PLACE = /\B-[apuw]|@/;
/** The group is the value of a field whose name ends like that of a credential. */
const NAMED_VALUE =
  /(?:(?:passw(?:or)?d|pwd|_pass|secret|token|api_?key)\\?["']? *[:=>]|requirepass |masterauth ) *\\?["']?([^\s"'\\<,;&]+)/gi;

export type Span = readonly [start: number, end: number];

/** What the entire value contributes to hiding the words of one of its parts. */
export interface Surroundings {
  credentials: readonly string[];
  /** Returns whether the value has any credential. It is called only if necessary, because it reads all the text. */
  hasCredential: () => boolean;
  /** Whether every word has a name. Otherwise that depends on its line. */
  hasNames: boolean;
}

export function surroundingsOf(texts: readonly string[]): Surroundings {
  const credentials = texts
    .flatMap((text) => [...text.matchAll(NAMED_VALUE), ...matchPlaces(text)])
    .map(([, credential = '']) => credential)
    .filter((one) => one.length >= MIN_COPY_CHARS && !isPlainValue(one));
  let result: boolean | undefined;
  const hasCredential = () =>
    (result ??= texts.some((text) => showsCredential(text) || mentionsCredential(text)));
  const hasNames = texts.every(isNamedText);
  return { credentials: [...new Set(credentials)], hasCredential, hasNames };
}

export function isNamedText(value: string): boolean {
  return NAMED_TEXT.test(value);
}

export function isNamedLine(line: string): boolean {
  return NAMED_LINE.test(line) && !USER_LINE.test(line);
}

function matchPlaces(text: string): RegExpExecArray[] {
  return MAY_HAVE_PLACE.test(text) ? PLACES.flatMap((place) => [...text.matchAll(place)]) : [];
}

/** Returns a text with `•••` in place of its hidden words. `value` is the text that it was taken from. */
export function hideWords(text: string, value = text): string {
  return printHidden(text, findHidden(text, surroundingsOf([value])));
}

/** Returns the hidden parts of a text, in order and without overlaps. */
export function findHidden(text: string, surroundings: Surroundings): Span[] {
  const { credentials, hasCredential, hasNames } = surroundings;
  const known = findKnown(text, credentials);
  // Without this, the `p` of `-pSECRET` would be hidden as a part of the password's word.
  const rest = replaceSpans(text, known, ([start, end]) => ' '.repeat(end - start));
  const guessed = findGenerated(rest, hasCredential).filter(
    ([start]) => !(hasNames || isNamedLine(lineAt(text, start))) || hasCredential(),
  );
  return joinSpans([...known, ...guessed]);
}

function lineAt(text: string, at: number): string {
  return text.slice(text.lastIndexOf('\n', at) + 1).split('\n', 1)[0] ?? '';
}

/** Returns the hidden parts that are no guess from a word's look: passwords in commands and URLs, and copies of `credentials`. */
export function findKnown(text: string, credentials: readonly string[]): Span[] {
  const known: Span[] = matchPlaces(text).flatMap(({ 1: password = '', indices }) =>
    isPlainValue(password) && !/^\d/.test(password) ? [] : [indices?.[1] as Span],
  );
  for (const credential of credentials) {
    for (const copy of new Set([credential, JSON.stringify(credential).slice(1, -1)]))
      for (let at = text.indexOf(copy); at >= 0; at = text.indexOf(copy, at + copy.length))
        known.push([at, at + copy.length]);
  }
  return joinSpans(known);
}

/** Prints the part `[from, to)` of a text. A hidden word that is partly in it is printed as `•••` too. */
export function printHidden(
  text: string,
  hidden: readonly Span[],
  from = 0,
  to = text.length,
): string {
  const inside = hidden
    .map(([start, end]): Span => [Math.max(start, from) - from, Math.min(end, to) - from])
    .filter(([start, end]) => start < end);
  return replaceSpans(text.slice(from, to), inside, () => HIDDEN);
}

function replaceSpans(text: string, spans: readonly Span[], print: (span: Span) => string): string {
  const parts = spans.map((span, i) => text.slice(spans[i - 1]?.[1], span[0]) + print(span));
  return parts.join('') + text.slice(spans.at(-1)?.[1]);
}

function joinSpans(spans: readonly Span[]): Span[] {
  const joined: [number, number][] = [];
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    const last = joined.at(-1);
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
    else joined.push([start, end]);
  }
  return joined;
}

function findGenerated(text: string, hasCredential: () => boolean): Span[] {
  const words = [...text.matchAll(WORD)].map(({ 0: word, index }) => ({
    word,
    start: index,
    end: index + word.length,
  }));
  const spans: Span[] = [];
  /** Returns whether a word belongs to the same token as the generated word beside it. */
  const continuesToken = (at: number, step: 1 | -1): boolean => {
    const [left, right] = step === 1 ? [words[at - 1], words[at]] : [words[at], words[at + 1]];
    if (!left || !right || !JOINER.test(text.slice(left.end, right.start))) return false;
    return !/^[A-Z]?[a-z]{2,}$|^v?\d+$/.test(words[at]?.word ?? '');
  };
  for (let at = 0; at < words.length; at++) {
    const { word, start, end } = words[at] as (typeof words)[number];
    const kind = classifyWord(word);
    if (kind === 'numbered' && !isName(text, start, end) && hasCredential())
      spans.push([start, end]);
    if (kind !== 'generated') continue;
    let first = at;
    while (continuesToken(first - 1, -1)) first--;
    while (continuesToken(at + 1, 1)) at++;
    spans.push([words[first]?.start ?? start, words[at]?.end ?? end]);
  }
  return spans;
}

/** A `numbered` word, such as `server001` or `Summer2024`, is as likely a name as a password. */
function classifyWord(word: string): 'ordinary' | 'numbered' | 'generated' {
  if (word.length < MIN_GENERATED_CHARS || QUANTITY.test(word)) return 'ordinary';
  if (HEX.test(word)) return word.length > MAX_SHORT_HEX_CHARS ? 'generated' : 'ordinary';
  const parts = word.match(PARTS) ?? [];
  const names = parts.filter((part) => !/^\d/.test(part));
  const numberCount = parts.length - names.length;
  const wordShare = names.filter(isRealWord).join('').length / names.join('').length;
  if (numberCount === 0)
    return parts.length >= 3 && wordShare < MIN_WORD_SHARE ? 'generated' : 'ordinary';
  const isNumbered = numberCount === 1 && (names.length === 1 || wordShare >= MIN_WORD_SHARE);
  return isNumbered ? 'numbered' : 'generated';
}

function isRealWord(part: string): boolean {
  const word = part.toLowerCase();
  if (ABBREVIATION.test(word)) return true;
  return FIRST_SYLLABLE.test(word) && word.length >= 3 && /[a-z]/.test(part);
}

function isName(text: string, start: number, end: number): boolean {
  return (
    BEFORE_NAME.test(text.slice(Math.max(0, start - NAME_CONTEXT_CHARS), start)) ||
    AFTER_NAME.test(text.slice(end, end + NAME_CONTEXT_CHARS))
  );
}
