import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { inFull } from '../support/full.ts';
import { LastInput } from './last-input.ts';
import { describeFailure } from './report.ts';
import { runTarget } from './runner.ts';
import { TARGETS } from './targets/index.ts';

const SEED = 1;

/** Records the last input, because the runner could not report an input that hangs. */
let last: LastInput;
beforeAll(() => {
  last = new LastInput('test-output/fuzz/last-input-of-the-test.hex');
});
afterAll(() => last.close());

describe('fuzzed inputs', inFull, () => {
  for (const [name, { make, testExecutions }] of Object.entries(TARGETS)) {
    it(`cause no failure in the target ${name}`, async () => {
      const result = await runTarget(make, {
        seed: SEED,
        executions: testExecutions,
        onInput: (input) => last.put(input),
      });
      expect(result.failure && describeFailure(name, result.failure)).toBeUndefined();
      expect(result.executions).toBe(testExecutions);
    });
  }
});
