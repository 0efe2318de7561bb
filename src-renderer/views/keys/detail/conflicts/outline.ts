/**
 * Reads the nesting of a value, so that one rule can check the merges of all formats. JSON is parsed. Other text is
 * nested by its indentation, list dashes, `[sections]`, YAML documents and numbered properties.
 */
import type { JsonNode } from './json-tree.ts';

export interface Outline {
  /** The name of a field or the first word of a line. It is empty for an item of a list. */
  name: string;
  /** A scalar, or the rest of a heading. */
  value: string;
  /** The comments above the line and at its end. */
  comment: string;
  children: Outline[];
}

/** Deeper lines count as siblings, because outlines are compared recursively. */
const MAX_DEPTH = 100;
/** A section contains the lines of any indentation. */
const SECTION_LEVEL = -1;
const COMMENT = /^(?:[#;]|\/\/|<!--)/;
const CLOSER = /^(?:[\])};,]*|<\/[^>]*>)$/;
const SECTION = /^\[[^,]+\]$/;
/** The groups are the name and the value. */
const SETTING = /^(?:export )?[<"']?([^\s=:,>"'{]*)["']?[\s=:,>]*(.*)$/s;
/** A name such as `nodes[0].host` or `NODE_1_HOST`. The groups are the item and its field. */
const NUMBERED = /^(.*\d\]?)[._]([a-z].*)$/i;
/** A name such as `HOST_1` or `weight[1]`. The groups are the field and its item. */
const SUFFIXED = /^(\D*[a-z])[._[-]?(\d+)\]?$/i;

export function outlineJson({ kind, text, members }: JsonNode, name = ''): Outline {
  const children = members.map((one) => outlineJson(one.value, one.name && JSON.parse(one.name)));
  return {
    name,
    value: kind === 'scalar' ? text : '',
    comment: '',
    children: groupNumbered(children),
  };
}

export function outlineText(text: string): Outline {
  const documents = text
    .split(/^---(?: .*)?$/m)
    .map(outlineDocument)
    .filter(({ children }) => children.length > 0);
  const [first = createNode('')] = documents;
  return documents.length > 1 ? { ...createNode(''), children: documents } : first;
}

function outlineDocument(text: string): Outline {
  const root = createNode('');
  const open: { level: number; node: Outline }[] = [];
  let comment = '';
  const add = (level: number, node: Outline): void => {
    open.length = Math.min(MAX_DEPTH, open.findLastIndex((one) => one.level < level) + 1);
    (open.at(-1)?.node ?? root).children.push(node);
    open.push({ level, node });
    node.comment = comment;
    comment = '';
  };
  for (const line of text.split('\n')) {
    const trimmed = line.trim();
    const end = COMMENT.test(trimmed) ? 0 : trimmed.search(/\s#|\s\/\/ |$/);
    let [code, level] = [trimmed.slice(0, end).trimEnd(), line.search(/\S/)];
    comment += trimmed.slice(end);
    while (/^-(?: |$)/.test(code)) {
      // A YAML list may have the same indentation as the key that it belongs to.
      add(level + 0.5, createNode(''));
      const rest = code.slice(1).trimStart();
      [code, level] = [rest, level + code.length - rest.length];
    }
    if (SECTION.test(code)) add(level === 0 ? SECTION_LEVEL : level - 0.5, createNode(code));
    else if (!CLOSER.test(code)) add(level, readSetting(code));
  }
  return nestNumbered(root);
}

function readSetting(code: string): Outline {
  const [, name = '', value = ''] = SETTING.exec(code) ?? [];
  return createNode(name, value.replace(/(?:[,;{]|<\/[\w:.-]+>)$/, ''));
}

function nestNumbered(node: Outline): Outline {
  return { ...node, children: groupNumbered(node.children.map(nestNumbered)) };
}

/** Moves the fields whose names have the same number into one item. */
function groupNumbered(nodes: readonly Outline[]): Outline[] {
  const suffixes = nodes.map(({ name, children }) =>
    children.length === 0 ? SUFFIXED.exec(name) : null,
  );
  const counts = new Map<string | undefined, number>();
  for (const suffix of suffixes) counts.set(suffix?.[2], (counts.get(suffix?.[2]) ?? 0) + 1);
  const items = new Map<string, Outline>();
  const children: Outline[] = [];
  for (const [i, child] of nodes.entries()) {
    const [, field, number] = suffixes[i] ?? [];
    // A number that only one name ends with, as in `sha256`, is a part of that name.
    const suffixed = counts.get(number) === 1 ? [] : [number, field];
    const [itemName, name = ''] = NUMBERED.exec(child.name)?.slice(1) ?? suffixed;
    if (itemName === undefined) {
      children.push(child);
      continue;
    }
    const isNew = !items.has(itemName);
    const item = items.getOrInsertComputed(itemName, () => createNode(itemName));
    if (isNew) children.push(item);
    item.children.push({ ...child, name });
  }
  return children;
}

function createNode(name: string, value = ''): Outline {
  return { name, value, comment: '', children: [] };
}
