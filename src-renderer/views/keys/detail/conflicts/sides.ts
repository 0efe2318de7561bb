/** The three versions in a merge. */
export interface Sides<T> {
  base: T;
  theirs: T;
  mine: T;
}

export function mapSides<T, U>({ base, theirs, mine }: Sides<T>, map: (side: T) => U): Sides<U> {
  return { base: map(base), theirs: map(theirs), mine: map(mine) };
}
