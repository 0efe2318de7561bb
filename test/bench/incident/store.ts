/** Stages the incidents of `--incident` on one etcd, and keeps its other clients writing. */
import { randomBytes, randomUUID } from 'node:crypto';
import type { EtcdConnection } from '#remote/connection.ts';
import { inParallel } from '#services/shared/parallel.ts';
import { putPairs } from '../put-pairs.ts';
import { type KeySet, putKeys, putLeasedKeys, rangeOf } from '../remote/data.ts';

export const SETTING = { key: '/platform/config/max-connections', from: '500', to: '50' };
export const FILLED_FOLDER = '/exports/spool/';
export const FOLDER_KEYS = 1_200;
const KEYS_PER_LEASE = 11;
const VALUE_BYTES = 3_500;
const HEARTBEAT_KEYS = 2_000;
const HEARTBEATS_PER_SECOND = 150;
/** The revisions of ten minutes. */
const PAST_HEARTBEATS = 600 * HEARTBEATS_PER_SECOND;
const PUTS_IN_FLIGHT = 64;
const FILLER = { valueBytes: 48 * 1024, perSecond: 16 };
const TICK_MS = 20;

/** Each round restores another folder. */
export function deletedFolder(round: number): KeySet {
  return { prefix: `/tenants/shop-${round}/`, count: FOLDER_KEYS, valueBytes: 170 };
}

/** A script deletes these keys one by one. */
export const SCRIPTED_FOLDER: KeySet = { prefix: '/dns/records/', count: 500, valueBytes: 170 };

/** A retried deploy writes the wrong value twice. */
export function retriedSetting(round: number): typeof SETTING {
  return { key: `/platform/config/timeout-${round}`, from: '2500', to: '25' };
}

/** A push overwrites these keys one by one. */
export function pushedConfigs(round: number): (typeof SETTING)[] {
  return ['billing', 'orders', 'search'].map((name) => ({
    key: `/service/${name}-${round}/config`,
    from: `{"ttl":30,"scope":"${name}"}`,
    to: '{}',
  }));
}

/** Fills the store, changes the settings, deletes the folders, and then adds the heartbeats. Nothing is compacted. */
export async function stageIncidents(
  etcd: EtcdConnection,
  keys: number,
  folders: number,
): Promise<void> {
  const put = (key: string, value: string) =>
    etcd.put({ key: Buffer.from(key), value: Buffer.from(value) });
  const deleted = Array.from({ length: folders }, (_, round) => deletedFolder(round));
  const retried = deleted.map((_, round) => retriedSetting(round));
  const pushed = deleted.flatMap((_, round) => pushedConfigs(round));
  const leases = Math.ceil(keys / KEYS_PER_LEASE);
  await put(SETTING.key, SETTING.from);
  for (const { key, from } of [...retried, ...pushed]) await put(key, from);
  await putKeys(etcd, ...deleted, SCRIPTED_FOLDER);
  await putPairs(etcd, HEARTBEAT_KEYS, (i) => [heartbeatKey(i), '0']);
  await putKeys(etcd, { prefix: '/objects/', count: keys - leases, valueBytes: VALUE_BYTES });
  await putLeasedKeys(etcd, { prefix: '/sessions/', count: leases, valueBytes: 20 });
  const { kvs } = await etcd.range({ ...rangeOf(SCRIPTED_FOLDER), keysOnly: true });
  for (const [i, { key }] of kvs.entries()) {
    await etcd.deleteRange({ key });
    await put(heartbeatKey(i), String(Date.now()));
  }
  for (const { key, to } of [...pushed, ...retried, ...retried]) await put(key, to);
  await put(SETTING.key, SETTING.to);
  for (const folder of deleted) await etcd.deleteRange(rangeOf(folder));
  const beats = Array.from({ length: PAST_HEARTBEATS }, (_, i) => i);
  await inParallel(beats, PUTS_IN_FLIGHT, async (i) => {
    await put(heartbeatKey(i), String(Date.now()));
  });
}

function heartbeatKey(i: number): string {
  return `/heartbeats/node-${i % HEARTBEAT_KEYS}`;
}

export interface WriteReport {
  slowestMs: number;
  failed: number;
}

/** Writes heartbeats, and with `fills` also large new keys, until the returned function is called. */
export function startWriters(etcd: EtcdConnection, fills: boolean): () => Promise<WriteReport> {
  const report = { slowestMs: 0, failed: 0 };
  const pending = new Set<Promise<unknown>>();
  const put = (key: string, value: Buffer): void => {
    const sentAtMs = performance.now();
    const write = etcd
      .put({ key: Buffer.from(key), value })
      .catch(() => (report.failed += 1))
      .then(() => {
        report.slowestMs = Math.max(report.slowestMs, performance.now() - sentAtMs);
        pending.delete(write);
      });
    pending.add(write);
  };
  const startedAtMs = performance.now();
  const sent = { heartbeats: 0, fillers: 0 };
  const timer = setInterval(() => {
    const seconds = (performance.now() - startedAtMs) / 1_000;
    while (sent.heartbeats < seconds * HEARTBEATS_PER_SECOND) {
      put(heartbeatKey(sent.heartbeats++), Buffer.from(String(Date.now())));
    }
    for (; fills && sent.fillers < seconds * FILLER.perSecond; sent.fillers++) {
      put(FILLED_FOLDER + randomUUID(), randomBytes(FILLER.valueBytes));
    }
  }, TICK_MS);
  return async () => {
    clearInterval(timer);
    await Promise.all(pending);
    return report;
  };
}
