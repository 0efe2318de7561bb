/**
 * Reads YAML as etcd's library (go-yaml v2) does: merge keys, only the first document, and the last of two equal keys.
 * Scalars stay text, so that a member may be called "no". The caller converts those that it knows to be typed.
 */
import {
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseAllDocuments,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { decodeText } from '#base/text-encoding.ts';

type YamlScalar = string | null;

export interface YamlEntry {
  /** The line of the key. */
  line: number;
  /** Resolves the value. Values are lazy, so that aliases under an ignored key are never expanded. */
  value(): YamlScalar | YamlScalar[] | YamlEntries;
}
export type YamlEntries = Map<string, YamlEntry>;

const NULL = /^(|~|null|Null|NULL)$/;
const TRUE = /^(y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON)$/;
const FALSE = /^(n|N|no|No|NO|false|False|FALSE|off|Off|OFF)$/;
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$/;
const GO_INTEGER = /^([-+]?)(0[xX][\da-fA-F]+|0[bB][01]+|0[oO]?[0-7]+|0|[1-9]\d*)$/;

/** Returns the top-level entries. Throws an error that names the line. */
export function readYaml(bytes: Buffer): YamlEntries {
  const lines = new LineCounter();
  const [document] = parseAllDocuments(decodeText(bytes), {
    schema: 'failsafe',
    resolveKnownTags: false,
    merge: false,
    uniqueKeys: false,
    lineCounter: lines,
    prettyErrors: false,
  });
  if (document === undefined) return new Map();
  const [error] = document.errors;
  if (error !== undefined) {
    throw new Error(`line ${lines.linePos(error.pos[0]).line} is not valid YAML: ${error.message}`);
  }
  const root = new Reader(document, lines).valueOf(document.contents) ?? new Map();
  if (root instanceof Map) return root;
  throw new Error('the file must contain settings of the form "name: value"');
}

class Reader {
  readonly #document: Document;
  readonly #lines: LineCounter;
  /** The maps that were read, so that each is merged once. A map that is still being read has null. */
  readonly #maps = new Map<YAMLMap, YamlEntries | null>();

  constructor(document: Document, lines: LineCounter) {
    this.#document = document;
    this.#lines = lines;
  }

  valueOf(written: unknown): ReturnType<YamlEntry['value']> {
    const node = this.#resolve(written);
    if (isMap(node)) return this.#entriesOf(node);
    return isSeq(node) ? node.items.map((item) => this.#scalarOf(item)) : this.#scalarOf(node);
  }

  #entriesOf(map: YAMLMap): YamlEntries {
    const known = this.#maps.get(map);
    if (known === null) throw this.#error(map, 'merges a map into itself');
    if (known !== undefined) return known;
    this.#maps.set(map, null);
    const entries: YamlEntries = new Map();
    for (const { key, value } of map.items) {
      const name = String(this.#scalarOf(key));
      if (name === '<<') this.#merge(value, entries);
      else entries.set(name, { line: this.#lineOf(key), value: () => this.valueOf(value) });
    }
    this.#maps.set(map, entries);
    return entries;
  }

  /** In a list of maps, the first has priority. */
  #merge(written: unknown, into: YamlEntries): void {
    const node = this.#resolve(written);
    for (const item of isSeq(node) ? node.items.toReversed() : [node]) {
      const source = this.#resolve(item);
      if (!isMap(source)) throw this.#error(written, 'needs a map after <<');
      for (const [name, entry] of this.#entriesOf(source)) into.set(name, entry);
    }
  }

  #scalarOf(written: unknown): YamlScalar {
    const node = this.#resolve(written);
    if (node === null) return null;
    if (!isScalar(node)) throw this.#error(written, 'has a list or a map in place of a value');
    return resolveScalar(node);
  }

  #resolve(node: unknown): unknown {
    if (!isAlias(node)) return node;
    const target = node.resolve(this.#document);
    if (target === undefined) throw this.#error(node, `uses the unknown anchor *${node.source}`);
    return target;
  }

  #lineOf(node: unknown): number {
    return this.#lines.linePos((node as Scalar | null)?.range?.[0] ?? 0).line;
  }

  #error(node: unknown, problem: string): Error {
    return new Error(`line ${this.#lineOf(node)} ${problem}`);
  }
}

function resolveScalar({ value, type, tag }: Scalar): YamlScalar {
  const text = String(value ?? '');
  if (tag?.endsWith(':binary')) return Buffer.from(text, 'base64').toString();
  const mayBeNull = tag === undefined ? type === 'PLAIN' : tag.endsWith(':null');
  return mayBeNull && NULL.test(text) ? null : text;
}

/** Returns "true" or "false" for a boolean of YAML 1.1, or undefined. */
export function yamlBoolean(text: string): string | undefined {
  return TRUE.test(text) || FALSE.test(text) ? String(TRUE.test(text)) : undefined;
}

/** Returns the decimal form of a number of YAML 1.1, or undefined. */
export function yamlNumber(text: string): string | undefined {
  const digits = text.replaceAll('_', '');
  const [, sign, integer] = GO_INTEGER.exec(digits) ?? [];
  if (integer !== undefined)
    return `${sign === '-' ? '-' : ''}${BigInt(integer.replace(/^0(?=\d)/, '0o'))}`;
  return FLOAT.test(digits) ? String(Number(digits)) : undefined;
}
