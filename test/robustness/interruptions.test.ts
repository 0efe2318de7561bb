// @module-tag full
import { expect, test } from 'vitest';
import { ROOT } from '../support/tools.ts';
import { checkCommands } from './interruptions/commands/check.ts';
import { ROUNDS_PER_CYCLE } from './interruptions/commands/rounds.ts';
import { toCommand } from './interruptions/options.ts';
import type { Rule } from './interruptions/oracles/verdict.ts';
import { describeFinding, type Report } from './interruptions/report.ts';
import { checkRestraint } from './interruptions/restraint.ts';
import { runSchedule, type Target } from './interruptions/run.ts';
import { listParts, planSchedule, type Shape, selectParts } from './interruptions/schedule.ts';
import { canRestore, findServer, NEWEST_SERIES } from './interruptions/system/servers.ts';

/** The newest etcd if it is built, or else the installed one, or else our node. */
const SERVER = [NEWEST_SERIES, '3.5', '3.4'].find(findServer) ?? 'raftdeck';
const SHORT: Shape = { lanes: 4, cycles: 1, roundSeconds: 3 };
const LONG: Shape = { lanes: 4, cycles: 1, roundSeconds: 20 };
const TIMED_RULES: readonly Rule[] = [
  'live again',
  'stale view',
  'routine event',
  'action ends',
  'app responds',
  'operation finishes',
  'server streams',
  'app resources',
];
const TIMEOUT_MS = 600_000;

function toTarget(serverName: string): Target {
  return { app: ROOT, server: findServer(serverName) ?? {} };
}

function expectNoViolation(report: Report, command: string, ignored: readonly Rule[] = []): void {
  const violations = [...report.violations, ...report.findUntested()].filter(
    ({ rule }) => !ignored.includes(rule),
  );
  console.log([report.describeBriefly(), ...report.findings.map(describeFinding)].join('\n'));
  expect(violations.map(describeFinding), `repeat with: ${command}`).toEqual([]);
}

async function checkSeed(serverName: string, seed: number, shape: Shape): Promise<Report> {
  const target = toTarget(serverName);
  const report = await runSchedule(planSchedule(seed, shape), target);
  expectNoViolation(report, toCommand({ serverName, target, shape }, seed));
  return report;
}

// The gate shares its machine with other tests, so it prints a missed time bound without failing.
test(`the app stays truthful in a short run on ${SERVER}`, async () => {
  const [seed, target] = [3, toTarget(SERVER)];
  const schedule = planSchedule(seed, SHORT);
  const parts = listParts(schedule.rounds[0] ?? []);
  const report = await runSchedule(selectParts(schedule, parts), target);
  const command = toCommand({ serverName: SERVER, target, shape: SHORT }, seed, parts);
  expectNoViolation(report, command, TIMED_RULES);
  expect(report.faultCount).toBeGreaterThan(0);
  expect(report.countPasses('permitted writes')).toBeGreaterThan(0);
  expect(report.countPasses('watch events')).toBeGreaterThan(0);
});

for (const [serverName, seed] of [
  [NEWEST_SERIES, 1],
  ['3.4', 2],
  ['raftdeck', 3],
  // This seed uses TLS.
  [NEWEST_SERIES, 9],
] as const) {
  test.skipIf(findServer(serverName) === null || !canRestore())(
    `the app keeps its invariants in a longer run of seed ${seed} on ${serverName}`,
    { timeout: TIMEOUT_MS },
    async () => {
      expect((await checkSeed(serverName, seed, LONG)).faultCount).toBeGreaterThanOrEqual(25);
    },
  );
}

test('commands on one data folder do not depend on each other', {
  timeout: TIMEOUT_MS,
}, async () => {
  const target = toTarget(SERVER);
  const report = await checkCommands(target, 2, ROUNDS_PER_CYCLE);
  const command = toCommand({ serverName: SERVER, target, shape: LONG }, null);
  expectNoViolation(report, `${command} --no-restraint --seed 2 --commands ${ROUNDS_PER_CYCLE}`);
  expect(report.countPasses('own outcome')).toBeGreaterThanOrEqual(3 * ROUNDS_PER_CYCLE);
});

test('the app restrains its logins and dials', { timeout: TIMEOUT_MS }, async () => {
  const target = toTarget(SERVER);
  const report = await checkRestraint(target);
  expectNoViolation(report, toCommand({ serverName: SERVER, target, shape: LONG }, null));
  expect(report.countPasses('rejected login')).toBeGreaterThanOrEqual(2);
});
