/** Returns a seeded generator of small integers. */
export function numbers(seed: number): (below: number) => number {
  let state = seed;
  return (below) => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return (state >> 8) % below;
  };
}

/** `base` with up to three small edits. */
export function edited(base: readonly string[], next: (below: number) => number): string[] {
  const out = [...base];
  for (let i = next(4); i > 0; i--) {
    const at = next(out.length + 1);
    out.splice(at, next(3), ...Array.from({ length: next(3) }, () => 'abcxyz'[next(6)] ?? ''));
  }
  return out;
}
