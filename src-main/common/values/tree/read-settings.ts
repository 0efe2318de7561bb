/** Reads the formats that consist of assignments and sections. Each reader throws if the text has another format. */
import { type AST, parseTOML } from 'toml-eslint-parser';
import { createNode, MAX_DEPTH, type Parsed, type ValueNode } from './tree.ts';

/** A line of a `.env` file. It may be valid TOML too, in which quotes would change the type of a value. */
const VARIABLE = /^[A-Z][A-Z\d_]*=/m;
/** The groups are a variable and the comment after its value. */
const COMMENTED_VARIABLE =
  /^((?:export +)?[A-Z][A-Z\d_]*=(?:"[^"]*"|'[^']*'|[^\s"'#][^#]*(?<! ))) +(#.*)$/;
const SECTION = /^\[([^\]]+)\]\s*([#;].*)?$/;
/** The groups are the name and the value. */
const SETTING = /^(?:export +)?((?:[\p{L}\w.@/[\]-]|\\.){1,200})\s*(?:=(?!=)|:(?: |$))\s*(.*)$/su;
/** In a section, a name may have spaces, as in smb.conf, or no value, as in my.cnf. */
const SECTION_SETTING = /^([\w.-][\w .-]{0,200}(?==)|[\w.-]+$)=?\s*(.*)$/s;
/** A token in base64, whose padding is no assignment. */
const BASE64 = /^(?=.*[a-z])(?:[A-Za-z\d+/]{4})+[A-Za-z\d+/]{3}=$/;
/** The escapes that Java writes into a properties file. Two backslashes stay, because other formats keep them. */
const ESCAPE = /\\(?:u([\da-f]{4})|([:=#! ])|\\)/gi;
/** The escapes that encoders of `.env` write between quotes. Two backslashes stay here too. */
const QUOTED_ESCAPE = /\\(["'!])|(\\\\)/g;

export function readToml(text: string): Parsed {
  if (VARIABLE.test(text)) throw new Error('the text sets variables');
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

/** Reads INI, Java's properties and `.env`. Their values have no types. */
export function readSettings(text: string): Parsed {
  const root = createNode('map', 1);
  const comments: ValueNode[] = [];
  const stored = text.split('\n');
  const lines = stored.map((line) => line.trim());
  const indentOf = (line: number) => stored[line - 1]?.search(/\S/) ?? 0;
  let section = root;
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1;
    const [, source = lines[at] ?? '', note] = COMMENTED_VARIABLE.exec(lines[at] ?? '') ?? [];
    if (note !== undefined) comments.push(createNode('text', line, note));
    lines[at] = source;
    const [, heading, remark] = SECTION.exec(source) ?? [];
    const comment = /^[#;!]/.test(source) ? source : remark;
    if (comment !== undefined) comments.push(createNode('text', line, comment));
    if (heading !== undefined) {
      section = { ...createNode('map', line), name: heading.trim() };
      root.children.push(section);
    } else if (source !== '' && comment === undefined) {
      // A backslash continues a property on the next line, and so does more indentation in Python's INI.
      while (/(?<!\\)\\$/.test(lines[at] ?? '')) at++;
      while (section !== root && indentOf(at + 2) > indentOf(line) && isText(lines[at + 1])) at++;
      const joined = lines.slice(line - 1, at + 1).join('\n');
      const setting = readSetting(joined.replaceAll('\\\n', ''), line, section !== root);
      section.children.push({ ...setting, lastLine: at + 1 });
      section.lastLine = at + 1;
    }
  }
  for (const { children } of [root, ...root.children]) {
    if (new Set(children.map(({ name }) => name)).size < children.length)
      throw new Error('a name is repeated');
  }
  return { documents: [root], comments };
}

function isText(line = ''): boolean {
  return !/^[#;[]|^[\w .-]+=(?!=)/.test(line);
}

function readSetting(source: string, line: number, isInSection: boolean): ValueNode {
  const match = SETTING.exec(source) ?? (isInSection ? SECTION_SETTING.exec(source) : null);
  const [, name, value = ''] = match ?? [];
  if (name === undefined || BASE64.test(source)) throw new Error('a line is no assignment');
  // Single quotes keep a variable from being expanded, so they are a part of such a value.
  const quoted = /^'.*\$/s.test(value) ? undefined : /^(["'])(.*)\1$/s.exec(value)?.[2];
  const node = createNode(
    'text',
    line,
    quoted?.replace(QUOTED_ESCAPE, '$1$2') ?? unescapeProperty(value),
  );
  return { ...node, name: unescapeProperty(name.trimEnd()), isQuoted: quoted !== undefined };
}

function unescapeProperty(text: string): string {
  return text.replace(ESCAPE, (all, hex?: string, character?: string) =>
    hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (character ?? all),
  );
}
