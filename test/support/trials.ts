/**
 * Returns the number of random trials for a test. The suites run only a few; to search for bugs, run more, as in
 * `TRIALS=1000 npx vitest run many-keys`.
 */
export const trials = (count: number): number => Number(process.env.TRIALS ?? count);
