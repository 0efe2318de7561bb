/** Checks that the transcripts match their scripts, and that the comparison finds breaks. */
import { describe, expect, it } from 'vitest';
import { breaks, type Outcome } from './outcome.ts';
import { RELEASES, readRecording, releasesOf } from './recordings.ts';
import { stepsOf } from './script.ts';
import { SCRIPTS } from './scripts/index.ts';

describe.each(RELEASES)('the transcripts of release %s', (release) => {
  const scripts = Object.entries(SCRIPTS).filter(([, one]) => releasesOf(one).includes(release));

  it('were recorded from the current scripts', () => {
    for (const [name, script] of scripts) {
      const { files, steps } = readRecording(release, name);
      expect(files, name).toEqual(script.files ?? {});
      expect(
        steps.map(({ line }) => line),
        name,
      ).toEqual(stepsOf(script).map(({ line }) => line));
    }
  });
});

it.each<[Outcome, Outcome, string, string[]]>([
  [{ stdout: [{ a: 1 }] }, { stdout: [{ a: 1, b: 2 }] }, '', []],
  [{ stdout: [{ a: 1 }] }, { stdout: [{}] }, '', ['stdout.0.a was 1, is undefined']],
  [{ stdout: [1] }, { stdout: [1, 2] }, '', ['stdout was [1], is [1,2]']],
  [{}, { keys: [['a', null]] }, '', ['keys was undefined, is [["a",null]]']],
  [{ code: 0 }, { code: 1 }, 'differs from 2 in code: reason', []],
  [{ code: 0 }, { code: 1 }, 'differs from 3 in code: reason', ['code was 0, is 1']],
  [{ code: 0 }, { code: 0 }, 'differs from 2 in code: reason', ['code no longer differs']],
])('compares %j with %j, given %j', (then, now, accepted, problems) => {
  const steps = stepsOf({ since: 1, steps: `stop\n${accepted}` });
  const found = steps.flatMap((step) => breaks(step, '2', then, now));
  expect(found).toEqual(problems.map((problem) => `release 2, stop: ${problem}`));
});
