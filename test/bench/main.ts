import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { installFromConda } from '../support/programs/install.mjs';
import { runAbuse } from './abuse/run.ts';
import { HELP, parseArguments } from './arguments.ts';
import { measureCeilings } from './ceiling.ts';
import { etcdEngine, ourEngine } from './cluster.ts';
import { runDatabase } from './database.ts';
import { developmentTable, runDevelopment } from './development.ts';
import { goPrograms } from './go-client.ts';
import { runGrowth } from './growth.ts';
import { runIdle } from './idle.ts';
import { LoadGenerator } from './load-generator.ts';
import { runNetwork } from './network.ts';
import { abuseTable } from './report/abuse-table.ts';
import { describeMachine, machineLine } from './report/machine.ts';
import { compact, markdownTable, Results } from './report/table.ts';
import { runPlan } from './run.ts';

/** The directory for plots, relative to the project root. */
const OUTPUT_DIR = 'test-output';

async function main(args: string[]): Promise<void> {
  const wanted = parseArguments(args);
  const { growth, abuse, scale, growthScale, abuseScale, only, json, before, database } = wanted;
  const { noEtcd, tls, users } = wanted;
  if (wanted.help) {
    console.log(HELP);
    return;
  }
  if (!process.versions.node.startsWith(`${wanted.node}.`)) {
    const folder = await installFromConda(`node-${wanted.node}`, `nodejs=${wanted.node}`).catch(
      () => undefined,
    );
    if (folder !== undefined) return runAgainWith(join(folder, 'node'));
    console.warn(`Node ${wanted.node} cannot be installed: using ${process.version}`);
  }
  const go = await goPrograms();
  const etcd = noEtcd ? undefined : etcdEngine(wanted.etcd ?? go.etcd);
  if (etcd === undefined && !noEtcd) console.warn('etcd is not on PATH: figures without a ratio');
  const engines = [
    ourEngine(),
    ...(wanted.recording ? [{ ...ourEngine('recording'), isRecording: true }] : []),
    ...(before === undefined ? [] : [ourEngine('before', before)]),
    ...(etcd === undefined ? [] : [etcd]),
  ].map((engine) => ({ ...engine, secure: tls }));
  const machine = describeMachine(etcd?.command);
  console.log(machineLine(machine));
  const wants = (id: string) => only.length === 0 || only.some((part) => id.includes(part));
  const say = (line: string) => console.log(line);
  const names = engines.map(({ name }) => name);
  if (wanted.recording && users) throw new Error('--recording cannot be combined with --users');
  if (wanted.serverCost) {
    if (etcd === undefined) throw new Error('--server-cost needs etcd');
    const { runServerCost } = await import('./server-cost/run.ts');
    return runServerCost({
      etcd,
      keys: wanted.keys,
      openMs: wanted.windowScale.durationMs,
      wants,
      say,
    });
  }
  if (wanted.network) {
    if (go.client === undefined) throw new Error('--network needs Go on PATH');
    if (tls || users) throw new Error('--network cannot be combined with --tls or --users');
    const results = new Results();
    await runNetwork({ engines, scale, results, wants, say }, go.client);
    console.log(`\n${markdownTable(results, names)}`);
    save(json, { machine, scale, samples: results.toJson() });
    return;
  }
  if (wanted.idle) {
    const results = new Results();
    await runIdle({ engines, scale: wanted.idleScale, results, wants, say });
    if (results.measurements.size > 0) console.log(`\n${markdownTable(results, names)}`);
    // Imported lazily, because most benchmarks need no browser.
    const { runWindow, windowTable } = await import('./window.ts');
    const windows = await runWindow({ scale: wanted.windowScale, wants, say });
    if (windows.size > 0) console.log(`\n${windowTable(windows)}`);
    const figures = { samples: results.toJson(), windows: Object.fromEntries(windows) };
    save(json, { machine, scale: wanted.idleScale, ...figures });
    return;
  }
  const generator = new LoadGenerator();
  try {
    if (abuse) {
      const attacks = await runAbuse({
        engine: ourEngine(),
        generator,
        scale: abuseScale,
        wants,
        say,
      });
      console.log(`\n${abuseTable(attacks)}`);
      save(json, { machine, scale: abuseScale, attacks });
      return;
    }
    if (wanted.ways) {
      // Imported lazily, because its server helpers complain on import if a server is not installed.
      const { runWays } = await import('./ways.ts');
      const results = new Results();
      await runWays({ engines, rounds: scale.rounds, generator, results, wants, say });
      console.log(`\n${markdownTable(results, names)}`);
      save(json, { machine, scale, samples: results.toJson() });
      return;
    }
    const ceilings = await measureCeilings(generator, scale);
    for (const { clients, perSecond } of ceilings) {
      console.log(`ceiling of the load generator, ${clients} clients: ${compact(perSecond)}/s`);
    }
    const shared = { engines, generator, wants, say };
    let figures: object;
    if (database !== undefined) {
      const results = new Results();
      const target = { url: database, keys: wanted.keys, before };
      console.log(`\n${await runDatabase({ ...shared, scale, results }, target)}`);
      figures = { machine, scale, ceilings, samples: results.toJson() };
    } else if (growth) {
      const points = await runGrowth({ ...shared, scale: growthScale }, OUTPUT_DIR);
      figures = { machine, scale: growthScale, ceilings, points };
    } else {
      const results = new Results();
      const plan = { ...shared, users, scale, results };
      if (go.client === undefined) console.warn('Go is not on PATH: skipping the Go client');
      else if (!tls && !users && !wanted.recording) await runDevelopment(plan, go.client);
      await runPlan(plan);
      console.log(`\n${markdownTable(results, names)}\n\n${developmentTable(results)}`);
      figures = { machine, scale, ceilings, samples: results.toJson() };
    }
    save(json, figures);
  } finally {
    generator.stop();
  }
}

/** Runs this benchmark with another Node executable. */
async function runAgainWith(node: string): Promise<void> {
  const child = spawn(node, [...process.execArgv, ...process.argv.slice(1)], { stdio: 'inherit' });
  process.once('exit', () => child.kill());
  const [code] = await once(child, 'exit');
  process.exitCode = code ?? 1;
}

function save(file: string | undefined, figures: object): void {
  if (file !== undefined) writeFileSync(file, `${JSON.stringify(figures, undefined, 2)}\n`);
}

// Exit through the 'exit' handlers, which stop the servers and remove their data.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => process.exit(128 + constants.signals[signal]));
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(`bench: ${errorMessage(error)}`);
  process.exitCode = 1;
});
