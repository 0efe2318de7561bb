/**
 * Quotes commands for PowerShell 5.1 and later. Up to 7.2 it does not escape quotes in a program's arguments. Since 7.3
 * it does, unless `Legacy` is set, which older versions ignore. Where that matters, the command sets `Legacy` and
 * escapes the quotes itself, which works in every version.
 */
import { hasHidden, utf8Decode } from '../escapes.ts';
import type { Command, Word } from './command-types.ts';

const LEGACY = "$PSNativeCommandArgumentPassing = 'Legacy'";
/** Windows allows 32,767 characters, including the program's path. */
const MAX_CHARS = 32_000;
/**
 * The words that need no quotes. This excludes commas (list syntax), numbers that would be reformatted, flags with a
 * dot (which splits them), and `--` (which scripts do not receive).
 */
const PLAIN = /^(?:[A-Za-z/][\w/.:=-]*|--?[a-z][\w/=-]*|[1-9]\d{0,8})$/;
const ESCAPES: Readonly<Record<string, string>> = { '\n': '`n', '\r': '`r', '\t': '`t' };

export function toPowershell(command: Command): string | null {
  const { words, env = {}, input, isPiped, readsOn, needs } = command;
  const texts = words.map(textOf);
  const values = Object.values(env).map(textOf);
  if (!texts.every(isText) || !values.every(isText)) return null;
  // PowerShell re-encodes piped text, and older versions use ASCII.
  if (input?.some((line) => /[^\t\x20-\x7e]/.test(line))) return null;
  // An empty value removes a variable.
  if (values.includes('') || readsOn) return null;
  const args = texts.map((text) => (isMangled(text) ? windowsArgument(text) : text));
  if (args.reduce((sum, arg) => sum + arg.length + 3, 0) > MAX_CHARS) return null;

  const quoted = args.map((arg) => (PLAIN.test(arg) ? arg : literal(arg))).join(' ');
  const call = /^[A-Za-z/]/.test(quoted) ? quoted : `& ${quoted}`;
  const piped = input ? `${input.map(literal).join(', ')} | ${call}` : call;
  const names = Object.keys(env);
  const set = names.map((name, i) => `$env:${name} = ${literal(values[i] ?? '')}; `).join('');
  const unset = names.map((name) => `$env:${name} = $null`).join('; ');
  const check = needs ? `if (!$env:${needs}) { throw 'set $env:${needs} first' }; ` : '';
  const whole = check + (set ? `${set}try { ${piped} } finally { ${unset} }` : piped);
  // A script block does not pass its input on to a program.
  if (texts.some(isMangled)) return `& { ${LEGACY}; ${isPiped ? '$input | ' : ''}${whole} }`;
  return whole;
}

/**
 * Up to 7.3, text between two programs is decoded with the console's code page, and 5.1 passes it on as ASCII. The
 * condition keeps the pipeline from running if the encodings cannot be set.
 */
export function withUtf8Pipes(pipeline: string): string {
  return `if ($OutputEncoding = [Console]::OutputEncoding = [Text.UTF8Encoding]::new()) { ${pipeline} }`;
}

export function powershellSetting(name: string, value: string): string | null {
  return isText(value) && value !== '' ? `$env:${name} = ${literal(value)}` : null;
}

/** Returns null for an argument that needs different quotes in different versions. */
export function powershellWord(text: string): string | null {
  if (!isText(text) || isMangled(text)) return null;
  return PLAIN.test(text) ? text : literal(text);
}

function textOf(word: Word): string | null {
  return typeof word === 'string' ? word : utf8Decode(word);
}

function isText(text: string | null): text is string {
  return text !== null && !text.includes('\0');
}

/** Returns whether older versions would alter the argument. They also drop an empty argument. */
function isMangled(text: string): boolean {
  return text === '' || text === '--%' || text.includes('"') || text.endsWith('\\');
}

/** Quotes an argument for a Windows command line, where backslashes escape only before a quote. */
export function windowsArgument(text: string): string {
  return `"${text.replace(/(\\*)"/g, '$1$1\\"').replace(/\\+$/, '$&$&')}"`;
}

/** Returns a string literal. PowerShell also ends a string at a typographic quote. */
export function literal(text: string): string {
  if (!hasHidden(text)) return `'${text.replace(/['‘’‚‛]/g, '$&$&')}'`;
  const chars = [...text].map((char) => {
    if (hasHidden(char)) return ESCAPES[char] ?? codeUnits(char);
    return /[`$"“”„]/.test(char) ? `\`${char}` : char;
  });
  return `"${chars.join('')}"`;
}

function codeUnits(char: string): string {
  const units = char.split('').map((unit) => unit.charCodeAt(0).toString(16));
  return units.map((unit) => `$([char]0x${unit})`).join('');
}
