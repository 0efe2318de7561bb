// Guesses whether a value holds a credential, for lists that show values which the user has not asked for.
import { displayBytes, utf8Decode } from '../escapes.ts';
import { unescapedSpellings } from './json-strings.ts';

const WORDS =
  'passw(?:or)?d(?!_encryption)|passphrase|requirepass|masterauth|pwd|secret|token(?!iz)|credential|(?:api|access|account|master|private|signing|encryption)[-_./]?key';
/** Password, passcode, key (two spellings), private key, token and credential, in simplified and traditional Chinese. */
const CHINESE_WORDS = '密[码碼]|口令|[密秘私金][钥鑰]|令牌|權杖|[凭憑][证證据據]';
const IN_NAME = new RegExp(`${WORDS}|${CHINESE_WORDS}|(?:^|[-_./])pass$|[-_.]key$`, 'i');
/** A boolean, or a number that is too short or too round for a credential, with its unit. */
const TRIVIAL = '(?:true|false|on|off|yes|no|null|\\d{1,5}(?:000)?(?:ms|[smhd]|[kmg][bi]?)?)';
const TRIVIAL_VALUE = new RegExp(`^(?:${TRIVIAL}|.?)$`, 'i');
const TRIVIAL_TEXT = new RegExp(`^${TRIVIAL}\\s*$`, 'i');
/** An optional quote, which may be escaped. */
const QUOTE = String.raw`(?:\\?["'])?`;
/** The rest of a field with a trivial or empty value, up to the end of that value. A name with digits may be a credential itself. */
const TRIVIAL_FIELD = String.raw`[a-z_-]{0,100}${QUOTE} *[:=>：＝] *(?:${QUOTE}${TRIVIAL}${QUOTE}|\{\}|\[\])(?:[,;]? *(?![^\r\n])|,[ "\\]|\\n| *\}|</| #)`;
/** An address without a query or a path that could be a token, a file, and a reference to a variable. */
const PLAIN_VALUE =
  /^["']?(?:https?:\/\/[\w.:-]+(?:\/[a-z._-]*|\/v\d)*|(?:\/[a-z\d._-]+){2,}|\$\{\w+\}|\$[A-Z_]+|[\d.]+:\d+)["']?$/;
/** The words that only hint at a credential. A `proxy_pass` has an address. */
const HINTS = `(?:${WORDS}|${CHINESE_WORDS}|(?<!by|com|proxy_?|[cs]gi_|grpc_)pass|(?<!o)auth|authorization|cookie|(?<![a-z])(?:pw|psk|creds|salt)|(?:[a-z][-_.]|shared|licen[cs]e|app|hmac|aes|sign)key)s?`;
const MENTION_IN_PATH = new RegExp(`${HINTS}(?:$|[.[])`, 'i');
/** The end of a name that describes a credential's use, as in `auth.type` and `jwt.token.header`. */
const SETTING_NAME =
  /(?:type|kind|mode|method|provider|backend|driver|mechanism|scheme|strategy|algorithm|header|issuer|audience|realm|scopes?|roles?|user|name|host|domain|ur[il]|endpoint|path|file|image|version|level|policy|site|timeout|ttl|enabled)$/i;
/** The start of a value that is not trivial, a file, a variable or a block. */
const NOT_PLAIN = `(?!["']?(?:${TRIVIAL}(?![^\\s"',;}])|/[a-z]+/|\\$\\{|\\[\\]))[^\\s{]`;
const MENTIONS_IN_TEXT = [
  // A word with a value after it, unless it is in a sentence or ends the path of a URL.
  new RegExp(
    `${HINTS}(?<!(?:\\b(?:your|the|an?) |/)[\\w.-]{1,40})(?:\\\\?["']? *[:=](?!\\d) *|[ \\t]+)${NOT_PLAIN}`,
    'i',
  ),
  // An argument of a call or a subscript, as in `define('DB_PASSWORD', 'x')` and `$cfg['password'] = 'x'`.
  new RegExp(`${HINTS}["'](?:(?<=\\([^()[{\\n]{1,100}) *,|\\] *=) *(?=["'][^"'])${NOT_PLAIN}`, 'i'),
  // A flag in a list of arguments.
  new RegExp(`--[\\w.-]{0,40}?${HINTS}(?:["']?,|\\n *-) *${NOT_PLAIN}`, 'i'),
  // A block of credentials, as in HCL.
  new RegExp(`(?:${WORDS})s \\{`, 'i'),
  // The name of a property in XML.
  new RegExp(`${HINTS}</(?:name|key)>\\s*<`, 'i'),
  /[?&](?:key|sig|signature)=|identified by /i,
];
const COMMENT = /^[ \t]*(?:#|;|\/\/|<!--).*/gm;
/** Letters and digits, unlike a word, a number or a URL. */
const RANDOM = '(?=\\S{0,100}\\d)(?=\\S{0,100}[a-z])(?!["\']?https?\\\\?:)\\S{6}';
const RANDOM_VALUE = new RegExp(`^${RANDOM}`, 'i');
/** The parts of an item such as `{name: DB_PASSWORD, value: …}`, and the text between them, which starts no other item. */
const ITEM_NAME = `(?:name|key|id)\\\\?["']?\\s*[:=][\\s|>-]*\\\\?["']?[\\w./-]{0,100}?(?:${WORDS}|${CHINESE_WORDS}|(?:(?<![a-z])(?:pass|authorization)|_key)\\b)`;
const ITEM_VALUE = `value(?!${TRIVIAL_FIELD})${QUOTE}\\s*[:=]`;
const IN_ITEM = '(?:(?!name)[^{}]){0,300}?';
/** The closing tag of an XML element has no value after it. */
const NOT_CLOSING = '(?<!</[\\w.-]{1,100})';
const IN_TEXT = [
  // A field with such a name. Chinese text may have a full-width colon or equals sign.
  new RegExp(
    `(?:${WORDS})(?!${TRIVIAL_FIELD})${NOT_CLOSING}[\\w-]{0,100}${QUOTE}\\s*[:=>：＝]`,
    'i',
  ),
  new RegExp(
    `(?:${CHINESE_WORDS})(?![\\p{L}]{0,20}${TRIVIAL_FIELD})[\\p{L}\\d_()（）-]{0,20}\\\\?["'”」]?\\s*[:=>：＝]`,
    'u',
  ),
  // A host or an image that is called `auth` has a port or a version.
  new RegExp(
    `(?:(?<![a-z])(?:pass|auth(?!:v?\\d+(?![^\\s"./]))|authorization)|_key${NOT_CLOSING})(?!${TRIVIAL_FIELD})${QUOTE}\\s*[:=>]`,
    'i',
  ),
  // A password may be a PIN.
  new RegExp(
    `(?:passw(?:or)?d|pwd|_pass|密[码碼])(?:${QUOTE},?\\s*${QUOTE}value)?${QUOTE} *[:=>：＝] *${QUOTE}\\d{4}`,
    'i',
  ),
  // A Kubernetes Secret that is stored as YAML is not decoded.
  /^kind: Secret\s*$/m,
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
  return isNamedByKey(key, text) || showsCredential(text);
}

/** Returns whether the name of a key says that this value is a credential. A trivial value is judged like a field. */
export function isNamedByKey(key: Uint8Array, text: string): boolean {
  const name = nameOf(key);
  return IN_NAME.test(name) && (!TRIVIAL_TEXT.test(text) || showsCredential(`${name}: ${text}`));
}

/** Like `mayBeCredential`, for a text alone. */
export function showsCredential(text: string): boolean {
  return [text, ...unescapedSpellings(text)].some((spelling) =>
    IN_TEXT.some((pattern) => pattern.test(spelling)),
  );
}

function nameOf(key: Uint8Array): string {
  return utf8Decode(key) ?? displayBytes(key);
}

/** Returns whether a text, apart from its comments, gives a value to a word for a credential, as in `--requirepass x`. */
export function mentionsCredential(text: string): boolean {
  const content = text.replace(COMMENT, '');
  return MENTIONS_IN_TEXT.some((pattern) => pattern.test(content));
}

/** Returns whether a path such as `stripe.key` or `BasicAuth.alice` hints that this value is a credential. */
export function isHintedByPath(path: string, value: string): boolean {
  return MENTION_IN_PATH.test(path) && !isSettingName(path) && !isPlainValue(value);
}

/** Like `isHintedByPath`, for the last name of a key such as `/redis/auth` and a value without fields. */
export function isHintedByKey(key: Uint8Array, text: string): boolean {
  const name = nameOf(key).split('/').at(-1) ?? '';
  return !/^\s*[{[<]|\n\s*\S/.test(text) && isHintedByPath(name.replaceAll('.', '_'), text.trim());
}

export function isSettingName(name: string): boolean {
  return SETTING_NAME.test(name.replace(/\[\d+\]$/, ''));
}

/** Returns whether a value is no credential, although a name that hints at one may lead to it. */
export function isPlainValue(value: string): boolean {
  return isTrivial(value) || PLAIN_VALUE.test(value);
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
