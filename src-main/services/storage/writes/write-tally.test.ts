// @module-tag integration
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { WriteTally } from './write-tally.ts';

const KIB = 1024;
type Write = [key: string, bytes: number];

const hex = (i: number) => createHash('sha1').update(String(i)).digest('hex').slice(0, 12);
const letters = (i: number) => hex(i).replace(/\d/g, (digit) => 'GHIJKLMNOP'[Number(digit)] ?? '');

function writes(count: number, bytes: number, name: (i: number) => string): Write[] {
  return Array.from({ length: count }, (_, i) => [name(i), bytes]);
}

const HEARTBEATS = writes(1_500, 60, (i) => `/app/nodes/${hex(i % 400)}/state`);

function tallyOf(...all: Write[][]): WriteTally {
  const tally = new WriteTally();
  const versions = new Map<string, number>();
  for (const [key, bytes] of all.flat()) {
    const version = (versions.get(key) ?? 0) + 1;
    versions.set(key, version);
    tally.add({ key: Buffer.from(key), value: Buffer.alloc(bytes), version });
  }
  return tally;
}

function named(...all: Write[][]): string[] {
  const targets = tallyOf(...all).targets(1);
  return targets.map(({ kind, key }) => `${kind} ${Buffer.from(key)}`);
}

it.each([2, 8, 150])('names the folder of %i large keys with random names', (count) => {
  const uploads = writes(count, (8_000 * KIB) / count, (i) => `/app/uploads/${hex(i)}`);
  expect(named(HEARTBEATS, uploads)).toEqual(['prefix /app/uploads/']);
});

it.each([2, 4, 40])('names the folder above %i generated folders', (jobs) => {
  const parts = writes(4 * jobs, 900 * KIB, (i) => `/app/jobs/${hex(i % jobs)}/${letters(i)}`);
  expect(named(HEARTBEATS, parts)).toEqual(['prefix /app/jobs/']);
});

it('names one generated folder if it has nearly all bytes', () => {
  const logs = writes(100, 48 * KIB, (i) => `/tenants/${i < 90 ? 4711 : 4712}/logs/${hex(i)}`);
  expect(named(logs)).toEqual(['prefix /tenants/4711/logs/', 'prefix /tenants/4712/logs/']);
});

it.each([1, 2, 20])('names a large key that is written %i times', (count) => {
  const others = writes(9, 100, (i) => `/app/config/${i}`);
  const state = writes(count, (8_000 * KIB) / count, () => '/app/config/state');
  expect(named(HEARTBEATS, others, state)).toEqual(['key /app/config/state']);
});

it('keeps the culprit apart from scattered writes in its parent folder', () => {
  const scattered = writes(40, 20 * KIB, (i) => `/app/${letters(i)}/value`);
  const uploads = writes(100, 48 * KIB, (i) => `/app/uploads/${hex(i)}`);
  expect(named(uploads, scattered)).toEqual(['prefix /app/uploads/', 'rest /app/']);
});

it('ranks several writers by their bytes, and states which create keys', () => {
  const tally = tallyOf(
    writes(10, 100 * KIB, () => '/app/cache'),
    writes(100, 30 * KIB, (i) => `/app/events/${hex(i)}`),
    writes(50, 40 * KIB, (i) => `/audit/${i}`),
  );
  const rows = tally.targets(0.1).map((one) => ({
    name: String(Buffer.from(one.key)),
    kibPerSecond: Math.round(one.bytesPerSecond / KIB),
    keys: one.keys,
    created: Math.round(100 * one.createdShare),
  }));
  expect(rows).toEqual([
    { name: '/app/events/', kibPerSecond: 300, keys: 100, created: 100 },
    { name: '/audit/', kibPerSecond: 200, keys: 50, created: 100 },
    { name: '/app/cache', kibPerSecond: 100, keys: 1, created: 10 },
  ]);
});

it('names the folder of heartbeats if nothing else is written', () => {
  expect(named(HEARTBEATS)).toEqual(['prefix /app/nodes/']);
});

it.each<[string, (i: number) => string]>([
  ['prefix cache:blob:', (i) => `cache:blob:${hex(i)}`],
  ['prefix session-', (i) => `session-${hex(i)}`],
  ['prefix build_log_', (i) => `build_log_${1_000 + i}`],
  ['prefix blob', (i) => `blob${1_000 + i}`],
  ['prefix blob', (i) => `blob${letters(i)}`],
  ['rest ', hex],
])('groups keys without slashes as "%s"', (expected, name) => {
  expect(named(HEARTBEATS, writes(150, 48 * KIB, name))).toEqual([expected]);
});

it('lists a limited number of targets, whose rates add up to the total', () => {
  const tally = tallyOf(writes(120, KIB, (i) => `/${letters(i % 12)}/${i}`));
  const targets = tally.targets(1);
  expect(targets.map(({ kind }) => kind).sort()).toEqual([...Array(5).fill('prefix'), 'rest']);
  expect(targets.reduce((sum, one) => sum + one.bytesPerSecond, 0)).toBe(tally.bytes);
});

it('names nothing without writes', () => {
  expect(named()).toEqual([]);
});
