/** Reads YAML 1.2, and JSON as a part of it. The parser's events are used, because its values have rounded numbers. */
import {
  CORE_SCHEMA,
  EVENT_ID,
  getScalarValue,
  SCALAR_STYLE,
  type ScalarEvent,
  YAML11_SCHEMA,
  YAMLException,
} from 'js-yaml';
import { createNode, isScalar, MAX_DEPTH, type Parsed, type ValueNode } from './tree.ts';
import { parseYaml } from './yaml-events.ts';

/** The size, in nodes and characters, that aliases may add. A few lines could otherwise expand to gigabytes. */
const MAX_ALIASED_SIZE = 50_000;
const NULL = /^(?:~|null|Null|NULL|)$/;
const BOOLEAN = /^(?:true|True|TRUE|false|False|FALSE)$/;
/** The types that a scalar can have without quotes. Many programs read YAML 1.1, in which `y` and `2024_01` are no texts. */
const IMPLICIT_TYPES = [...new Set([...CORE_SCHEMA.tags, ...YAML11_SCHEMA.tags])].flatMap((tag) =>
  tag.nodeKind === 'scalar' && tag.implicit ? tag : [],
);

/** The text is valid, but a tree has no place for the tag of a collection. */
class TaggedCollection extends Error {}

export interface YamlProblem {
  reason: string;
  /** 1-based. */
  line: number;
  /** 0-based. */
  column: number;
}

/** An error that the parser's events do not reveal. */
class InvalidYaml extends Error {
  readonly line: number;

  constructor(reason: string, line: number) {
    super(reason);
    this.line = line;
  }
}

/**
 * The verdict of both the editor and the descriptions of changes. It is `unknown` for a scalar, a template or a value
 * beyond the limits.
 */
export function judgeYaml(text: string): 'valid' | 'unknown' | YamlProblem {
  try {
    const { documents } = readYaml(text);
    return documents.length > 0 && !documents.some(isScalar) ? 'valid' : 'unknown';
  } catch (error) {
    if (error instanceof TaggedCollection) return 'valid';
    if (error instanceof InvalidYaml) return { reason: error.message, line: error.line, column: 0 };
    if (!(error instanceof YAMLException) || error.reason.includes('maxDepth')) return 'unknown';
    const { line = 0, column = 0 } = error.mark ?? {};
    return { reason: error.reason, line: line + 1, column };
  }
}

/** Returns whether a text is valid YAML with fields, or null if that is unknown. */
export function isValidYaml(text: string): boolean | null {
  const verdict = judgeYaml(text);
  return verdict === 'unknown' ? null : verdict === 'valid';
}

/** Returns the names that some parsers do not read as texts, such as `no` without quotes. Throws like `readYaml`. */
export function listLiteralNames(text: string): string[] {
  const namesIn = ({ name, hasLiteralName, children }: ValueNode): string[] => [
    ...(hasLiteralName ? [name] : []),
    ...children.flatMap(namesIn),
  ];
  return readYaml(text).documents.flatMap(namesIn).sort();
}

/** Throws if the text is invalid, or has something that a tree cannot represent. */
export function readYaml(given: string): Parsed {
  const { text, events } = parseYaml(given);
  let hasTaggedCollection = false;
  const documents: ValueNode[] = [];
  const comments: ValueNode[] = [];
  const anchors = new Map<string, ValueNode>();
  const open: { node: ValueNode; anchor: string }[] = [];
  let [line, lineEnd, scalarEnd, aliasedSize] = [1, text.indexOf('\n'), 0, 0];
  const lineAt = (offset: number): number => {
    for (; lineEnd >= 0 && lineEnd < offset; line++) lineEnd = text.indexOf('\n', lineEnd + 1);
    return line;
  };
  // The parser skips comments, but outside of scalars every # starts one.
  const hasComments = text.includes('#');
  const readComments = (end: number): void => {
    if (!hasComments || end <= scalarEnd) return;
    for (const { 0: comment, index } of text.slice(scalarEnd, end).matchAll(/#.*/g))
      comments.push(createNode('text', lineAt(scalarEnd + index), comment.trimEnd()));
  };
  const add = (node: ValueNode, anchor = ''): void => {
    if (anchor !== '') anchors.set(anchor, { ...node });
    (open.at(-1)?.node.children ?? documents).push(node);
  };
  for (const event of events) {
    if (event.type === EVENT_ID.DOCUMENT) continue;
    if (event.type === EVENT_ID.POP) {
      const closed = open.pop();
      if (closed !== undefined) add(close(closed.node, line), closed.anchor);
      continue;
    }
    const anchor = event.anchorStart < 0 ? '' : text.slice(event.anchorStart, event.anchorEnd);
    if (event.type === EVENT_ID.ALIAS) {
      readComments(event.anchorStart);
      scalarEnd = event.anchorEnd;
      const node = anchors.get(anchor);
      if (open.some((one) => one.anchor === anchor)) throw new Error('an alias contains itself');
      if (node === undefined) throw new InvalidYaml('an alias has no anchor', lineAt(scalarEnd));
      aliasedSize += measure(node, open.length);
      if (aliasedSize > MAX_ALIASED_SIZE) throw new Error('the aliases are too large');
      add({ ...node, line: lineAt(scalarEnd), lastLine: line, isAlias: true });
    } else if (event.type === EVENT_ID.SCALAR) {
      readComments(event.valueStart);
      const node = readScalar(text, event, lineAt(event.valueStart));
      node.lastLine = lineAt(event.valueEnd - 1);
      scalarEnd = Math.max(scalarEnd, event.valueEnd);
      add(node, anchor);
    } else {
      hasTaggedCollection ||= event.tagStart >= 0;
      readComments(event.start);
      scalarEnd = Math.max(scalarEnd, event.start);
      const kind = event.type === EVENT_ID.MAPPING ? 'map' : 'list';
      open.push({ node: createNode(kind, lineAt(event.start)), anchor });
    }
  }
  if (hasTaggedCollection) throw new TaggedCollection();
  readComments(text.length);
  return { documents: documents.filter(({ value }) => value !== 'null'), comments };
}

function readScalar(text: string, event: ScalarEvent, line: number): ValueNode {
  const value = getScalarValue(text, event);
  const tag = event.tagStart < 0 ? '' : text.slice(event.tagStart, event.tagEnd);
  if (!/^(?:|!!(?:str|int|float|bool|null))$/.test(tag))
    return createNode('literal', line, `${tag} ${value}`);
  if (tag === '' ? event.style !== SCALAR_STYLE.PLAIN : tag === '!!str')
    return { ...createNode('text', line, value), isQuoted: true };
  if (NULL.test(value)) return createNode('literal', line, 'null');
  if (BOOLEAN.test(value)) return createNode('literal', line, value.toLowerCase());
  const isLiteral = IMPLICIT_TYPES.some((type) => type.checkPattern(value));
  return createNode(isLiteral ? 'literal' : 'text', line, value);
}

/** Turns the alternating names and values of a map into members, and adds those that `<<` merges into it. */
function close(node: ValueNode, lastLine: number): ValueNode {
  node.lastLine = lastLine;
  if (node.kind === 'list') return node;
  const members = new Map<string, ValueNode>();
  const merged: ValueNode[] = [];
  for (let i = 0; i < node.children.length; i += 2) {
    const [key, member] = [node.children[i], node.children[i + 1]] as [ValueNode, ValueNode];
    // A comment in JSON would become the first line of the next name.
    if (!isScalar(key) || key.lastLine > key.line) throw new Error('a name is complex');
    member.name = key.value;
    member.line = key.line;
    member.hasLiteralName = key.kind === 'literal';
    const twin = members.get(key.value);
    if (twin?.hasLiteralName === member.hasLiteralName)
      throw new InvalidYaml('a name is repeated', key.line);
    if (twin !== undefined) throw new Error('two names differ only in their type');
    const isMerge = key.value === '<<' && !key.isQuoted;
    if (isMerge) merged.push(...(member.kind === 'list' ? member.children : [member]));
    else members.set(key.value, member);
  }
  if (merged.some(({ kind }) => kind !== 'map')) throw new Error('only maps can be merged');
  for (const member of merged.flatMap(({ children }) => children))
    if (!members.has(member.name)) members.set(member.name, member);
  node.children = [...members.values()];
  return node;
}

function measure({ name, value, children }: ValueNode, depth: number): number {
  const own = depth > MAX_DEPTH ? Infinity : 1 + name.length + value.length;
  return children.reduce((size, child) => size + measure(child, depth + 1), own);
}
