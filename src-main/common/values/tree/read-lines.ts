/** Reads text of an unknown format as a list of lines. */
import { createNode, headingsOf, MAX_DEPTH, type ValueNode } from './tree.ts';

/** The start of a heading that has a name: a section, or a field in YAML or JSON. */
const NAMED = /^\[+([^\],]+)\]+$|^(?:- )?"?([^":]+)"?:(?: |$)/;
/** A line from its start up to a value. The group is the name. */
export const LINE_FIELD = /^\s*(?:- )?"?([^":]{1,60})"?: /;

/** Returns the lines that are not empty. A line's value lacks its indentation, so that the line is recognised if that changes. */
export function readLines(text: string): ValueNode {
  return { ...createNode('list', 1), children: nestLines(text.split('\n')) };
}

/** Returns every line with all its whitespace, for texts that differ in nothing else. */
export function readExactLines(text: string): ValueNode {
  const lines = text.split('\n');
  const headings = new Map(nestLines(lines).map(({ line, heading }) => [line, heading]));
  const children = lines.map((line, i) => ({
    ...createNode('text', i + 1, line),
    heading: headings.get(i + 1),
  }));
  return { ...createNode('list', 1), children };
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
    node.indent = line.slice(0, line.search(/\S/));
    const level = node.indent.length + offset;
    const depth = Math.min(MAX_DEPTH, open.findLastIndex((one) => one.level < level) + 1);
    node.heading = open[depth - 1]?.node;
    if (!/^[#;]/.test(node.value)) open.splice(depth, Infinity, { node, level });
    return node;
  });
}
