/** Reads keys from YAML: a list of records, nested mappings, or Kubernetes ConfigMaps and Secrets. */
import { type Document, isMap, isSeq, LineCounter, type Node, parseDocument } from 'yaml';
import { errorMessage } from '../../../base/errors.ts';
import { keysMessage } from '../../../messages/keys.ts';
import { base64Bytes, type ParsedEntry, recordEntry, textEntry } from './entry.ts';
import { joinNames } from './read-json.ts';
import { linesOf, ParseError } from './text.ts';

/** Limits alias expansion, which could turn a few bytes into gigabytes. */
const MAX_ALIASES = 100;
/** A long list is parsed in parts of this size, because the syntax tree is many times larger than the text. */
const PART_CHARS = 256 * 1024;
/** Limit on a document that is not a list, which has to be parsed in one piece. */
const MAX_DOCUMENT_CHARS = 16 * 1024 * 1024;

interface Part {
  /** The first line of the part. */
  line: number;
  text: string;
}

/** Splits the text into documents, and long lists into parts that start at an element. Throws ParseError. */
function* partsOf(text: Iterable<string>): Generator<Part> {
  let lines: string[] = [];
  let chars = 0;
  let first = 1;
  let isList: boolean | null = null;
  for (const { line, text: one } of linesOf(text)) {
    const isEnd = /^(?:---|\.\.\.)(?:\s|$)/.test(one);
    if (isEnd || (chars > PART_CHARS && isList && one.startsWith('- '))) {
      yield { line: first, text: lines.join('\n') };
      [lines, chars, first] = [[], 0, line];
      if (isEnd) isList = null;
    }
    if (!isEnd && /^[^\s#%]/.test(one)) isList ??= one.startsWith('-');
    lines.push(one.startsWith('...') && isEnd ? '' : one);
    chars += one.length + 1;
    if (chars > MAX_DOCUMENT_CHARS) {
      throw new ParseError(first, keysMessage('yamlTooLarge').text);
    }
  }
  yield { line: first, text: lines.join('\n') };
}

interface Parsed {
  document: Document.Parsed;
  lineOf: (node: unknown) => number;
}

/** Parses with the failsafe schema, so that `1.50`, `on` and `010` stay strings. */
function* documentsOf(text: Iterable<string>): Generator<Parsed | ParsedEntry> {
  for (const { line, text: part } of partsOf(text)) {
    const counter = new LineCounter();
    const at = (position: number) => line + Math.max(1, counter.linePos(position).line) - 1;
    const options = { lineCounter: counter, schema: 'failsafe', merge: true } as const;
    const document = parseDocument(part, options);
    for (const { pos, message } of document.errors) {
      // Remove the library's position from the message, because it is relative to the part.
      yield { line: at(pos[0]), message: message.split(/ at line \d|\n/)[0] ?? '' };
    }
    if (document.errors.length > 0 || document.contents === null) continue;
    const lineOf = (node: unknown) => at((node as Node).range?.[0] ?? 0);
    yield { document, lineOf };
  }
}

export function* readYaml(text: Iterable<string>): Generator<ParsedEntry> {
  for (const parsed of documentsOf(text)) {
    if ('line' in parsed) yield parsed;
    else yield* readDocument(parsed);
  }
}

function* readDocument({ document, lineOf }: Parsed): Generator<ParsedEntry> {
  const { contents } = document;
  if (isSeq(contents)) {
    for (const item of contents.items) {
      const line = lineOf(item);
      const content = toJs(item as Node, document, line);
      yield recordEntry(content, line, 'jsonl');
    }
  } else if (isMap(contents)) {
    const lines = new Map(contents.items.map(({ key }) => [String(key), lineOf(key)]));
    const names = toJs(contents, document, 1) as Record<string, unknown>;
    for (const [name, content] of Object.entries(names)) {
      yield* leavesOf([name], content, lines.get(name) ?? 1);
    }
  } else {
    yield { line: lineOf(contents), message: keysMessage('mappingExpected').text };
  }
}

function toJs(node: Node, document: Document, line: number): unknown {
  try {
    return node.toJS(document, { maxAliasCount: MAX_ALIASES });
  } catch (error) {
    throw new ParseError(line, errorMessage(error));
  }
}

function* leavesOf(
  path: readonly string[],
  content: unknown,
  line: number,
): Generator<ParsedEntry> {
  if (typeof content !== 'object' || content === null) {
    yield textEntry(line, joinNames(path), String(content ?? ''));
    return;
  }
  for (const [name, inner] of Object.entries(content))
    yield* leavesOf([...path, name], inner, line);
}

interface Manifest {
  kind?: string;
  items?: Manifest[];
  metadata?: { name?: string; namespace?: string };
  data?: Record<string, string>;
  binaryData?: Record<string, string>;
  stringData?: Record<string, string>;
}

/** The fields that hold keys in a ConfigMap or a Secret. */
const DATA = ['binaryData', 'data', 'stringData'] as const;

interface Found {
  manifest: Manifest;
  line: number;
  /** The line of each key in the manifest's data. */
  lines: ReadonlyMap<string, number>;
}

/**
 * Reads ConfigMaps and Secrets. To avoid collisions, keys are prefixed with the object's name if there are several
 * objects, and also with its namespace if there are several namespaces.
 */
export function* readKubernetes(text: Iterable<string>): Generator<ParsedEntry> {
  const found: Found[] = [];
  for (const parsed of documentsOf(text)) {
    if ('line' in parsed) yield parsed;
    else found.push(...manifestsOf(parsed));
  }
  const namespaceOf = ({ manifest }: Found) => manifest.metadata?.namespace ?? 'default';
  const hasNamespaces = new Set(found.filter(hasKeys).map(namespaceOf)).size > 1;
  for (const one of found) {
    const names = found.length === 1 ? [] : [one.manifest.metadata?.name ?? ''];
    yield* keysOf(one, hasNamespaces ? [namespaceOf(one), ...names] : names);
  }
}

function hasKeys({ manifest: { kind } }: Found): boolean {
  return kind === 'ConfigMap' || kind === 'Secret';
}

/** Returns the document's manifest, or its items if it is a List. */
function manifestsOf({ document, lineOf }: Parsed): Found[] {
  const contents = document.contents as Node;
  const line = lineOf(contents);
  const manifest = toJs(contents, document, line) as Manifest;
  const items = isMap(contents) ? contents.get('items') : null;
  const nodes = isSeq(items) ? items.items : [contents];
  return (manifest.items ?? [manifest]).map((one, i) => {
    const node = nodes[i];
    return { manifest: one, line: isMap(node) ? lineOf(node) : line, lines: linesIn(node, lineOf) };
  });
}

function linesIn(node: unknown, lineOf: Parsed['lineOf']): Map<string, number> {
  const parts = isMap(node) ? DATA.map((name) => node.get(name)) : [];
  const pairs = parts.flatMap((part) => (isMap(part) ? part.items : []));
  return new Map(pairs.map(({ key }) => [String(key), lineOf(key)]));
}

function* keysOf(found: Found, folder: readonly string[]): Generator<ParsedEntry> {
  const { manifest, line: first, lines } = found;
  const { kind = '', data = {}, binaryData = {}, stringData = {} } = manifest;
  if (!hasKeys(found)) {
    yield { line: first, message: keysMessage('manifestExpected', { kind }).text };
    return;
  }
  const texts = kind === 'Secret' ? stringData : data;
  const packed = kind === 'Secret' ? data : binaryData;
  for (const [name, value] of Object.entries(texts)) {
    yield textEntry(lines.get(name) ?? first, joinNames([...folder, name]), value);
  }
  for (const [name, value] of Object.entries(packed)) {
    // The plain-text field takes precedence, as in Kubernetes.
    if (name in texts) continue;
    const line = lines.get(name) ?? first;
    const bytes = base64Bytes(value, name);
    const entry = textEntry(line, joinNames([...folder, name]), '');
    if (typeof bytes === 'string') yield { line, message: bytes };
    else yield 'message' in entry ? entry : { ...entry, value: bytes };
  }
}
