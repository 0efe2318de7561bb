/** Measures the key list under writes. It prints its figures, and asserts only that the rows catch up. */
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from '@playwright/test';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { inParallel } from '#services/shared/parallel.ts';
import type { TestClient } from '../../support/client.ts';
import { ROOT, startMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, goTo, ownApp, test } from '../fixtures.ts';
import { tell, traceTasks } from '../page-tasks.ts';

/** For the full size: `RAFTDECK_LOAD_KEYS=1000000 RAFTDECK_LOAD_SECONDS=10 npx playwright test … live-load`. */
const KEYS = Number(process.env.RAFTDECK_LOAD_KEYS ?? 20_000);
const SECONDS = Number(process.env.RAFTDECK_LOAD_SECONDS ?? 2);
const WRITES_PER_SECOND = 5_000;
/** With single puts, the writer would compete with the app for the CPU. */
const PUTS_PER_TXN = 10;
const WRITERS = 64;
const FOLDER_KEYS = 5_000;
const VISIBLE_KEYS = 40;

const nameOf = (i: number) => {
  const folder = String(Math.floor(i / FOLDER_KEYS)).padStart(3, '0');
  return `/load/${folder}/user-${String(i % FOLDER_KEYS).padStart(4, '0')}`;
};
const visible = (i: number) => nameOf(i % VISIBLE_KEYS);
const hidden = (i: number) => nameOf(FOLDER_KEYS + ((i * 7_919) % (KEYS - FOLDER_KEYS)));
const mixed = (i: number) => (i % 3 === 0 ? visible(i) : hidden(i));
const growing = (i: number) => (i % 1_000 === 0 ? `${nameOf(3)}-${i}` : mixed(i));

type KeyOf = (write: number) => string;

async function put(client: TestClient, keyOf: KeyOf, from: number, to: number): Promise<void> {
  const success = Array.from({ length: to - from }, (_, i) => {
    const value = { key: Buffer.from(keyOf(from + i)), value: Buffer.from(`write ${from + i}`) };
    return { request: { $case: 'requestPut' as const, value } };
  });
  await client.txn({ success });
}

/** Writes at the target rate, and returns the rate that etcd acknowledged. */
async function write(client: TestClient, keyOf: KeyOf): Promise<number> {
  const total = WRITES_PER_SECOND * SECONDS;
  const starts = Array.from({ length: total / PUTS_PER_TXN }, (_, i) => i * PUTS_PER_TXN);
  const startMs = performance.now();
  await inParallel(starts, WRITERS, async (from) => {
    const earlyMs = startMs + (1_000 * from) / WRITES_PER_SECOND - performance.now();
    if (earlyMs > 0) await delay(earlyMs);
    await put(client, keyOf, from, from + PUTS_PER_TXN);
  });
  return Math.round((1_000 * total) / (performance.now() - startMs));
}

/** Samples the first value and the status, to show that the list was not fast merely because it stood still. */
function observe(page: Page): Promise<string> {
  return page.evaluate(`new Promise((resolve) => {
    const values = new Set();
    let samples = 0;
    let outdated = 0;
    const timer = setInterval(() => {
      values.add(document.querySelector('[data-testid=key-row-value]')?.textContent);
      if (document.querySelector('[data-testid=keys-outdated]')) outdated++;
      if (++samples < ${SECONDS * 10}) return;
      clearInterval(timer);
      resolve(values.size - 1 + ' updates of the first row, outdated ' + Math.round(100 * outdated / samples) + '% of the time');
    }, 100);
  })`);
}

async function measure(page: Page, client: TestClient, name: string, keyOf: KeyOf): Promise<void> {
  await page.mouse.move(0, 0);
  await expect(page.getByTestId('keys-live')).toHaveAttribute('data-state', 'live');
  const tasks = await traceTasks(page, async () => {
    const [rate, seen] = await Promise.all([write(client, keyOf), observe(page)]);
    console.log(`${name}: ${rate} writes/s, ${seen}`);
  });
  console.log(`  UI tasks, wall time: ${tell(tasks.map(({ wallMs }) => wallMs))}`);
  console.log(`  UI tasks, CPU time:  ${tell(tasks.map(({ cpuMs }) => cpuMs))}`);
  await client.put(nameOf(0), `after ${name}`);
  await expect(page.getByTestId('key-row-value').first()).toHaveText(`after ${name}`);
  if (process.env.SCREENSHOTS === 'off') return;
  const file = `live-load-${name.replace(/\W+/g, '-')}.png`;
  await page.screenshot({ path: join(ROOT, 'test-output', 'screens', file) });
}

test('live rows catch up with 5,000 writes a second', { tag: [inFull.tag, ownApp.tag] }, async ({
  page,
}) => {
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
  test.setTimeout(240_000 + KEYS * 0.2 + SECONDS * 20_000);
  const etcd = await startMember('etcd', ['--unsafe-no-fsync', `--max-txn-ops=${FOLDER_KEYS}`]);
  const { client } = etcd;
  try {
    const startMs = performance.now();
    const starts = Array.from({ length: Math.ceil(KEYS / FOLDER_KEYS) }, (_, i) => i * FOLDER_KEYS);
    await inParallel(starts, 3, (from) =>
      put(client, nameOf, from, Math.min(KEYS, from + FOLDER_KEYS)),
    );
    const storedMs = Math.round(performance.now() - startMs);
    console.log(`${KEYS} keys stored in ${storedMs} ms, load ${loadavg()[0]?.toFixed(1)}`);
    console.log(`${SECONDS} s per case, ${PUTS_PER_TXN} puts per transaction`);
    await addRemote(page, etcd.address);
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-say')).toContainText(KEYS.toLocaleString('en'));
    await measure(page, client, 'hidden rows', hidden);
    await measure(page, client, 'visible rows', visible);
    await measure(page, client, 'both, with new keys', growing);
    await page.getByRole('radio', { name: 'Tree' }).click();
    await page.getByTestId('tree-row').filter({ hasText: '000/' }).click();
    await measure(page, client, 'both, in the tree', mixed);
  } finally {
    await etcd.dispose();
  }
});
