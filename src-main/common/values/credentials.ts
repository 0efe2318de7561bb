// Guesses whether a value holds a credential, for lists that show values which the user has not asked for.
import { displayBytes, utf8Decode } from '../escapes.ts';
import { unescapedSpellings } from './json-strings.ts';

const WORDS =
  'passw(?:or)?d|passphrase|pwd|secret|token|credential|(?:api|access|account|master|private|signing|encryption)[-_./]?key';
/** Password, passcode, key (two spellings), private key, token and credential, in simplified and traditional Chinese. */
const CHINESE_WORDS = '密[码碼]|口令|[密秘私金][钥鑰]|令牌|權杖|[凭憑][证證据據]';
const IN_NAME = new RegExp(`${WORDS}|${CHINESE_WORDS}|(?:^|[-_./])pass$|[-_.]key$`, 'i');
const MENTION = new RegExp(`${WORDS}|${CHINESE_WORDS}|pass\\b|\\bauth\\.|[-_.]key\\b`, 'i');
/** A boolean, or a number that is too short for a credential. */
const TRIVIAL = '(?:true|false|on|off|yes|no|null|\\d{1,5}[a-z]{0,2})';
const TRIVIAL_VALUE = new RegExp(`^(?:${TRIVIAL}|.?)$`, 'i');
/** Letters and digits, unlike a word, a number or a URL. */
const RANDOM = '(?=\\S{0,100}\\d)(?=\\S{0,100}[a-z])(?!["\']?https?\\\\?:)\\S{6}';
const RANDOM_VALUE = new RegExp(`^${RANDOM}`, 'i');
/** The parts of an item such as `{name: DB_PASSWORD, value: …}`, and the text between them, which starts no other item. */
const ITEM_NAME = `(?:name|key|id)\\\\?["']?\\s*[:=][\\s|>-]*\\\\?["']?[\\w./-]{0,100}?(?:${WORDS}|${CHINESE_WORDS}|(?:(?<![a-z])(?:pass|authorization)|_key)\\b)`;
const ITEM_VALUE = `value\\\\?["']?\\s*[:=]`;
const IN_ITEM = '(?:(?!name)[^{}]){0,300}?';
const IN_TEXT = [
  // A field with such a name. Chinese text may have a full-width colon or equals sign.
  new RegExp(`(?:${WORDS})[\\w-]{0,100}\\\\?["']?\\s*[:=>：＝]`, 'i'),
  new RegExp(`(?:${CHINESE_WORDS})[\\p{L}\\d_()（）-]{0,20}\\\\?["'”」]?\\s*[:=>：＝]`, 'u'),
  /(?:(?<![a-z])(?:pass|auth|authorization)|_key)\\?["']?\s*[:=>]/i,
  // A section or a group of properties with such a name.
  new RegExp(`^[ \\t]*\\[[\\w.[-]{0,100}(?:${WORDS})s?(?:\\.[\\w.-]+)?\\]+\\s+[\\w"]`, 'im'),
  new RegExp(`(?:${WORDS})s[.[][\\w.[\\]-]{1,100} *=(?! *${TRIVIAL}$)`, 'im'),
  new RegExp(`(?:${WORDS})[.[][\\w.[\\]-]{1,100} *= *${RANDOM}`, 'i'),
  // An item with such a name.
  new RegExp(`${ITEM_NAME}${IN_ITEM}${ITEM_VALUE}|${ITEM_VALUE}${IN_ITEM}${ITEM_NAME}`, 'i'),
  // A URL or DSN with a password.
  /:\/\/[^/\s:]*:[^/\s]+@|:[^\s:]+@tcp\(/,
  // A private key, a bearer token and a JSON Web Token.
  /PRIVATE KEY|\bBearer \S{8}|\beyJ[\w-]{8}/,
  // The tokens of Stripe, GitHub, GitLab, Slack, Vault and Google, and a Slack webhook.
  /\b(?:[sr]k_live_|whsec_|gh[oprsu]_|github_pat_|glpat-|xox[abp]-|hvs\.|AIza)[\w-]{10}|hooks\.slack\.com\/services\//,
];

/** The context before an excerpt that may name its field. */
const NAME_CHARS = 100;
/** The characters of a token, or of the body of a key in PEM format. */
const TOKEN_PART = /[\w+/=.\s\\-]/;
/** No token or private key is longer. */
const MAX_TOKEN_CHARS = 16 * 1024;

/** Guesses from the key's name and a part of its value, in any spelling, whether the value holds a credential. */
export function mayBeCredential(key: Uint8Array, text: string): boolean {
  if (IN_NAME.test(utf8Decode(key) ?? displayBytes(key))) return true;
  return [text, ...unescapedSpellings(text)].some((spelling) =>
    IN_TEXT.some((pattern) => pattern.test(spelling)),
  );
}

/** Returns whether a text has a word for a credential anywhere, as in `--password x` or `/reset-password`. */
export function mentionsCredential(text: string): boolean {
  return MENTION.test(text);
}

/** Returns whether a value is too simple to be a credential, unless its own name says so. */
export function isTrivial(value: string): boolean {
  return TRIVIAL_VALUE.test(value);
}

/** Returns whether a value looks more like a credential than like a setting. */
export function looksRandom(value: string): boolean {
  return RANDOM_VALUE.test(value);
}

/**
 * Returns the part of a text that decides whether the excerpt `[from, to)` shows a credential. An excerpt from the
 * middle of a long token looks harmless, so the part starts before that token.
 */
export function contextOfExcerpt(text: string, from: number, to: number): string {
  let start = from;
  const limit = Math.max(0, from - MAX_TOKEN_CHARS);
  while (start > limit && TOKEN_PART.test(text.charAt(start - 1))) start--;
  return text.slice(Math.max(0, start - NAME_CHARS), to + NAME_CHARS);
}
