import { checkCommands } from './commands/check.ts';
import { OPTIONS_HELP, type Options, parseOptions, toCommand } from './options.ts';
import { describeFinding, type Finding, Report } from './report.ts';
import { checkRestraint } from './restraint.ts';
import { type Rehearsals, runSchedule } from './run.ts';
import { describeEpisode, planSchedule, type Schedule, selectParts } from './schedule.ts';
import { shrinkSchedule } from './shrink.ts';

const rehearsals: Rehearsals = new Map();

function printReport(title: string, report: Report): void {
  console.log(`${title}: ${report.describeBriefly()}`);
  for (const finding of report.findings) console.log(`  ${describeFinding(finding)}`);
}

async function printShortened(
  options: Options,
  schedule: Schedule,
  finding: Finding,
): Promise<void> {
  const violates = async (part: Schedule): Promise<boolean> => {
    const { violations } = await runSchedule(part, options.target, rehearsals);
    return violations.some(({ rule }) => rule === finding.rule);
  };
  const parts = await shrinkSchedule(schedule, finding, violates);
  const episodes = parts
    ? selectParts(schedule, parts).rounds.flat()
    : [finding.episode ?? []].flat();
  const title = parts ? 'A shorter schedule repeats' : 'No shorter schedule repeated';
  console.log([`${title} "${finding.rule}":`, ...episodes.map(describeEpisode)].join('\n'));
  console.log(`Repeat: ${toCommand(options, schedule.seed, parts ?? options.only)}`);
}

async function runSeed(options: Options, seed: number): Promise<Report> {
  const planned = planSchedule(seed, options.shape);
  const schedule = options.only ? selectParts(planned, options.only) : planned;
  const report = await runSchedule(schedule, options.target, rehearsals);
  printReport(`seed ${seed}`, report);
  const [first] = report.violations;
  if (first === undefined) return report;
  if (options.shrinks) await printShortened(options, schedule, first);
  else console.log(`Repeat: ${toCommand(options, seed, options.only)}`);
  return report;
}

async function runRestraint(options: Options): Promise<Report> {
  const report = await checkRestraint(options.target);
  printReport('restraint', report);
  if (report.violations.length > 0) console.log(`Repeat: ${toCommand(options, null)}`);
  return report;
}

async function runCommands(options: Options): Promise<Report> {
  const { target, seed, commandRounds } = options;
  const report = await checkCommands(target, seed, commandRounds);
  printReport(`concurrent commands of seed ${seed}`, report);
  const flags = `--no-restraint --seed ${seed} --commands ${commandRounds}`;
  if (report.violations.length > 0) console.log(`Repeat: ${toCommand(options, null)} ${flags}`);
  return report;
}

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2));
  if (typeof options === 'string') {
    console.error(`${options}\n\n${OPTIONS_HELP}`);
    return 2;
  }
  const total = new Report();
  const runSeeds = async (): Promise<void> => {
    const isMostlySmall = () => 2 * (total.sizes.get('large') ?? 0) < total.faultCount;
    const needsMore = () =>
      total.faultCount < options.faults || (options.faults > 1 && isMostlySmall());
    for (let seed = options.seed; needsMore(); seed++) {
      total.add(await runSeed(options, seed));
      if (options.only) return;
    }
  };
  const [restraint] = await Promise.all([
    options.checksRestraint && runRestraint(options),
    runSeeds(),
  ]);
  if (restraint) total.add(restraint);
  // These come last, because their many processes would stall the lanes.
  if (options.commandRounds > 0) total.add(await runCommands(options));
  console.log(`total: ${total.describe()}`);
  const untested = total.findUntested();
  for (const finding of untested) console.log(describeFinding(finding));
  return total.violations.length + untested.length === 0 ? 0 : 1;
}

// After an error, the lanes of the failed run may still be waiting.
process.exit(await main());
