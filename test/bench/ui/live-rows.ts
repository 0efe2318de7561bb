/** Measures the renderer's tasks while the key list follows an etcd under steady writes. */
import type { Page } from '@playwright/test';
import { EtcdConnection } from '#remote/connection.ts';
import { closeChromium } from '../../e2e/hosts.ts';
import {
  expectCaughtUp,
  fill,
  type LiveWorkload,
  liveWorkloads,
  startWorkload,
  write,
} from '../../e2e/keys/live-writes.ts';
import { MAX_BLOCK_MS, traceTasks } from '../../e2e/page-tasks.ts';
import { Cluster, type Engine } from '../cluster.ts';
import { markdown } from '../report/table.ts';
import { openView, withNewApp } from './new-app.ts';

const SECONDS = 10;
const SAMPLE_MS = 100;

const HEAD = [
  'writes',
  'rate',
  'updates of the first row',
  'marked as outdated',
  'longest UI task',
  `tasks over ${MAX_BLOCK_MS} ms`,
];

/** Returns a Markdown table with one row per workload. */
export async function runLiveRows(engine: Engine, keys: number): Promise<string> {
  const cluster = await Cluster.start(engine, 1);
  const url = cluster.clientUrls.join();
  const etcd = new EtcdConnection([url], { timeoutMs: 60_000 });
  try {
    await fill(etcd, keys);
    return await withNewApp(async (app) => {
      await openView(app, url, 'keys');
      const rows: string[][] = [];
      for (const workload of liveWorkloads(keys)) {
        rows.push(await measure(app.page, etcd, workload));
      }
      return markdown(HEAD, rows);
    });
  } finally {
    etcd.dispose();
    await closeChromium();
    await cluster.destroy();
  }
}

async function measure(
  page: Page,
  etcd: EtcdConnection,
  workload: LiveWorkload,
): Promise<string[]> {
  await startWorkload(page, workload);
  let [writesPerSecond, samples]: [number, Sample[]] = [0, []];
  const tasks = await traceTasks(page, async () => {
    [writesPerSecond, samples] = await Promise.all([
      write(etcd, workload.keyOf, SECONDS),
      sampleList(page),
    ]);
  });
  await expectCaughtUp(page, etcd, workload);
  if (tasks.length === 0) throw new Error('the trace has no tasks of the renderer');
  const durationsMs = tasks.map(({ wallMs }) => wallMs);
  const updates = new Set(samples.map(({ value }) => value)).size - 1;
  const outdated = samples.filter(({ isOutdated }) => isOutdated).length;
  return [
    workload.title,
    `${writesPerSecond}/s`,
    `${(updates / SECONDS).toFixed(1)}/s`,
    `${Math.round((100 * outdated) / samples.length)}%`,
    `${Math.round(durationsMs.reduce((longest, ms) => Math.max(longest, ms)))} ms`,
    String(durationsMs.filter((ms) => ms > MAX_BLOCK_MS).length),
  ];
}

interface Sample {
  value: string | undefined;
  isOutdated: boolean;
}

/** Samples the first row's value and the list's status, to show that the list was not fast merely because it stood still. */
function sampleList(page: Page): Promise<Sample[]> {
  return page.evaluate(`new Promise((resolve) => {
    const samples = [];
    const timer = setInterval(() => {
      samples.push({
        value: document.querySelector('[data-testid=key-row-value]')?.textContent,
        isOutdated: document.querySelector('[data-testid=keys-outdated]') !== null,
      });
      if (samples.length < ${(SECONDS * 1_000) / SAMPLE_MS}) return;
      clearInterval(timer);
      resolve(samples);
    }, ${SAMPLE_MS});
  })`);
}
