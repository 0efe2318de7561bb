// The tiers of the tests. A test's tag chooses its tier; see "Tiers" in docs/development/testing.md.

/** A `quick` test has no tag. The other tiers are named after their tags. */
export type Tier = 'quick' | 'integration' | 'full';

/** The filter that makes Vitest run a tier. */
const FILTERS: Record<Tier, string> = {
  quick: '!integration && !full',
  integration: 'integration && !full',
  full: 'full',
};

/** The tiers that `.ci/run` runs. */
export const GATE: readonly Tier[] = ['quick', 'integration'];

/** The tests with servers that `npm test` runs. They need no program but Node, and a browser for the second. */
export const SMOKE = { servers: 'test/app/smoke.test.ts', browser: 'test/e2e/main-views.spec.ts' };

export function tierOf(tags: readonly string[]): Tier {
  if (tags.includes('full')) return 'full';
  return tags.includes('integration') ? 'integration' : 'quick';
}

/** Returns the argument that makes Vitest run only these tiers. */
export function tagsFilter(tiers: readonly Tier[]): string {
  return `--tags-filter=${tiers.map((tier) => `(${FILTERS[tier]})`).join(' || ')}`;
}
