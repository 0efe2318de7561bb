/** Reads versions of a value into trees. It accepts any text, and never fails. */
import { readLines } from './read-lines.ts';
import { readSettings, VARIABLE } from './read-settings.ts';
import { readToml } from './read-toml.ts';
import { readYaml } from './read-yaml.ts';
import { createNode, isScalar, leavesOf, type Parsed, rootField, type ValueNode } from './tree.ts';

export interface ValueTree {
  /** `yaml` includes JSON. With `lines`, the root is the list of the lines that are not empty. */
  format: keyof typeof READERS | 'lines';
  root: ValueNode;
  comments: ValueNode[];
}

type Trees<Texts> = { [Index in keyof Texts]: ValueTree };

const READERS = { toml: readToml, settings: readSettings, yaml: readYaml, wire: readWire };
/** The first line that is no comment. */
const FIRST_LINE = /^[ \t\ufeff]*([^\s#;!].*)/m;
/** An assignment or a section. */
const SETTINGS_START = /^(?:export +)?(?:"[^"]*"|[^\s=:{[][^\s=:{]*)\s*=|^\[[^{]+\]\s*(?:[#;].*)?$/;
/** A line with a value. A list in JSON looks like a section, but has no such line. */
const VALUE_LINE = /^[ \t]*[^\s[].*[=:]/m;

/** A line other than a comment, a section, or a number or boolean that is assigned without spaces. */
const TOML_LINE = /^(?!\s*$|#|\[[\w.-]+\]$|[\w.-]+=(?:[-+]?[\d.]+|true|false)$)/m;

/** A name that prose does not put before a colon, unlike `Error` or `next step`. */
const SETTING_NAME = /^(?![\p{Lu}\p{Lo}])\S+$/u;

export function startsLikeSettings(text: string): boolean {
  return SETTINGS_START.test(FIRST_LINE.exec(text)?.[1] ?? '') && VALUE_LINE.test(text);
}

/** Variables and lines such as `pool.size=8` can be valid TOML, but are rarely meant as that. Its parser is also slow. */
function mayBeToml(text: string): boolean {
  return !VARIABLE.test(text) && TOML_LINE.test(text);
}

/**
 * Reads all versions in the same format, because a text can be valid in several, with different meanings. If no format
 * fits them all, it reads their lines. The format `wire`, protobuf as `printWire` prints it, must be `given`.
 */
export function readTrees<const Texts extends readonly string[]>(
  texts: Texts,
  given?: 'wire',
): Trees<Texts> {
  for (const format of given ? [given] : listFormats(texts)) {
    const parsed = tryToRead(texts, READERS[format]);
    if (parsed === null) continue;
    const isStream = parsed.some(({ documents }) => documents.length > 1);
    return parsed.map(({ documents, comments }) => {
      const stream = { ...createNode('list', 1), children: documents };
      return { format, root: isStream ? stream : documents[0], comments };
    }) as Trees<Texts>;
  }
  return texts.map((text) => ({
    format: 'lines',
    root: readLines(text),
    comments: [] as ValueNode[],
  })) as Trees<Texts>;
}

/**
 * Returns whether the names in a tree are those of fields. Plain text such as `Error: disk full` or `x = y` is also
 * valid YAML or INI, but its names are part of the value.
 */
export function hasFieldNames({ format, root }: ValueTree, text: string): boolean {
  if (format === 'lines') return false;
  if (format === 'wire' || text.trimStart().startsWith('{')) return true;
  const names = leavesOf(rootField(root)).map(({ node }) => node.name);
  const isNested = root.kind === 'map' && root.children.some(({ kind }) => kind === 'map');
  if (isNested || /^\s*\[\s*\{/.test(text)) return true;
  return names.length > 1 && (format !== 'yaml' || names.every(isSettingName));
}

/** An item of a list has no name. */
function isSettingName(name: string): boolean {
  return name === '' || SETTING_NAME.test(name);
}

/** Returns the formats to try, the strictest first. */
function listFormats(texts: readonly string[]): (keyof typeof READERS)[] {
  if (!texts.some(startsLikeSettings)) return ['yaml'];
  const isToml = texts.some(mayBeToml) && !texts.some((text) => VARIABLE.test(text));
  return isToml ? ['toml', 'settings', 'yaml'] : ['settings', 'yaml'];
}

function tryToRead(texts: readonly string[], read: (text: string) => Parsed): Parsed[] | null {
  try {
    const parsed = texts.map((text) => read(text));
    // Nearly any prose is a YAML scalar.
    const hasFields = ({ documents }: Parsed) => documents.length > 0 && !documents.some(isScalar);
    return parsed.every(hasFields) ? parsed : null;
  } catch {
    return null;
  }
}

/** Without a schema, any field may be repeated, so each is a list. */
function readWire(text: string): Parsed {
  const open = [createNode('map', 1)];
  const documents = [...open];
  for (const [i, line] of text.split('\n').entries()) {
    const [, name, value] = /^ *(\d+)(?:: (.*)| \{)$/s.exec(line) ?? [];
    if (line.trim() === '}') open.pop();
    if (name === undefined) continue;
    const node = createNode(value === undefined ? 'map' : 'literal', i + 1, value);
    const fields = open.at(-1)?.children;
    const list = fields?.findLast((one) => one.name === name);
    if (list !== undefined) list.children.push(node);
    else fields?.push({ ...createNode('list', i + 1), name, isImplicit: true, children: [node] });
    if (value === undefined) open.push(node);
  }
  return { documents, comments: [] };
}
