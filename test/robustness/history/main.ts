import { parseArgs } from 'node:util';
import type { Engine } from '../../support/cluster.ts';
import { loadHistory, saveHistory } from './history-file.ts';
import { describeReport, describeReports, isGood, judge, type Report } from './report.ts';
import { runRealCluster } from './run.ts';

/** Each round gets a new cluster, so that its history can be checked from the first revision. */
const ROUND_SECONDS = 60;
const USAGE = `usage: npm run robustness -- [--minutes M] [--seed S] [--engine raftdeck|etcd|database] | --judge FILE`;

const OPTIONS = {
  minutes: { type: 'string', default: '5' },
  seed: { type: 'string' },
  engine: { type: 'string', default: 'raftdeck' },
  judge: { type: 'string' },
} as const;

/** Returns undefined for an unknown option, including --help. */
function parseOptions() {
  try {
    return parseArgs({ options: OPTIONS }).values;
  } catch {
    return undefined;
  }
}

async function rounds(minutes: number, firstSeed: number, engine: Engine) {
  const until = performance.now() + minutes * 60_000;
  const reports: Report[] = [];
  for (let seed = firstSeed; performance.now() < until; seed++) {
    const { history, failure, logs } = await runRealCluster({
      seed,
      seconds: ROUND_SECONDS,
      engine,
    });
    const report = judge(history, failure);
    console.log(describeReport(report));
    if (!isGood(report)) {
      const path = saveHistory(history, logs);
      console.log(`  history: ${path}; npm run robustness -- --judge ${path}`);
    }
    reports.push(report);
  }
  console.log(describeReports(reports));
  return reports;
}

async function main(): Promise<number> {
  const values = parseOptions();
  if (values === undefined) {
    console.error(USAGE);
    return 2;
  }
  if (values.judge !== undefined) {
    const report = judge(loadHistory(values.judge));
    console.log(describeReport(report));
    return isGood(report) ? 0 : 1;
  }
  const minutes = Number(values.minutes);
  const seed = Number(values.seed ?? Date.now() % 100_000);
  const { engine } = values;
  const isKnown = engine === 'raftdeck' || engine === 'etcd' || engine === 'database';
  if (!isKnown || !(minutes > 0) || !Number.isInteger(seed)) {
    console.error(USAGE);
    return 2;
  }
  const reports = await rounds(minutes, seed, engine);
  return reports.every(isGood) ? 0 : 1;
}

process.exitCode = await main();
