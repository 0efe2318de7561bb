/** Reads TOML 1.1. The parser's syntax tree is used, because it has the lines, the comments and every digit. */
import { type AST, parseTOML } from 'toml-eslint-parser';
import { createNode, MAX_DEPTH, type Parsed, type ValueNode } from './tree.ts';

/** Throws if the text is invalid. */
export function readToml(text: string): Parsed {
  const { body, comments } = parseTOML(text);
  const root = createNode('map', 1);
  const members = new Map<ValueNode, Map<string | number, ValueNode>>();
  /** Adds a node below `table`, and creates the containers on its path. */
  const insert = (table: ValueNode, path: (string | number)[], node: ValueNode): ValueNode =>
    path.reduce((parent: ValueNode, step, i) => {
      const known = members.get(parent) ?? new Map<string | number, ValueNode>();
      members.set(parent, known);
      const kind = typeof path[i + 1] === 'number' ? 'list' : 'map';
      const isLast = i === path.length - 1;
      const created = isLast ? node : { ...createNode(kind, node.line), isImplicit: true };
      const child = known.get(step) ?? created;
      if (child === created) parent.children.push(child);
      child.name = typeof step === 'string' ? step : '';
      known.set(step, child);
      return child;
    }, table);
  const read = (source: AST.TOMLContentNode | AST.TOMLTable, depth: number): ValueNode => {
    if (depth > MAX_DEPTH) throw new Error('the value is nested too deeply');
    const { start, end } = source.loc;
    const node = { ...createNode('map', start.line), lastLine: end.line };
    if (source.type === 'TOMLValue') {
      if (source.kind === 'string')
        return { ...node, kind: 'text', value: source.value, isQuoted: true };
      return { ...node, kind: 'literal', value: text.slice(...source.range) };
    }
    if (source.type !== 'TOMLArray') return node;
    return { ...node, kind: 'list', children: source.elements.map((one) => fill(one, depth + 1)) };
  };
  const fill = (source: AST.TOMLContentNode, depth: number): ValueNode =>
    assign(read(source, depth), source.type === 'TOMLInlineTable' ? source.body : [], depth);
  const assign = (table: ValueNode, pairs: AST.TOMLKeyValue[], depth: number): ValueNode => {
    for (const { key, value } of pairs) {
      const path = key.keys.map((one) => (one.type === 'TOMLBare' ? one.name : one.value));
      insert(table, path, fill(value, depth + path.length));
    }
    return table;
  };
  for (const source of body[0].body) {
    if (source.type === 'TOMLKeyValue') assign(root, [source], 0);
    else {
      const { resolvedKey: path } = source;
      assign(insert(root, path, read(source, path.length)), source.body, path.length);
    }
  }
  const toNode = ({ loc, value }: AST.Comment) =>
    createNode('text', loc.start.line, `#${value.trimEnd()}`);
  return { documents: [root], comments: comments.map(toNode) };
}

/** Returns null if the text is nested too deeply for the parser. */
export function isValidToml(text: string, tomlVersion: '1.0' | '1.1' = '1.1'): boolean | null {
  try {
    parseTOML(text, { tomlVersion });
    return true;
  } catch (error) {
    return error instanceof RangeError ? null : false;
  }
}
