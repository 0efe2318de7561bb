/**
 * Judges two versions of a text as the parser of their own format would. `readTrees` cannot, because it uses the most
 * lenient reader that fits both: `{"up": true}` and `{'up': True}` are the same tree, but only the first is JSON.
 */

import { succeeds } from '#base/or-else.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import { displayBytes } from '../escapes.ts';
import { startsLikeSettings, type ValueTree } from './tree/read.ts';
import { normalizeSettings, VARIABLE } from './tree/read-settings.ts';
import { isValidToml } from './tree/read-toml.ts';
import { isValidYaml, listLiteralNames } from './tree/read-yaml.ts';

const BOM = '\ufeff';
const LONE_CR = /\r(?!\n)/;
const JSON_START = /^\s*[{[]/;
/** A text, a list or a table as TOML writes them. Numbers and booleans alone are just as likely to be INI. */
const TOML_SYNTAX = /= +["']|= *[[{]|^\[\[/m;
/** Nesting, a document marker, a quote or a bracket. Other `name: text` lines may be properties, headers or a message. */
const YAML_SYNTAX = /^[ \t]+\S|^---|:\r?\n- |(?:: |^- ) *["'[{|>]/m;
/** A line other than a comment or a `name: text` without indentation. */
const NOT_A_PROPERTY = /^(?![ \t]*$|#|[\w.-]+ *: +[^\s[{|>!&])/m;
/** Properties are often written like this, and YAML hardly ever. */
const SPACED_COLON = /^[\w.-]+ +: /m;
const YAML_KEY = /\.ya?ml$/i;
/** The key of a file whose quotes belong to its values, even if it happens to be valid TOML or YAML. */
const SETTINGS_KEY = /\.(?:properties|env|ini|cnf)$/i;

/**
 * Returns the format that only the first text is valid in. The second is null if it is binary. `readAs` is the format of
 * their trees, which saves parsing them again.
 */
export function findBrokenFormat(
  key: Uint8Array,
  sources: readonly [before: string, after: string | null],
  readAs: ValueTree['format'] | undefined,
): CompareSummary['brokenFormat'] {
  // A program that has accepted a byte order mark still does.
  const [before = '', after = '\0'] = sources.map((text) =>
    sources[0].startsWith(BOM) && text?.startsWith(BOM) ? text.slice(1) : (text ?? undefined),
  );
  if (before === after) return undefined;
  if (JSON_START.test(before) && isJson(before)) return isJson(after) ? undefined : 'JSON';
  const name = displayBytes(key);
  if (readAs === 'toml' || readAs === 'yaml' || SETTINGS_KEY.test(name)) return undefined;
  if (startsLikeSettings(before)) {
    const isMeant = name.endsWith('.toml') || looksLikeToml(before);
    return isMeant && isValidToml(before) && isValidToml(after) === false ? 'TOML' : undefined;
  }
  if (SPACED_COLON.test(before) && mayBeProperties(key, [before, after])) return undefined;
  // A single line such as `error: "a" not found` is a message.
  const isMeant =
    YAML_KEY.test(name) ||
    (before.trim().includes('\n') && [before, after].some((text) => YAML_SYNTAX.test(text)));
  if (!isMeant || JSON_START.test(before)) return undefined;
  return isValidYaml(before) && isValidYaml(after) === false ? 'YAML' : undefined;
}

/** Without spaces or a section, `name="shop"` is more likely a variable of a shell. */
function looksLikeToml(text: string): boolean {
  if (VARIABLE.test(text)) return false;
  return TOML_SYNTAX.test(text) || (/^\[/m.test(text) && /=["']/.test(text));
}

/** Returns whether texts with the same fields are certainly the same data for the program that reads them. */
export function isSameForParsers(
  key: Uint8Array,
  sources: readonly [before: string, after: string],
  readAs: ValueTree['format'] | undefined,
): boolean {
  const isSame = (trait: (text: string) => unknown) =>
    JSON.stringify(trait(sources[0])) === JSON.stringify(trait(sources[1]));
  if (sources.some(isJson)) return sources.every(isJson);
  if (!isSame((text) => [text.startsWith(BOM), LONE_CR.test(text)])) return false;
  if (SETTINGS_KEY.test(displayBytes(key))) return isSame(normalizeSettings);
  switch (readAs) {
    case 'yaml':
      if (mayBeProperties(key, sources) && !isSame(normalizeSettings)) return false;
      // Some parsers reject a tab that the standard allows, and an empty document after the first one.
      return isSame((text) => [
        text.includes('\t'),
        isValidYaml(text) && listLiteralNames(text),
        text.match(/^[^#%\s].*/ms)?.[0].split('\n---').length,
      ]);
    case 'toml':
      // Without spaces around its equals signs, the text may just as well be a properties file.
      if (!sources.some((text) => text.includes(' = ')) && !isSame(normalizeSettings)) return false;
      return isSame((text) => isValidToml(text, '1.0'));
    case 'settings':
      return (
        isSame(normalizeSettings) && isSame((text) => isValidToml(text)) && isSame(isValidYaml)
      );
    default:
      return false;
  }
}

/** Java reads lines such as `db.host: pg` too, and keeps their quotes and final spaces. */
function mayBeProperties(key: Uint8Array, [before]: readonly [string, string]): boolean {
  return !YAML_KEY.test(displayBytes(key)) && !NOT_A_PROPERTY.test(before);
}

function isJson(text: string): boolean {
  return succeeds(() => JSON.parse(text));
}
