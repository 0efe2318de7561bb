/**
 * Reads TOML 1.1. A parser validates the text, but returns neither lines, comments nor every digit, so the valid text is
 * then scanned for those. A parser with a syntax tree has them, and takes five times as long.
 */
import { parse } from 'smol-toml';
import { parseTOML } from 'toml-eslint-parser';
import { createNode, MAX_DEPTH, type Parsed, type ValueNode } from './tree.ts';

const STRING =
  /"""[^"\\]*(?:(?:\\.|"(?!""))[^"\\]*)*"{3,5}|'''.*?'{3,5}|"[^"\\]*(?:\\.[^"\\]*)*"|'[^']*'/sy;
const BARE_NAME = /[\w-]+/y;
/** A number, a boolean or a date, which may have a space before its time. */
const LITERAL = /[\w.:+-]+(?: \d[\w.:+-]+)?/y;
const COMMENT = /#[^\n]*/y;

/** Throws if the text is invalid. */
export function readToml(text: string): Parsed {
  parse(text, { integersAsBigInt: 'asNeeded' });
  return new TomlScanner(text).read();
}

/** Builds the tree of a valid text. */
class TomlScanner {
  readonly #text: string;
  readonly #comments: ValueNode[] = [];
  /** The members of each map that a later dotted name or header may extend. */
  readonly #containers = new Map<ValueNode, Map<string, ValueNode>>();
  #at = 0;
  #line = 1;

  constructor(text: string) {
    this.#text = text;
  }

  read(): Parsed {
    const root = createNode('map', 1);
    let [table, depth] = [root, 0];
    while (this.#peek() !== '') {
      if (this.#skip('[')) [table, depth] = this.#readHeader(root);
      else this.#readPair(table, depth);
      if (table !== root) table.lastLine = this.#line;
    }
    return { documents: [root], comments: this.#comments };
  }

  /** Returns the table that the following pairs belong to, and its depth. */
  #readHeader(root: ValueNode): [table: ValueNode, depth: number] {
    const isItem = this.#skip('[');
    const names = this.#readNames();
    this.#at += isItem ? 2 : 1;
    const container = this.#open(root, names, isItem ? 'list' : 'map');
    if (!isItem) {
      container.isImplicit &&= container.children.length > 0;
      return [container, names.length];
    }
    const table = createNode('map', this.#line);
    container.children.push(table);
    return [table, names.length + 1];
  }

  #readPair(table: ValueNode, depth: number): void {
    const names = this.#readNames();
    const parent = this.#open(table, names.slice(0, -1), 'map');
    this.#skip('=');
    const member = this.#readValue(depth + names.length);
    member.name = names.at(-1) as string;
    parent.children.push(member);
  }

  /** Returns the container at a path, and creates the missing ones. A path continues in the last item of a list. */
  #open(table: ValueNode, names: readonly string[], kind: 'map' | 'list'): ValueNode {
    let node = table;
    for (const [i, name] of names.entries()) {
      const parent = node.kind === 'list' ? (node.children.at(-1) as ValueNode) : node;
      const containers = this.#containers.getOrInsertComputed(parent, () => new Map());
      node = containers.getOrInsertComputed(name, () => {
        const child = createNode(i === names.length - 1 ? kind : 'map', this.#line);
        child.name = name;
        child.isImplicit = true;
        parent.children.push(child);
        return child;
      });
    }
    return node;
  }

  #readNames(): string[] {
    const names: string[] = [];
    do names.push(this.#isAtString() ? this.#readString() : this.#take(BARE_NAME));
    while (this.#skip('.'));
    if (names.length > MAX_DEPTH) throw new Error('the name is nested too deeply');
    return names;
  }

  #readValue(depth: number): ValueNode {
    if (depth > MAX_DEPTH) throw new Error('the value is nested too deeply');
    const isQuoted = this.#isAtString();
    const node = createNode(isQuoted ? 'text' : 'literal', this.#line);
    node.isQuoted = isQuoted;
    if (isQuoted) node.value = this.#readString();
    else if (this.#skip('[')) {
      node.kind = 'list';
      for (; !this.#skip(']'); this.#skip(',')) node.children.push(this.#readValue(depth + 1));
    } else if (this.#skip('{')) {
      node.kind = 'map';
      for (; !this.#skip('}'); this.#skip(',')) this.#readPair(node, depth);
    } else node.value = this.#take(LITERAL);
    node.lastLine = this.#line;
    return node;
  }

  #isAtString(): boolean {
    const next = this.#peek();
    return next === '"' || next === "'";
  }

  #readString(): string {
    const source = this.#take(STRING);
    if (!/[\\\n]|^(?:"""|''')/.test(source)) return source.slice(1, -1);
    this.#line += source.split('\n').length - 1;
    return parse(`text = ${source.replaceAll('\r\n', '\n')}`).text as string;
  }

  /** Passes whitespace and comments, and returns the next character. */
  #peek(): string {
    for (;;) {
      const next = this.#text.charAt(this.#at);
      if (next === '\n') this.#line++;
      if (next === ' ' || next === '\n' || next === '\t' || next === '\r') this.#at++;
      else if (next !== '#') return next;
      else this.#comments.push(createNode('text', this.#line, this.#take(COMMENT).trimEnd()));
    }
  }

  /** Passes the next character if it is `sign`, and returns whether it was. */
  #skip(sign: string): boolean {
    const isNext = this.#peek() === sign;
    if (isNext) this.#at++;
    return isNext;
  }

  /** Throws at a byte order mark, which the parser allows although the standard does not. */
  #take(token: RegExp): string {
    const start = this.#at;
    token.lastIndex = start;
    if (!token.test(this.#text)) throw new Error('a character is unexpected');
    this.#at = token.lastIndex;
    return this.#text.slice(start, this.#at);
  }
}

/** Uses the slower parser, which knows both versions. Returns null if the text is nested too deeply for it. */
export function isValidToml(text: string, tomlVersion: '1.0' | '1.1' = '1.1'): boolean | null {
  try {
    parseTOML(text, { tomlVersion });
    return true;
  } catch (error) {
    return error instanceof RangeError ? null : false;
  }
}
