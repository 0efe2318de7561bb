// @module-tag integration
import { describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { bytes, Machine, text } from '../apply/testing/machine.ts';
import { MemoryStore } from '../apply/testing/memory-store.ts';
import { historyKey } from '../storage/schema/history.ts';
import {
  isDelete,
  revisionMain,
  revisionSub,
  revisionUserKey,
  versionOf,
} from '../storage/schema/revisions.ts';
import { searchVersions, versionAt } from './versions.ts';

const KEYS = ['a', 'a\0', 'b', 'c', 'd'];
const EVERYTHING = { key: Buffer.alloc(0), end: Buffer.of(0) };

/** The key-value map at each revision. */
type Past = Map<string, string>[];

/** Changes a few keys hundreds of times, including deletions and some large values. */
function live(machine: Machine, seed: number, changes: number): Past {
  const random = seededRandom(seed);
  const past: Past = [new Map(), new Map()];
  let now = new Map<string, string>();
  for (let i = 0; i < changes; i++) {
    const key = KEYS[random.below(KEYS.length)] as string;
    now = new Map(now);
    if (random.below(40) === 0 && now.delete(key)) machine.delete(key);
    else {
      const value = random.below(50) === 0 ? `${i}`.repeat(2_000) : `${i}`;
      machine.put(key, value);
      now.set(key, value);
    }
    past.push(now);
  }
  return past;
}

/** Converts the rows to format 1, which kept values in `current` and every put in `history`. */
function asFormat1(store: MemoryStore): void {
  const events = [...store.range('revisions', {})];
  for (const { key: at, value: event } of events) {
    const key = revisionUserKey(event);
    const kind = event.subarray(0, 1);
    store.put('history', historyKey(key, revisionMain(at), revisionSub(at)), kind);
    if (!isDelete(event) && store.get('current', key) !== undefined) {
      store.put('current', key, versionOf(event));
    }
  }
  const applied = Buffer.from(store.get('meta', bytes('applied')) as Buffer);
  applied[0] = 1;
  store.put('meta', bytes('applied'), applied);
}

async function checkPast(machine: Machine, past: Past, from: number, step = 7): Promise<void> {
  const { store } = machine;
  for (let revision = from; revision < past.length; revision += step) {
    const wanted = past[revision] as Map<string, string>;
    const names = [...wanted.keys()].sort();
    const found = [...searchVersions(store, EVERYTHING, revision)].filter(
      (one) => one !== undefined,
    );
    expect(found.map(({ key }) => text(key))).toEqual(names);
    for (const key of KEYS) {
      const one = versionAt(store, bytes(key), revision);
      expect(one).toEqual(found.find((other) => text(other.key) === key));
      const read = machine.read(key, '', { revision });
      expect(read).toEqual(wanted.has(key) ? [`${key}=${wanted.get(key)}`] : []);
    }
    expect(machine.range('\0', '\0', { revision, countOnly: true }).count).toBe(names.length);
  }
}

describe('old versions of a key', () => {
  it.each([1, 2, 3])(
    'are found at every revision, before and after compactions (seed %d)',
    async (seed) => {
      const store = new MemoryStore();
      const machine = new Machine(store);
      const past = live(machine, seed, 700);
      await checkPast(machine, past, 1);
      for (const revision of [150, 151, 500, 701]) {
        machine.compact(revision);
        await checkPast(machine, past, revision);
        machine.compactAll(50);
        await checkPast(machine, past, revision);
      }
    },
  );

  it('are found in a format 1 state, also after new writes and a compaction', async () => {
    const store = new MemoryStore();
    const past = live(new Machine(store), 4, 300);
    asFormat1(store);
    const machine = new Machine(store);
    await checkPast(machine, past, 1);
    machine.put('a', 'new');
    machine.put('b', 'new');
    past.push(new Map(past.at(-1)).set('a', 'new'));
    past.push(new Map(past.at(-1)).set('b', 'new'));
    await checkPast(machine, past, 1);
    machine.compact(past.length - 2);
    machine.compactAll(50);
    await checkPast(machine, past, past.length - 2);
    expect([...store.keys('history', {})].length).toBeLessThan(KEYS.length);
  });

  it('are found with few reads, skipping large values', () => {
    const store = new MemoryStore();
    const machine = new Machine(store);
    for (let i = 0; i < 1_000; i++) machine.put('a', i % 10 === 0 ? 'x'.repeat(5_000) : `${i}`);
    let bytesRead = 0;
    let reads = 0;
    const counting = {
      get: (...args: Parameters<MemoryStore['get']>) => {
        const row = store.get(...args);
        reads++;
        bytesRead += row?.length ?? 0;
        return row;
      },
      range: store.range.bind(store),
    };
    expect(versionAt(counting, bytes('a'), 35)).toMatchObject({ main: 35 });
    expect(reads).toBeLessThan(70);
    expect(bytesRead).toBeLessThan(3 * 5_000);
  });
});
