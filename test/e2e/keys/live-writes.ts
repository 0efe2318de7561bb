/** Fills a store and writes to it at a steady rate. */
import { setTimeout as delay } from 'node:timers/promises';
import { expect, type Page } from '@playwright/test';
import { PutRequest } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';

const WRITES_PER_SECOND = 5_000;
/** With single puts, the writer would compete with the app for the CPU. */
const PUTS_PER_TXN = 10;
/** Fits etcd's default limit of 128 operations. */
const KEYS_PER_FILL = 125;
const WRITERS = 64;
const FOLDER_KEYS = 5_000;
const VISIBLE_KEYS = 40;
const WRITES_PER_NEW_KEY = 1_000;

type KeyOf = (write: number) => string;

export interface LiveWorkload {
  title: string;
  keyOf: KeyOf;
  /** Puts the view into the state in which the workload runs. */
  prepare?(page: Page): Promise<void>;
}

function nameOf(i: number): string {
  const folder = String(Math.floor(i / FOLDER_KEYS)).padStart(3, '0');
  return `/load/${folder}/user-${String(i % FOLDER_KEYS).padStart(4, '0')}`;
}

/** Returns the workloads for a store of this size. They must run in order, starting in the flat list. */
export function liveWorkloads(keys: number): LiveWorkload[] {
  const visible: KeyOf = (i) => nameOf(i % VISIBLE_KEYS);
  const hidden: KeyOf = (i) => nameOf(FOLDER_KEYS + ((i * 7_919) % (keys - FOLDER_KEYS)));
  const mixed: KeyOf = (i) => (i % 3 === 0 ? visible(i) : hidden(i));
  const growing: KeyOf = (i) => (i % WRITES_PER_NEW_KEY === 0 ? `${nameOf(3)}-${i}` : mixed(i));
  return [
    { title: 'hidden rows', keyOf: hidden },
    { title: 'visible rows', keyOf: visible },
    { title: 'both, with new keys', keyOf: growing },
    { title: 'both, in the tree', keyOf: mixed, prepare: openFirstFolder },
  ];
}

async function openFirstFolder(page: Page): Promise<void> {
  await page.getByRole('radio', { name: 'Tree' }).click();
  await page.getByTestId('tree-row').filter({ hasText: '000/' }).click();
}

async function put(etcd: EtcdConnection, keyOf: KeyOf, from: number, count: number): Promise<void> {
  const success = Array.from({ length: count }, (_, i) => {
    const [key, value] = [Buffer.from(keyOf(from + i)), Buffer.from(`write ${from + i}`)];
    return {
      request: { $case: 'requestPut' as const, value: { ...PutRequest.create(), key, value } },
    };
  });
  await etcd.txn({ success });
}

const batchStarts = (total: number, size: number): number[] =>
  Array.from({ length: Math.ceil(total / size) }, (_, i) => i * size);

export async function fill(etcd: EtcdConnection, keys: number): Promise<void> {
  await inParallel(batchStarts(keys, KEYS_PER_FILL), 8, (from) =>
    put(etcd, nameOf, from, Math.min(KEYS_PER_FILL, keys - from)),
  );
}

/** Writes at the target rate, and returns the rate that etcd acknowledged. */
export async function write(etcd: EtcdConnection, keyOf: KeyOf, seconds: number): Promise<number> {
  const total = WRITES_PER_SECOND * seconds;
  const startMs = performance.now();
  await inParallel(batchStarts(total, PUTS_PER_TXN), WRITERS, async (from) => {
    const earlyMs = startMs + (1_000 * from) / WRITES_PER_SECOND - performance.now();
    if (earlyMs > 0) await delay(earlyMs);
    await put(etcd, keyOf, from, PUTS_PER_TXN);
  });
  return Math.round((1_000 * total) / (performance.now() - startMs));
}

/** Prepares the view and waits until its rows are live, with the pointer elsewhere so that rows can be added. */
export async function startWorkload(page: Page, workload: LiveWorkload): Promise<void> {
  await workload.prepare?.(page);
  await page.mouse.move(0, 0);
  await expect(page.getByTestId('keys-live')).toHaveAttribute('data-state', 'live');
}

/** Writes the first key once more, and waits until its row shows the value. */
export async function expectCaughtUp(
  page: Page,
  etcd: EtcdConnection,
  workload: LiveWorkload,
): Promise<void> {
  const value = `after ${workload.title}`;
  await etcd.put({ key: Buffer.from(nameOf(0)), value: Buffer.from(value) });
  await expect(page.getByTestId('key-row-value').first()).toHaveText(value);
}
