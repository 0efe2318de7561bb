import { expect, test } from 'vitest';
import { inFull } from '../support/full.ts';
import { saveHistory } from './history/history-file.ts';
import { describeReport, isGood, judge } from './history/report.ts';
import { runRealCluster } from './history/run.ts';

/** With fewer acknowledged operations, the check would prove little. */
const ACKNOWLEDGED = 500;
/** Recovery can be slow on a busy machine. */
const TIMEOUT_MS = 600_000;

test.each([
  { network: 'on loopback', seed: 1, seconds: 45, faults: 4 },
  { network: 'with peer TLS and latency', seed: 2, seconds: 20, faults: 2 },
])(
  'real members keep their guarantees under faults, $network',
  {
    ...inFull,
    timeout: TIMEOUT_MS,
  },
  async ({ seed, seconds, faults }) => {
    const run = await runRealCluster({
      seed,
      seconds,
      engine: 'raftdeck',
      minAcknowledged: ACKNOWLEDGED,
    });
    const report = judge(run.history, run.failure);
    const summary = describeReport(report);
    console.log(summary);
    if (!isGood(report)) console.log(`history: ${saveHistory(run.history, run.logs)}`);
    expect(isGood(report), summary).toBe(true);
    expect(report.acknowledged).toBeGreaterThanOrEqual(ACKNOWLEDGED);
    expect(report.faults.size).toBeGreaterThanOrEqual(faults);
  },
);
