/** Pairs the elements of three versions of a JSON array by their positions, where their identities are unknown. */
import type { JsonMember, JsonNode } from './json-tree.ts';
import { mapSides, type Sides } from './sides.ts';

type Run = Sides<readonly JsonMember[]>;

/** Splits a run into single elements where they were evidently edited in place. Any other run is merged as a unit. */
export function splitRun(run: Run): Run[] {
  const { base, theirs, mine } = run;
  if (base.length === 0) return [run];
  if (isEditedInPlace(base, theirs) && isEditedInPlace(base, mine))
    return base.map((_, i) => mapSides(run, (side) => side.slice(i, i + 1)));
  // One side may have inserted elements beside those that the other has edited.
  const [longer, other] = theirs.length > mine.length ? [theirs, mine] : [mine, theirs];
  const added = longer.length - base.length;
  if (added <= 0 || !isEditedInPlace(base, other)) return [run];
  const from = [0, added].find((at) =>
    base.every(({ value }, i) => value.tokens === longer[at + i]?.value.tokens),
  );
  if (from === undefined) return [run];
  const end = from + base.length;
  const inserted = (start: number, to?: number) =>
    mapSides(run, (side) => (side === longer ? side.slice(start, to) : []));
  const edited = splitRun(
    mapSides(run, (side) => (side === longer ? side.slice(from, end) : side)),
  );
  return from === 0 ? [...edited, inserted(end)] : [inserted(0, from), ...edited];
}

/** Returns false if an element is more like the neighbour of its original, because the elements may have shifted. */
function isEditedInPlace(base: readonly JsonMember[], side: readonly JsonMember[]): boolean {
  if (base.length !== side.length) return false;
  return side.every(({ value }, i) => {
    const own = measureLikeness(value, base[i]?.value);
    return [i - 1, i + 1].every((at) => measureLikeness(value, base[at]?.value) <= own);
  });
}

/** Returns the number of members that two values share, or infinity if they are equal. */
function measureLikeness(a: JsonNode, b: JsonNode | undefined): number {
  if (b === undefined) return 0;
  if (a.tokens === b.tokens) return Number.POSITIVE_INFINITY;
  const known = new Set(b.members.map(({ name, value }) => name + value.tokens));
  return a.members.filter(({ name, value }) => known.has(name + value.tokens)).length;
}
