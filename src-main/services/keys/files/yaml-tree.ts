/** Parses YAML to trees with line numbers. Scalars stay text, so `1.50`, `on` and `010` are imported as written. */
import { EVENT_ID, type Event, getScalarValue, SCALAR_STYLE, YAMLException } from 'js-yaml';
import { parseYaml } from '#common/values/tree/yaml-events.ts';
import { importsMessage } from '#messages/imports.ts';
import { base64Bytes, leftOut, type Parsed } from './entry.ts';
import {
  MAX_ALIASED_CHARS,
  MAX_ALIASED_VALUES,
  MAX_DEPTH,
  MAX_PIECE_CHARS,
  MAX_PIECE_MIB,
} from './limits.ts';
import { countBreaks, linesOf } from './lines.ts';
import { manifestTooLarge, ParseError, tooDeep } from './parse-error.ts';

/** A long list or map is parsed in parts of this size, because a tree is many times larger than its text. */
const PART_CHARS = 256 * 1024;
const MAX_PENDING = 4_096;
const LIST_ENTRY = /^- /;
const MAP_ENTRY = /^[\p{L}\p{N}_/"'].*:(?:\s|$)/u;
const NO_ENTRY = /(?!)/;

/** The sizes include what aliases expand to. An alias shares the children of its anchor. */
export interface YamlNode {
  line: number;
  kind: 'scalar' | 'list' | 'map';
  /** The content of a scalar. It is a buffer for `!!binary`. */
  value: string | Buffer;
  /** Whether a scalar has neither quotes nor a block indicator. */
  isPlain: boolean;
  /** The elements of a list, or the alternating names and values of a map. */
  children: readonly YamlNode[];
  count: number;
  chars: number;
  depth: number;
}

interface Part {
  /** The first line of the part. */
  line: number;
  text: string;
}

const NO_CHILDREN: readonly YamlNode[] = [];

/** Splits the text into documents, and long ones into parts that start at a top-level entry. Throws ParseError. */
function* partsOf(text: Iterable<string>, keepsMaps: boolean): Generator<Part> {
  let part: Part = { line: 1, text: '' };
  let chars = 0;
  // Appending each line to the text would keep several objects per line in memory.
  const pending: string[] = [];
  const flushed = (): Part => {
    part.text += pending.splice(0).join('');
    return part;
  };
  /** Matches the lines at which the document can be split. It is null until the document's content starts. */
  let entryStart: RegExp | null = null;
  for (const { line, text: one } of linesOf(text)) {
    const isStart = /^---(?:\s|$)/.test(one);
    // Directives and comments belong to the document that follows them.
    if (entryStart !== null && (isStart || (chars > PART_CHARS && entryStart.test(one)))) {
      yield flushed();
      part = { line, text: '' };
      chars = 0;
    }
    if (isStart) entryStart = /^---\s*(?:#|$)/.test(one) ? null : NO_ENTRY;
    // What a merge adds depends on all the names of its map.
    else if (one.startsWith('<<')) entryStart = NO_ENTRY;
    else if (entryStart === null && /^\s*[^\s#%]/.test(one)) {
      if (one.startsWith('-')) entryStart = LIST_ENTRY;
      else entryStart = !keepsMaps && MAP_ENTRY.test(one) ? MAP_ENTRY : NO_ENTRY;
    }
    if (pending.push(one, '\n') >= MAX_PENDING) flushed();
    chars += one.length + 1;
    if (chars > MAX_PIECE_CHARS) {
      if (keepsMaps) throw manifestTooLarge(part.line);
      throw new ParseError(part.line, importsMessage('yamlTooLarge', { mib: MAX_PIECE_MIB }).text);
    }
  }
  yield flushed();
}

/**
 * Yields the root of each non-empty document, and of each part of a long list or map. With `keepsMaps`, a map is never
 * split. Throws ParseError at a limit.
 */
export function* yamlRoots(
  text: Iterable<string>,
  keepsMaps = false,
): Generator<YamlNode | Parsed> {
  const builder = new TreeBuilder();
  for (const part of partsOf(text, keepsMaps)) {
    try {
      yield* builder.read(part);
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error;
      const line = part.line + (error.mark?.line ?? 0);
      if (error.reason.includes('maxDepth')) throw tooDeep(line);
      yield { line, message: error.reason };
      const last = part.line + countBreaks(part.text) - 1;
      yield { leftOut: importsMessage('lines', { first: part.line, last }).text };
    }
  }
}

class TreeBuilder {
  /** An anchor is added when its node is complete, so a node cannot contain itself. */
  readonly #anchors = new Map<string, YamlNode>();
  readonly #aliased = { count: 0, chars: 0 };

  *read({ line: firstLine, text: source }: Part): Generator<YamlNode | Parsed> {
    const { text, events } = parseYaml(source, 2 * MAX_DEPTH);
    const open: { node: YamlNode; children: YamlNode[]; anchor: string }[] = [];
    let [line, lineEnd] = [firstLine, text.indexOf('\n')];
    for (const event of events) {
      if (event.type === EVENT_ID.DOCUMENT) continue;
      for (; lineEnd !== -1 && lineEnd < offsetOf(event); line++)
        lineEnd = text.indexOf('\n', lineEnd + 1);
      const anchor =
        'anchorStart' in event ? sliceOf(text, event.anchorStart, event.anchorEnd) : '';
      const tag = 'tagStart' in event ? sliceOf(text, event.tagStart, event.tagEnd) : '';
      if (tag !== '' && !tag.startsWith('!!')) yield leftOut('tag', tag);
      let node: YamlNode | undefined;
      if (event.type === EVENT_ID.ALIAS) node = this.#alias(anchor, line);
      else if (event.type === EVENT_ID.SCALAR) {
        const content = getScalarValue(text, event);
        const value = tag === '!!binary' ? base64Bytes(content, tag) : content;
        if (tag === '!!binary' && typeof value === 'string') throw new ParseError(line, value);
        node = newNode(line, 'scalar', value, event.style === SCALAR_STYLE.PLAIN, NO_CHILDREN);
        if (anchor !== '') this.#anchors.set(anchor, node);
      } else if (event.type === EVENT_ID.POP) {
        const closed = open.pop();
        node = closed?.node;
        if (closed?.anchor) this.#anchors.set(closed.anchor, closed.node);
      } else {
        const children: YamlNode[] = [];
        const kind = event.type === EVENT_ID.MAPPING ? 'map' : 'list';
        open.push({ node: newNode(line, kind, '', false, children), children, anchor });
      }
      if (node === undefined) continue;
      if (node.depth > MAX_DEPTH) throw tooDeep(node.line);
      const parent = open.at(-1);
      if (parent !== undefined) {
        parent.children.push(node);
        parent.node.count += node.count;
        parent.node.chars += node.chars;
        parent.node.depth = Math.max(parent.node.depth, node.depth + 1);
      } else if (!isNull(node)) yield node;
    }
  }

  #alias(name: string, line: number): YamlNode {
    const node = this.#anchors.get(name);
    if (node === undefined)
      throw new ParseError(line, importsMessage('unknownAlias', { name }).text);
    this.#aliased.count += node.count;
    this.#aliased.chars += node.chars;
    if (this.#aliased.count > MAX_ALIASED_VALUES || this.#aliased.chars > MAX_ALIASED_CHARS) {
      const limits = { max: MAX_ALIASED_VALUES, mib: MAX_ALIASED_CHARS / 2 ** 20 };
      throw new ParseError(line, importsMessage('tooManyAliases', limits).text);
    }
    return { ...node, line };
  }
}

function newNode(
  line: number,
  kind: YamlNode['kind'],
  value: YamlNode['value'],
  isPlain: boolean,
  children: YamlNode['children'],
): YamlNode {
  return { line, kind, value, isPlain, children, count: 1, chars: value.length, depth: 0 };
}

function offsetOf(event: Event): number {
  if ('valueStart' in event) return event.valueStart;
  if ('start' in event) return event.start;
  return 'anchorStart' in event ? event.anchorStart : -1;
}

function sliceOf(text: string, start: number, end: number): string {
  return start < 0 ? '' : text.slice(start, end);
}

export function isNull({ isPlain, value }: YamlNode): boolean {
  return isPlain && /^(~|null|Null|NULL|)$/.test(String(value));
}

export interface YamlField {
  name: string;
  line: number;
  node: YamlNode;
}

/** Returns the fields of a map, followed by those that `<<` merges in and that it does not override. Throws ParseError. */
export function fieldsOf({ children }: YamlNode): YamlField[] {
  const fields: YamlField[] = [];
  const merged: YamlNode[] = [];
  for (let i = 0; i < children.length; i += 2) {
    const [{ kind, value, isPlain, line }, node] = [children[i], children[i + 1]] as [
      YamlNode,
      YamlNode,
    ];
    if (kind !== 'scalar') throw new ParseError(line, importsMessage('complexKey').text);
    const sources = node.kind === 'list' ? node.children : [node];
    const isMerge = isPlain && value === '<<' && sources.every((source) => source.kind === 'map');
    if (isMerge) for (const source of sources) merged.push(source);
    else fields.push({ name: String(value), line, node });
  }
  if (merged.length === 0) return fields;
  const names = new Set(fields.map(({ name }) => name));
  for (const field of merged.flatMap(fieldsOf)) {
    if (!names.has(field.name)) fields.push(field);
    names.add(field.name);
  }
  return fields;
}
