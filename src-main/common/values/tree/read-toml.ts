/** Reads TOML 1.1. The parser's syntax tree is used, because it has the lines, the comments and every digit. */
import { type AST, parseTOML } from 'toml-eslint-parser';
import { createNode, MAX_DEPTH, type Parsed, type ValueNode } from './tree.ts';

type Path = (string | number)[];

/**
 * Throws if the text is invalid. The parser is four times as fast on one table at a time, whose syntax tree is soon
 * garbage. It gets the entire text if that fails, as it does for a line in a list that starts with a bracket.
 */
export function readToml(text: string): Parsed {
  const tables = text.split(/(?<=\n)(?=\[)/);
  if (tables.length === 1) return new TomlReader().read(tables);
  try {
    return new TomlReader().read(tables);
  } catch {
    return new TomlReader().read([text]);
  }
}

class TomlReader {
  readonly #root = createNode('map', 1);
  readonly #members = new Map<ValueNode, Map<string | number, ValueNode>>();
  /** The nodes that an assignment has created, unlike a table's header. */
  readonly #assigned = new Set<ValueNode | undefined>();
  /** The part that is being read, and the number of lines before it. */
  #text = '';
  #linesBefore = 0;

  read(parts: readonly string[]): Parsed {
    const notes: ValueNode[] = [];
    for (const part of parts) {
      this.#text = part;
      const { body, comments } = parseTOML(part);
      for (const source of body[0].body) {
        if (source.type === 'TOMLKeyValue') this.#assign(this.#root, [source], 0);
        else {
          const path = parts.length === 1 ? source.resolvedKey : this.#resolve(source);
          const table = this.#insert(this.#root, path, this.#readNode(source, path.length));
          this.#assign(table, source.body, path.length);
        }
      }
      for (const { loc, value } of comments)
        notes.push(createNode('text', this.#linesBefore + loc.start.line, `#${value.trimEnd()}`));
      this.#linesBefore += part.split('\n').length - 1;
    }
    return { documents: [this.#root], comments: notes };
  }

  /** Returns the path of a new table. Throws if it may conflict with an earlier part, which only the parser can judge. */
  #resolve({ key, kind }: AST.TOMLTable): Path {
    const path: Path = [];
    let node: ValueNode | undefined = this.#root;
    for (const name of namesOf(key)) {
      if (node?.kind === 'list') {
        path.push(node.children.length - 1);
        node = node.children.at(-1);
      }
      path.push(name);
      node = node && this.#members.get(node)?.get(name);
      if (node && this.#assigned.has(node)) throw new Error('the table extends a value');
    }
    if (node && (kind !== 'array' || node.kind !== 'list')) throw new Error('the table exists');
    return kind === 'array' ? [...path, node?.children.length ?? 0] : path;
  }

  /** Adds a node below `table`, and creates the containers on its path. */
  #insert(table: ValueNode, path: Path, node: ValueNode): ValueNode {
    return path.reduce((parent: ValueNode, step, i) => {
      const known = this.#members.getOrInsertComputed(parent, () => new Map());
      const kind = typeof path[i + 1] === 'number' ? 'list' : 'map';
      const existing = known.get(step);
      if (existing) return existing;
      const child = i === path.length - 1 ? node : createNode(kind, node.line);
      child.isImplicit = child !== node;
      parent.children.push(child);
      child.name = typeof step === 'string' ? step : '';
      known.set(step, child);
      return child;
    }, table);
  }

  #readNode(source: AST.TOMLContentNode | AST.TOMLTable, depth: number): ValueNode {
    if (depth > MAX_DEPTH) throw new Error('the value is nested too deeply');
    const node = createNode('map', this.#linesBefore + source.loc.start.line);
    node.lastLine = this.#linesBefore + source.loc.end.line;
    if (source.type === 'TOMLValue') {
      node.isQuoted = source.kind === 'string';
      node.kind = node.isQuoted ? 'text' : 'literal';
      node.value = source.kind === 'string' ? source.value : this.#text.slice(...source.range);
    } else if (source.type === 'TOMLArray') {
      node.kind = 'list';
      node.children = source.elements.map((one) => this.#readNode(one, depth + 1));
    } else if (source.type === 'TOMLInlineTable') this.#assign(node, source.body, depth);
    return node;
  }

  #assign(table: ValueNode, pairs: AST.TOMLKeyValue[], depth: number): void {
    for (const { key, value } of pairs) {
      const path = namesOf(key);
      this.#insert(table, path, this.#readNode(value, depth + path.length));
      this.#assigned.add(this.#members.get(table)?.get(path[0] ?? ''));
    }
  }
}

function namesOf({ keys }: AST.TOMLKey): string[] {
  return keys.map((one) => (one.type === 'TOMLBare' ? one.name : one.value));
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
