/**
 * Three-way merge of JSON by its structure. The result is assembled from pieces of the three texts and is never printed
 * from parsed values, so numbers, escapes, duplicate names and whitespace stay as they were written.
 */
import { alignMembers, type Slot } from './json-align.ts';
import {
  detectLayout,
  isSameLayout,
  type JsonLayout,
  type JsonMember,
  type JsonNode,
  parseJsonTree,
  printJson,
} from './json-tree.ts';
import { type ChunkKind, kindOf } from './merge3.ts';
import { mapSides, type Sides } from './sides.ts';

/** Members in which the versions differ. Each side has their text, which is empty if it lacks them. */
export interface JsonDifference extends Sides<string> {
  kind: ChunkKind;
  /** For example `servers[0].port`. */
  path: string;
  /** The members are a field of an object, so keeping both sides would repeat its name. */
  isField: boolean;
  /** The comma and whitespace before the members. */
  separator: string;
}

/** A comma, which the result has only if a member precedes it. */
export interface JsonSeparator {
  kind: 'separator';
  separator: string;
}

export type JsonPiece = string | JsonSeparator | JsonDifference;

interface MergeOptions {
  layout: JsonLayout;
  isByPosition: boolean;
}

/** Returns the pieces of the result in order, or null unless the texts are all valid objects or all valid arrays. */
export function mergeJson(texts: Sides<string>, isByPosition: boolean): JsonPiece[] | null {
  const { base, theirs, mine } = mapSides(texts, parseJsonTree);
  if (!base || theirs?.kind !== base.kind || mine?.kind !== base.kind) return null;
  // If a side has reformatted the value, the others adopt its layout first. The stored layout takes precedence.
  const layouts = mapSides({ base, theirs, mine }, detectLayout);
  const isOnlyMineNew =
    isSameLayout(layouts.base, layouts.theirs) && !isSameLayout(layouts.base, layouts.mine);
  const layout = isOnlyMineNew ? layouts.mine : layouts.theirs;
  const roots = mapSides({ base, theirs, mine }, (root) =>
    isSameLayout(detectLayout(root), layout)
      ? root
      : (parseJsonTree(printJson(root, layout)) ?? root),
  );
  const leading = mapSides(texts, (text) => text.slice(0, text.length - text.trimStart().length));
  const trailing = mapSides(texts, (text) => text.slice(text.trimEnd().length));
  return [pick(leading), ...mergeContainers(roots, '', { layout, isByPosition }), pick(trailing)];
}

/** Merges whitespace or the spelling of a name, for which a conflict is not worth a question. */
function pick({ base, theirs, mine }: Sides<string | undefined>): string {
  return (theirs === base ? (mine ?? theirs) : (theirs ?? mine)) ?? base ?? '';
}

function mergeContainers(nodes: Sides<JsonNode>, path: string, options: MergeOptions): JsonPiece[] {
  const { layout, isByPosition } = options;
  const slots = alignMembers(nodes, isByPosition);
  // An empty container is no example of the whitespace around members.
  const padding = (end: 0 | 1) =>
    pick(mapSides(nodes, (node) => (node.members.length > 0 ? node.padding[end] : undefined)));
  const open = padding(0);
  const usual =
    pick(mapSides(nodes, ({ members }) => members[1]?.separator)) ||
    (open.includes('\n') ? `,${open}` : (layout.comma ?? layout.colon?.replace(':', ',') ?? ', '));
  const members = slots.flatMap((slot) => {
    const separator = pick(mapSides(slot, (side) => side[0]?.separator)) || usual;
    return mergeSlot(slot, separator, path + slot.step, options);
  });
  return [nodes.base.kind + open, ...members, padding(1) + nodes.base.tokens.slice(-1)];
}

function mergeSlot(
  slot: Slot,
  separator: string,
  path: string,
  options: MergeOptions,
): JsonPiece[] {
  const kind = kindOf(mapSides(slot, (side) => side.map(({ value }) => value.tokens)));
  const texts = mapSides(slot, printMembers);
  const isField = slot.step.startsWith('.');
  const difference = { ...texts, kind, separator, isField, path: path.replace(/^\./, '') };
  const { base, theirs, mine } = mapSides(slot, (side) => (side.length === 1 ? side[0] : null));
  if (!base || !theirs || !mine) return [difference];
  const members = { base, theirs, mine };
  const values = mapSides(members, ({ value }) => value);
  const name = pick(mapSides(members, (member) => member.name));
  const head = name + pick(mapSides(members, ({ colon }) => colon));
  const lead: JsonSeparator = { kind: 'separator', separator };
  if (kind === 'equal') return [lead, head + pick(mapSides(values, ({ text }) => text))];
  const isSameContainer =
    base.value.kind !== 'scalar' &&
    [theirs, mine].every(({ value }) => value.kind === base.value.kind);
  // Emptying a container is one change, unless the other side has changed it too.
  const isEmptied = [theirs, mine].some(({ value }) => value.members.length === 0);
  if (isSameContainer && (kind === 'conflict' || !isEmptied))
    return [lead, head, ...mergeContainers(values, path, options)];
  return [difference];
}

function printMembers(members: readonly JsonMember[]): string {
  return members
    .map(
      ({ separator, name, colon, value }, i) =>
        (i > 0 ? separator : '') + name + colon + value.text,
    )
    .join('');
}
