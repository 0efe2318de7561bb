/** The tree of named fields and lists that every format is read into, and the paths of its fields. */

export interface ValueNode {
  /** A `literal` is a number, a boolean, a date or null. It differs from a `text` with the same characters. */
  kind: 'map' | 'list' | 'text' | 'literal';
  /** The name of a map's member. It is empty for an item of a list. */
  name: string;
  /** A text without its quotes and escapes, or a literal with every digit. */
  value: string;
  isQuoted: boolean;
  /** The container has no text of its own, like `a` in TOML's `a.b = 1`, or the list of its `[[a]]` tables. */
  isImplicit: boolean;
  children: ValueNode[];
  /** The 1-based numbers of the first line, which has the name, and of the last line with content. */
  line: number;
  lastLine: number;
  /** In YAML, the name has no quotes and is a literal, such as `no` or `80`. */
  hasLiteralName?: boolean;
  /** The node repeats another one, whose name may reveal more about it. */
  isAlias?: true;
  /** The line that encloses a line of unparsed text, by its indentation or as its `[section]`. */
  heading?: ValueNode | undefined;
  /** The whitespace before a line of unparsed text. */
  indent?: string;
}

/** What a reader returns. */
export interface Parsed {
  documents: ValueNode[];
  comments: ValueNode[];
}

/** A node in its place. The step is its name, or its index in a list. */
export interface Field {
  node: ValueNode;
  parent: Field | null;
  step: string | number;
}

/** Deeper values are compared by lines, because trees are read and compared recursively. */
export const MAX_DEPTH = 64;
/** The names of the fields that a person calls an item by, in snake case. */
const LABEL = /(?:^|_)(?:u?u?id|name|key|host|hostname|ip|addr|address|endpoint|ur[il])$/;

export function hasName({ name }: { name: string }, pattern: RegExp): boolean {
  return pattern.test(name.replace(/(?<=[a-z])(?=[A-Z])|[.-]/g, '_').toLowerCase());
}

export function isLabel(field: { name: string }): boolean {
  return field.name !== '' && hasName(field, LABEL);
}

export function createNode(kind: ValueNode['kind'], line: number, value = ''): ValueNode {
  return {
    kind,
    name: '',
    value,
    isQuoted: false,
    isImplicit: false,
    children: [],
    line,
    lastLine: line,
  };
}

export function isScalar({ kind }: ValueNode): boolean {
  return kind === 'text' || kind === 'literal';
}

export function rootField(node: ValueNode): Field {
  return { node, parent: null, step: '' };
}

export function childFields(parent: Field): Field[] {
  const isList = parent.node.kind === 'list';
  return parent.node.children.map((node, i) => ({ node, parent, step: isList ? i : node.name }));
}

/** Returns the scalars and the empty containers in a field. `isWanted` selects among those below it, before their fields are made. */
export function leavesOf(
  field: Field,
  isWanted?: (leaf: ValueNode, container: ValueNode) => boolean,
  leaves: Field[] = [],
): Field[] {
  const { kind, children } = field.node;
  if (children.length === 0) leaves.push(field);
  for (let i = 0; i < children.length; i++) {
    const node = children[i] as ValueNode;
    if (node.children.length === 0 && isWanted?.(node, field.node) === false) continue;
    leavesOf({ node, parent: field, step: kind === 'list' ? i : node.name }, isWanted, leaves);
  }
  return leaves;
}

/** Returns whether two nodes have the same content in the same order, which is much cheaper than comparing them. */
export function isIdentical(a: ValueNode, b: ValueNode | undefined): boolean {
  if (a.value !== b?.value || a.name !== b.name || a.kind !== b.kind) return false;
  return (
    a.children.length === b.children.length &&
    a.children.every((one, i) => isIdentical(one, b.children[i]))
  );
}

/** Returns the fields from below the root down to `field`. */
export function lineageOf(field: Field): Field[] {
  const lineage: Field[] = [];
  for (let at = field; at.parent !== null; at = at.parent) lineage.push(at);
  return lineage.reverse();
}

/** Returns the names that lead to a field, such as `['spec', 'containers[0]', 'image']`. */
export function pathOf(field: Field): string[] {
  const names: string[] = [];
  for (const { parent, step } of lineageOf(field)) {
    if (typeof step === 'string') names.push(step);
    else if (!parent?.node.isImplicit || parent.node.children.length > 1)
      names.push(`${names.pop() ?? ''}[${step}]`);
  }
  return names;
}

/** Returns the lines that enclose a line of unparsed text, from the outermost. */
export function headingsOf({ heading }: ValueNode): ValueNode[] {
  return heading === undefined ? [] : [...headingsOf(heading), heading];
}

/** Prints a node on one line with its labels first, and stops soon after `maxChars`. A member that `isHidden` is printed as an ellipsis. */
export function printNode(
  node: ValueNode,
  maxChars: number,
  isHidden: (text: string, member: ValueNode, container: ValueNode) => boolean = () => false,
): string {
  if (isScalar(node)) return node.isQuoted ? JSON.stringify(node.value) : node.value;
  let members = '';
  const labels = node.children.filter((child) => isScalar(child) && isLabel(child));
  for (const child of new Set([...labels, ...node.children])) {
    if (members !== '') members += ', ';
    if (members.length > maxChars) return `${node.kind === 'map' ? '{' : '['}${members}…`;
    const name = node.kind === 'map' ? `${child.name}: ` : '';
    const member = name + printNode(child, maxChars - members.length, isHidden);
    members += isHidden(member, child, node) ? '…' : member;
  }
  return node.kind === 'map' ? `{${members}}` : `[${members}]`;
}
