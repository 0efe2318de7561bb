/** Runs the benchmark that the options select, and prints its detailed results. */

import { join } from 'node:path';
import type { BenchArguments } from './arguments.ts';
import { measureCeilings } from './ceiling.ts';
import type { Engine } from './cluster.ts';
import { developmentTable, runDevelopment } from './development.ts';
import { runIdle } from './idle.ts';
import { QUESTIONS, tabulateIncident } from './incident/rows.ts';
import { BASELINE, tabulateLarge } from './large/jobs.ts';
import { LoadGenerator } from './load-generator.ts';
import { tabulateProduction } from './production/rows.ts';
import { tabulateConnections } from './report/connections-table.ts';
import { idleTable, sustainedTable } from './report/node-tables.ts';
import type { PageTable } from './report/publish.ts';
import { compact, markdown, markdownTable } from './report/table.ts';
import { type Plan, runPlan } from './run.ts';
import { selectWindow, tabulateWindow } from './window/rows.ts';

const LARGE_KEYS = 500_000;
const INCIDENT_KEYS = 220_000;

type BasePlan = Omit<Plan, 'generator'>;

export interface Outcome {
  /** The tables that can be published. */
  tables: PageTable[];
  /** The fields that --json writes besides the machine and the samples. */
  details?: object;
}

export async function runMode(
  wanted: BenchArguments,
  plan: BasePlan,
  goClient: string | undefined,
): Promise<Outcome> {
  const etcd = plan.engines.find(({ name }) => name === 'etcd');
  if (wanted.remote || wanted.commands) {
    const option = wanted.remote ? '--remote' : '--commands';
    if (etcd === undefined) throw new Error(`${option} needs etcd`);
    if (wanted.tls) throw new Error(`${option} cannot be combined with --tls`);
    return (wanted.remote ? runRemote : runCommands)(wanted, plan, etcd);
  }
  if (wanted.large) {
    if (etcd === undefined || goClient === undefined) throw new Error('--large needs etcd and Go');
    if (wanted.tls) throw new Error('--large cannot be combined with --tls');
    const { runLarge } = await import('./large/run.ts');
    const builds = await listBuilds(wanted);
    await runLarge({ ...plan, etcd, goClient, builds, keys: wanted.keys ?? LARGE_KEYS, fail });
    plan.say(`\n${markdownTable(plan.results, [...builds.keys(), BASELINE])}`);
    return { tables: [tabulateLarge(plan.results)] };
  }
  if (wanted.incident) {
    if (etcd === undefined) throw new Error('--incident needs etcd');
    const { runIncident } = await import('./incident/run.ts');
    const [builds, keys] = [await listBuilds(wanted), wanted.keys ?? INCIDENT_KEYS];
    const questions = QUESTIONS.filter(({ id }) => plan.wants(id));
    await runIncident({ ...plan, etcd, builds, keys, rounds: plan.scale.rounds, fail }, questions);
    return { tables: [tabulateIncident(plan.results)] };
  }
  if (wanted.window) {
    if (etcd === undefined) throw new Error('--window needs etcd');
    if (wanted.tls) throw new Error('--window cannot be combined with --tls');
    return runWindow(wanted, plan, etcd);
  }
  if (wanted.connections) {
    if (etcd === undefined) throw new Error('--connections needs etcd');
    if (wanted.tls) throw new Error('--connections cannot be combined with --tls');
    const { runConnections } = await import('./connections.ts');
    const builds = await listBuilds(wanted);
    await runConnections({ ...plan, ...wanted.idleScale, etcd, builds, rounds: plan.scale.rounds });
    if (builds.has('before')) {
      const { head, rows } = tabulateConnections(plan.results, 'before');
      plan.say(`\nBefore:\n\n${markdown(head, rows)}`);
    }
    return { tables: [tabulateConnections(plan.results)] };
  }
  if (wanted.production) {
    if (wanted.tls) throw new Error('--production cannot be combined with --tls');
    await (await import('./production/run.ts')).runProduction({ ...plan, fail });
    printResults(plan);
    return { tables: [tabulateProduction(plan.results)] };
  }
  if (wanted.summaries) {
    const checkouts = new Map([['raftdeck', process.cwd()]]);
    if (wanted.before !== undefined) checkouts.set('before', wanted.before);
    await (await import('./summaries.ts')).runSummaries(checkouts, plan.results);
    plan.say(`\n${markdownTable(plan.results, [...checkouts.keys()])}`);
    return { tables: [] };
  }
  if (wanted.idle) {
    await runIdle({ ...plan, scale: wanted.idleScale });
    printResults(plan);
    return { tables: [idleTable(plan.results)], details: { scale: wanted.idleScale } };
  }
  const generator = new LoadGenerator();
  try {
    return await runWithLoad(wanted, { ...plan, generator }, goClient);
  } finally {
    generator.stop();
  }
}

/** Returns the command of each build that is measured, by its name. */
async function listBuilds({ before }: BenchArguments): Promise<Map<string, string>> {
  const { RAFTDECK } = await import('../support/tools.ts');
  const builds = new Map([['raftdeck', RAFTDECK]]);
  if (before !== undefined) builds.set('before', join(before, 'bin/raftdeck'));
  return builds;
}

/** Reports a measurement that failed. The others still run. */
function fail(line: string): void {
  console.error(line);
  process.exitCode = 1;
}

async function runCommands(wanted: BenchArguments, plan: BasePlan, etcd: Engine): Promise<Outcome> {
  // Imported lazily, because these modules generate their data and look for programs on import.
  const { COMMAND_RUNS, tabulateCommands } = await import('./remote/commands.ts');
  const { runJobs } = await import('./remote/run.ts');
  const { remoteDetails } = await import('./report/remote-tables.ts');
  const runs = COMMAND_RUNS.filter(({ job }) => plan.wants(job.id));
  if (runs.length === 0) throw new Error('--only matches no command; see --help');
  const builds = await listBuilds(wanted);
  await runJobs({ ...plan, etcd, builds, rounds: plan.scale.rounds, timesNode: true, fail }, runs);
  plan.say(`\n${remoteDetails(plan.results, runs, [...builds.keys()])}`);
  return { tables: [tabulateCommands(plan.results)] };
}

async function runRemote(wanted: BenchArguments, plan: BasePlan, etcd: Engine): Promise<Outcome> {
  // Imported lazily, because these modules generate their data and look for programs on import.
  const { select } = await import('./remote/selection.ts');
  const { runJobs } = await import('./remote/run.ts');
  const { remoteDetails, remoteTables } = await import('./report/remote-tables.ts');
  const runs = select(wanted);
  const builds = await listBuilds(wanted);
  await runJobs({ ...plan, etcd, builds, rounds: plan.scale.rounds, fail }, runs);
  plan.say(`\n${remoteDetails(plan.results, runs, [...builds.keys()])}`);
  return { tables: remoteTables(plan.results) };
}

async function runWindow(wanted: BenchArguments, plan: BasePlan, etcd: Engine): Promise<Outcome> {
  const selection = selectWindow(wanted.only, wanted.keys);
  const builds = await listBuilds(wanted);
  const { runStores } = await import('./window/run.ts');
  await runStores({ ...plan, ...selection, etcd, builds, rounds: plan.scale.rounds, fail });
  if (builds.has('before')) {
    const { head, rows } = tabulateWindow(plan.results, selection, 'before');
    plan.say(`\nBefore:\n\n${markdown(head, rows)}\n\nNow:`);
  }
  return { tables: [tabulateWindow(plan.results, selection)] };
}

async function runWithLoad(
  wanted: BenchArguments,
  plan: Plan,
  goClient: string | undefined,
): Promise<Outcome> {
  const ceilings = await measureCeilings(plan.generator, plan.scale);
  for (const { clients, perSecond } of ceilings) {
    plan.say(`ceiling of the load generator, ${clients} clients: ${compact(perSecond)}/s`);
  }
  if (goClient === undefined) console.warn('Go is not on PATH: skipping the Go client');
  else if (!wanted.tls) await runDevelopment(plan, goClient);
  await runPlan(plan);
  printResults(plan);
  const { results } = plan;
  return {
    tables: [developmentTable(results), sustainedTable(results)],
    details: { ceilings },
  };
}

function printResults({ engines, results, say }: BasePlan): void {
  const names = engines.map(({ name }) => name);
  if (results.measurements.size > 0) say(`\n${markdownTable(results, names)}`);
}
