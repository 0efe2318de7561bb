/** Reads text of an unknown format as a list of lines. */
import { createNode, headingsOf, MAX_DEPTH, type ValueNode } from './tree.ts';

/** The start of a heading that has a name: a section, or a field in YAML or JSON. */
const NAMED = /^\[+([^\],]+)\]+$|^(?:- )?"?([^":]+)"?:(?: |$)/;

/** Indentation is ignored, unless the same lines are nested differently, which matters in Python or a template of YAML. */
export function readLines(texts: readonly string[]): ValueNode[] {
  const versions = texts.map((text) => text.split('\n'));
  const lists = versions.map(nestLines);
  const isSame = (print: (node: ValueNode) => unknown) =>
    new Set(lists.map((list) => list.map(print).join('\n'))).size === 1;
  const isNestedDifferently =
    isSame(({ value }) => value) && !isSame((node) => headingsOf(node).length);
  return lists.map((list, i) => {
    const indent = (node: ValueNode): ValueNode => {
      const value = versions[i]?.[node.line - 1]?.trimEnd() ?? '';
      return { ...node, value, isQuoted: true };
    };
    return { ...createNode('list', 1), children: isNestedDifferently ? list.map(indent) : list };
  });
}

/** Returns the names of the headings that enclose a line. */
export function pathOfLine(node: ValueNode): string[] {
  return headingsOf(node).flatMap(({ value }) => NAMED.exec(value)?.slice(1).join('') ?? []);
}

function nestLines(lines: readonly string[]): ValueNode[] {
  const open: { node: ValueNode; level: number }[] = [];
  return lines.flatMap((line, i) => {
    const node = createNode('text', i + 1, line.trim());
    if (node.value === '') return [];
    // A section and a list may have the same indentation as their content and their name.
    const offset = NAMED.exec(node.value)?.[1] ? -0.5 : node.value.startsWith('- ') ? 0.5 : 0;
    const level = line.search(/\S/) + offset;
    const depth = Math.min(MAX_DEPTH, open.findLastIndex((one) => one.level < level) + 1);
    node.heading = open[depth - 1]?.node;
    if (!/^[#;]/.test(node.value)) open.splice(depth, Infinity, { node, level });
    return node;
  });
}
