/**
 * Moves a test to the tier `full`: the gate skips it and `npm run test:all` runs it. Use it for tests that are slow,
 * wait for elections or timeouts, or repeat a check at a larger scale. Pass it as the second argument of a test or a
 * `describe`, in Vitest and in Playwright:
 *
 *     test('plays every scenario', inFull, async () => { … });
 *     describe(engine, engine === 'etcd' ? inFull : {}, () => { … });
 *     test('has its own timeout', { ...inFull, timeout: 200_000 }, async () => { … });
 *
 * The hooks of a `describe` run only if one of its tests does. `npx vitest run FILE` and `npx playwright test FILE` run
 * all tiers.
 *
 * To move an entire file of Vitest, start it with the module tag `full`.
 *
 * Give `it.concurrent` a copy, `{ ...inFull }`. Vitest writes to its options, which would make later tests concurrent too.
 */
export const inFull = Object.freeze({ tags: ['full'], tag: '@full' });

/** The number of test files with servers that run concurrently. `npm run test:all` sets it for each part. */
export const WORKERS: number = Number(process.env.TEST_WORKERS ?? 3);
