/** Finds the members of three versions of a JSON object or array that correspond to each other. */
import { matchItems } from './item-identity.ts';
import { splitRun } from './json-positions.ts';
import type { JsonMember, JsonNode } from './json-tree.ts';
import { merge3 } from './merge3.ts';
import { outlineJson } from './outline.ts';
import { mapSides, type Sides } from './sides.ts';

/** The members that each version has in one place: at most one in an object, and any number in an array. */
export interface Slot extends Sides<readonly JsonMember[]> {
  /** The step in a path: `.name` or `[index]`. */
  step: string;
}

/** Returns the slots in the order of the result. Array elements are matched by their content, or `isByPosition`. */
export function alignMembers(nodes: Sides<JsonNode>, isByPosition: boolean): Slot[] {
  const members = mapSides(nodes, (node) => node.members);
  return nodes.base.kind === '{' ? alignObjects(members) : alignArrays(members, isByPosition);
}

/** The result has their order, unless only the user has reordered the members. */
function alignObjects(members: Sides<readonly JsonMember[]>): Slot[] {
  const byId = mapSides(members, indexByName);
  const { base, theirs, mine } = mapSides(byId, (side) => [...side.keys()]);
  const isReordered = (ids: readonly string[], side: ReadonlyMap<string, JsonMember>) => {
    const expected = base.filter((id) => side.has(id));
    return ids.filter((id) => byId.base.has(id)).some((id, i) => id !== expected[i]);
  };
  const hasMyOrder = isReordered(mine, byId.mine) && !isReordered(theirs, byId.theirs);
  const order = hasMyOrder ? weave(mine, theirs) : weave(theirs, mine);
  return weave(order, base).map((id) => ({
    step: `.${id.slice(id.indexOf(' ') + 1)}`,
    ...mapSides(byId, (side) => {
      const member = side.get(id);
      return member === undefined ? [] : [member];
    }),
  }));
}

/** Identifies a member by its name without escapes, and by the number of earlier members with that name. */
function indexByName(members: readonly JsonMember[]): Map<string, JsonMember> {
  const counts = new Map<string, number>();
  return new Map(
    members.map((member) => {
      const name: string = JSON.parse(member.name);
      const count = counts.get(name) ?? 0;
      counts.set(name, count + 1);
      return [`${count} ${name}`, member];
    }),
  );
}

/** Adds the ids that only `other` has to `order`, each before the id that follows it in `other`. */
function weave(order: readonly string[], other: readonly string[]): string[] {
  const known = new Set(order);
  const before = new Map<string, string[]>();
  let pending: string[] = [];
  for (const id of other) {
    if (known.has(id)) {
      before.set(id, pending);
      pending = [];
    } else pending.push(id);
  }
  return [...order.flatMap((id) => [...(before.get(id) ?? []), id]), ...pending];
}

/** An element that all versions have in the same place gets its own slot. Any other run is merged as a unit. */
function alignArrays(elements: Sides<readonly JsonMember[]>, isByPosition: boolean): Slot[] {
  const outlines = mapSides(elements, (side) => side.map(({ value }) => outlineJson(value)));
  const texts = mapSides(elements, (side) => side.map(({ value }) => value.tokens));
  // An edited element is aligned under the text of its original.
  for (const side of isByPosition ? [] : (['theirs', 'mine'] as const)) {
    for (const [i, match] of matchItems(outlines.base, outlines[side]).entries()) {
      if (match !== undefined) texts[side][match.at] = texts.base[i] ?? '';
    }
  }
  const ends = { base: 0, theirs: 0, mine: 0 };
  const runs = merge3(texts.base, texts.theirs, texts.mine).flatMap((chunk) => {
    const take = (side: keyof typeof ends) => {
      ends[side] += chunk[side].length;
      return elements[side].slice(ends[side] - chunk[side].length, ends[side]);
    };
    const run = { base: take('base'), theirs: take('theirs'), mine: take('mine') };
    if (isByPosition) return splitRun(run);
    if (chunk.kind !== 'equal') return [run];
    return run.base.map((_, i) => mapSides(run, (side) => side.slice(i, i + 1)));
  });
  let index = 0;
  return runs.map((run) => {
    const step = `[${index}]`;
    index += run.mine.length;
    return { ...run, step };
  });
}
