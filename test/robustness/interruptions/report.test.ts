import { expect, test } from 'vitest';
import { doubt, YES } from './oracles/verdict.ts';
import { Report } from './report.ts';

test.each([
  [3, 0, []],
  [4, 0, ['live again']],
  [13, 87, []],
  [14, 86, ['live again']],
])('%i unknown and %i passed checks of a rule leave %j untested', (unknown, passed, rules) => {
  const report = new Report();
  for (let i = 0; i < unknown; i++) report.record('live again', doubt('stalled'));
  for (let i = 0; i < passed; i++) report.record('live again', YES);
  for (let i = 0; i < 1_000; i++) report.record('watch events', YES);
  expect(report.findUntested().map(({ rule }) => rule)).toEqual(rules);
});
