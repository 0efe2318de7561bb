/** The lexical rules of each shell whose text can be pasted. `tokenizer.ts` applies them. */

/**
 * The placeholder for text that cannot be determined, such as `$(cat file)` or an undefined variable. No real argument
 * contains a zero byte, so a value that includes it is never mistaken for a literal.
 */
export const UNKNOWN = '\0';

export type Lookup = (name: string) => string;

/**
 * `gap` ends a word and `end` ends a command. `quote` opens or closes double quotes, `variable` expands the first
 * matched group, and a function returns text for the current word.
 */
export type Action =
  | 'skip'
  | 'gap'
  | 'end'
  | 'quote'
  | 'variable'
  | ((match: RegExpExecArray, lookup: Lookup) => string);

/** Patterns are sticky and the first match wins. A character that matches no rule is literal. */
export type Rule = readonly [RegExp, Action];

export interface Dialect {
  /** Tried first at the start of a command. */
  command: readonly Rule[];
  /** Tried first at the start of a word. */
  word: readonly Rule[];
  unquoted: readonly Rule[];
  quoted: readonly Rule[];
  /** Whether an unquoted variable is split at whitespace. */
  splitsVariables: boolean;
}

const group: Action = (match) => match[1] ?? '';
const unknown: Action = () => UNKNOWN;

const QUOTE: Rule = [/"/y, 'quote'];
const SPACE: Rule = [/[ \t\u00a0]+/y, 'gap'];
const COMMENT: Rule = [/#.*/y, 'skip'];
const OPEN_QUOTE: Rule = [/'.*/y, (match) => match[0].slice(1) + UNKNOWN];
/** `<password>` in a manual, or `{{ password }}` in a template. */
const PLACEHOLDER: Rule = [/<\w[\w .:-]*>|\{\{.*?\}\}/y, unknown];
const REDIRECTION: Rule = [/(?:(?<=\s)\d)?[<>]+&?[ \t]*[^\s;|&]*/y, 'gap'];
const SUBSTITUTION: Rule = [/\$\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)|\$[({].*/y, unknown];

const C_ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  e: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
};
const C_ESCAPE = /\\(?:x([\da-fA-F]{1,2})|([0-7]{1,3})|(.))/sy;

/** Decodes a C escape. Bytes beyond ASCII and rare escapes are unknown rather than guessed. */
function cEscape([, hex, octal, letter]: readonly (string | undefined)[]): string {
  if (letter !== undefined) return C_ESCAPES[letter] ?? UNKNOWN;
  const code = hex === undefined ? Number.parseInt(octal ?? '', 8) : Number.parseInt(hex, 16);
  return code < 0x80 ? String.fromCharCode(code) : UNKNOWN;
}

const cString: Action = ([, text = '']) =>
  text.replace(new RegExp(C_ESCAPE, 'gs'), (...match: string[]) => cEscape(match));

const POSIX_EXPANSIONS: readonly Rule[] = [
  [/\$([A-Za-z_]\w*)/y, 'variable'],
  [/\$\{(\w+)\}/y, 'variable'],
  [/\$\{(\w+):?[-=?][^{}]*\}/y, ([, name = ''], lookup) => lookup(name) || UNKNOWN],
  [/\$\{[^{}]*\}|`[^`]*`?|\$[\d@*#?$![-]/y, unknown],
  SUBSTITUTION,
];

export const POSIX: Dialect = {
  command: [
    // Prompts, and words of a sentence such as "Here's the command", whose apostrophe opens no quote.
    [/(?:\[?[\w.-]+@[\w.-]+[: ][^\s$#]*|(?:ba)?sh-[\d.]+|[/~][\w./-]* )[$#] |[$%>❯] /y, 'skip'],
    [/➜ +\S+ (?:git:\(\S+\) (?:✗ )?)?/y, 'skip'],
    [/[A-Za-z ,]+'(?:s|t|re|ll|ve|d|m)(?= )/y, 'skip'],
    // The number and time that `history` prints.
    [/\d+\*? +(?:[\d/-]+ [\d:]+ )?/y, 'skip'],
  ],
  word: [
    COMMENT,
    // Copying often leaves spaces after a continuation, or joins its lines.
    [/\\[ \t]+(?:\n|(?=--))/y, 'skip'],
    // A word processor replaces two hyphens with a dash.
    [/[–—](?=(?:endpoints|user|password|(?:ca)?cert|key)[= ])/y, () => '--'],
  ],
  unquoted: [
    [/\\\n(?:> )?/y, 'skip'],
    [/\\(.)/y, group],
    [/'([^']*)'/y, group],
    [/\$'((?:\\.|[^'\\])*)'/sy, cString],
    [/\$?"/y, 'quote'],
    // A brace expansion, or quotes that a word processor has replaced.
    [/\{[^\s{}'"]*(?:,|\.\.)[^\s{}'"]*\}|[“”‘’]/y, unknown],
    ...[OPEN_QUOTE, SPACE, PLACEHOLDER, REDIRECTION, ...POSIX_EXPANSIONS],
    [/[\n;&|()]/y, 'end'],
  ],
  quoted: [QUOTE, [/\\\n/y, 'skip'], [/\\([$`"\\])/y, group], ...POSIX_EXPANSIONS],
  splitsVariables: true,
};

const POWERSHELL_EXPANSIONS: readonly Rule[] = [
  [/`([abefnrtv])/y, (match) => C_ESCAPES[match[1] ?? ''] ?? UNKNOWN],
  [/`[0u]/y, unknown],
  [/`(.)/y, group],
  [/\$(true|false)\b/iy, ([, value = '']) => value.toLowerCase()],
  [/\$null\b/iy, () => ''],
  [/\$(?:env:)?(\w+)/iy, 'variable'],
  [/\$\{(?:env:)?(\w+)\}/iy, 'variable'],
  [/\$[$?^]/y, unknown],
  SUBSTITUTION,
];

export const POWERSHELL: Dialect = {
  command: [
    [/PS [^>\n]*> ?|<#.*?#>/sy, 'skip'],
    [
      /(?:Remove-Item|ri|rm|del) +(?:-Path +)?["']?Env:[\\/]?(\w+)[^;\n]*/iy,
      (match) => `${match[1]}=`,
    ],
    // Only one string, number or variable is a value. Anything else is a command or an expression.
    [
      /\$(?:env:)?(\w+) *= *(?=(?:'(?:''|[^'])*'|"(?:`.|""|[^"`])*"|\d+|\$[\w:]+)(?: *(?:[;\n}]|$)| +#))/iy,
      (match) => `${match[1]}=`,
    ],
    [/\$(?:env:)?(\w+) *\+?=[^;\n]*/iy, (match) => `${match[1]}=${UNKNOWN}`],
  ],
  word: [COMMENT, [/@?\([^()]*\)/y, unknown]],
  unquoted: [
    [/` *\n(?:>> )?/y, 'gap'],
    [/'((?:''|[^'])*)'/y, ([, text = '']) => text.replaceAll("''", "'")],
    ...[OPEN_QUOTE, QUOTE, SPACE, PLACEHOLDER, REDIRECTION, ...POWERSHELL_EXPANSIONS],
    [/[\n;&|{}]/y, 'end'],
  ],
  quoted: [[/"(")/y, group], QUOTE, ...POWERSHELL_EXPANSIONS],
  splitsVariables: false,
};

const CMD_VARIABLE = /%([A-Za-z_]\w*)%/y;
const expandCmd = (text: string, lookup: Lookup): string =>
  text.replace(new RegExp(CMD_VARIABLE, 'g'), (_, name: string) => lookup(name));

export const CMD: Dialect = {
  command: [
    [/[A-Z]:\\[^>\n]*>|(?:@?rem\b|::|#).*/iy, 'skip'],
    [/@?set +\/p +"?(\w+=).*/iy, (match) => match[1] + UNKNOWN],
    [/@?set +"(\w+=[^"\n]*)"/iy, ([, text = ''], lookup) => expandCmd(text, lookup)],
    [
      /@?set +(\w+=(?:\^.|[^&|\n^])*)/iy,
      ([, text = ''], lookup) => expandCmd(text.replace(/\^(.)/g, '$1'), lookup),
    ],
  ],
  word: [],
  unquoted: [
    [/\^ *\n/y, 'skip'],
    [/\^(.)/y, group],
    [/\\(")/y, group],
    [CMD_VARIABLE, 'variable'],
    ...[QUOTE, SPACE, PLACEHOLDER, REDIRECTION],
    [/[\n&|]/y, 'end'],
  ],
  quoted: [[/(\\+)\1(?=")/y, group], [/["\\](")/y, group], QUOTE, [CMD_VARIABLE, 'variable']],
  splitsVariables: true,
};

/** systemd expands variables in command lines only, and `%` specifiers everywhere. */
const SYSTEMD_EXPANSIONS: readonly Rule[] = [
  [/\\\n(?:[ \t]*[#;].*\n)*/y, () => ' '],
  [C_ESCAPE, cEscape],
  [/%(%)/y, group],
  [/%\w/y, unknown],
  [/\$(?=[${\w])(?<=^[ \t]*Environment=(?:\\\n|.)*)/my, () => '$'],
  [/\$(\$)/y, group],
  [/\$\{(\w+)\}/y, 'variable'],
  [/(?<=\s)\$(\w+)(?=\s|$)/y, 'variable'],
];

export const SYSTEMD: Dialect = {
  command: [
    [/Environment=|Exec\w+=[-@+!:]*/y, 'skip'],
    [/[#;[].*|[A-Z][a-z][A-Za-z]*=(?:\\\n|.)*/y, 'skip'],
  ],
  word: [],
  unquoted: [
    [/\\\n(?:[ \t]*[#;].*\n)*/y, 'gap'],
    [/'((?:\\.|[^'\\\n])*)'/y, cString],
    ...[OPEN_QUOTE, QUOTE, SPACE, ...SYSTEMD_EXPANSIONS],
    [/\n/y, 'end'],
  ],
  quoted: [QUOTE, ...SYSTEMD_EXPANSIONS],
  splitsVariables: true,
};

/** Picks the dialect by markers outside comments and quotes, where a password cannot imitate them. */
export function dialectOf(text: string): Dialect {
  const code = text.replace(/^[ \t]*#.*|\\["']|'[^']*'|"(?:\\.|[^"\\])*"/gm, (found) =>
    /^"(?:\w+=|[A-Z]:\\)/.test(found) ? found.slice(1).replace(/(?<=[=\\]).*/s, '') : "''",
  );
  if (/^\s*(?:\[Service\]|Environment(?:File)?=|ExecStart=)/m.test(code)) return SYSTEMD;
  if (/\$env:| `$|^PS .*>|^\s*\$\w+ *=/im.test(code)) return POWERSHELL;
  if (/^\s*@?set +(?:\/p +)?\w+=|^\s*setx | \^$|^[A-Z]:\\.*>/im.test(code)) return CMD;
  if (/[ =]%[A-Z_]\w+%|:%[A-Z_]{3,}%/.test(code)) return CMD;
  const isWindows = /etcdctl\.exe|(?:cert|key|file)[= ](?:[a-z]:|\.)\\/i.test(code);
  return isWindows ? POWERSHELL : POSIX;
}
