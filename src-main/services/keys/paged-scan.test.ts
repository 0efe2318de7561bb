// @module-tag integration
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { type Clock, systemClock } from '#base/clock.ts';
import { type Random, seededRandom } from '#base/prng.ts';
import { KeyValue } from '#proto/etcd/kv.ts';
import {
  type RangeRequest,
  RangeRequest_SortTarget,
  type RangeResponse,
  ResponseHeader,
} from '#proto/etcd/rpc.ts';
import { inFull } from '#test/support/full.ts';
import { remoteError } from '../testing/remote-error.ts';
import { PAGE_BYTES, rowBytes } from './page-sizer.ts';
import { type RangeReader, type ScanOptions, type ScanPage, scanPages } from './paged-scan.ts';
import { NO_END } from './range-cursor.ts';

const MIB = 1024 * 1024;
const LARGE = 1_400_000;
/** All values are views of this buffer, so a store of any size takes no memory. */
const FILLER = Buffer.alloc(LARGE);
const REVISION = 7;

const bytesOf = (rows: readonly KeyValue[]) => rows.reduce((sum, row) => sum + rowBytes(row), 0);

function rowsOf(count: number, keyOf: (i: number) => string, sizeOf: (i: number) => number) {
  return Array.from({ length: count }, (_, i) => keyOf(i))
    .sort()
    .map((key, i): KeyValue => {
      const value = FILLER.subarray(0, sizeOf(i));
      return { ...KeyValue.create(), key: Buffer.from(key), value, lease: BigInt(i % 3) };
    });
}

const inFolders = (i: number) => `/registry/team-${i % 200}/widget-${i}`;

interface Behaviour {
  roundTripMs: number;
  canStream: boolean;
  bytesPerMs?: number;
  maxResponseBytes?: number;
  /** The stream fails instead of sending this part. */
  breaksAtPart?: number;
}

/** Serves ranges as etcd 3.7 does, and keeps the time that they would take. Requests that overlap share that time. */
class Server implements RangeReader {
  readonly roundTripMs: number;
  readonly clock: Clock = { ...systemClock, nowMs: () => this.#nowMs };
  revision = REVISION;
  compactedAt = 0;
  requests = 0;
  countedKeys = 0;
  /** Includes the responses that were too large to receive. */
  builtBytes = 0;
  largestResponseBytes = 0;
  openStreams = 0;
  readonly #rows: readonly KeyValue[];
  readonly #behaviour: Behaviour;
  #nowMs = 0;

  constructor(rows: readonly KeyValue[], behaviour: Behaviour) {
    this.#rows = rows;
    this.#behaviour = behaviour;
    this.roundTripMs = behaviour.roundTripMs;
  }

  get roundTrips(): number {
    return this.#nowMs / this.roundTripMs;
  }

  async range(request: Partial<RangeRequest>): Promise<RangeResponse> {
    await this.#roundTrip();
    const response = this.#respond(request);
    this.countedKeys += response.count;
    return response;
  }

  async *rangeStream(request: Partial<RangeRequest>): AsyncGenerator<RangeResponse, undefined> {
    await this.#roundTrip();
    if (!this.#behaviour.canStream) throw remoteError('Unsupported');
    this.openStreams += 1;
    try {
      let left = request.limit || Number.POSITIVE_INFINITY;
      for (let { key } = request, limit = 10, part = 0; ; part++) {
        if (part === this.#behaviour.breaksAtPart) throw remoteError('Unavailable');
        const response = this.#respond({
          ...request,
          key: key as Buffer,
          limit: Math.min(limit, left),
        });
        left -= response.kvs.length;
        yield response;
        if (!response.more || left === 0) return;
        key = Buffer.concat([response.kvs.at(-1)?.key as Buffer, NO_END]);
        const bytes = bytesOf(response.kvs);
        if (bytes < 0.75 * MIB) limit *= 2;
        else if (bytes > 3 * MIB) limit = Math.max(1, limit >> 1);
      }
    } finally {
      this.openStreams -= 1;
    }
  }

  async #roundTrip(): Promise<void> {
    this.requests += 1;
    const arrivalMs = this.#nowMs + this.roundTripMs;
    // Many ticks, so that whatever does not depend on the response starts before it.
    for (let tick = 0; tick < 30; tick++) await setImmediate();
    this.#nowMs = Math.max(this.#nowMs, arrivalMs);
  }

  #respond(request: Partial<RangeRequest>): RangeResponse {
    const { key = NO_END, rangeEnd = NO_END, limit, revision, keysOnly, sortTarget } = request;
    const { maxResponseBytes = 128 * MIB, bytesPerMs = Number.POSITIVE_INFINITY } = this.#behaviour;
    if (revision && revision < this.compactedAt) throw remoteError('Compacted');
    const from = this.#indexOf(key);
    const to = rangeEnd.equals(NO_END) ? this.#rows.length : this.#indexOf(rangeEnd);
    const kvs = this.#rows.slice(from, Math.min(to, from + (limit || to))).map((row) => ({
      ...row,
      modRevision: revision || this.revision,
      ...(keysOnly && { value: FILLER.subarray(0, 0) }),
      ...(keysOnly && sortTarget !== RangeRequest_SortTarget.VALUE && { lease: 0n }),
    }));
    const bytes = bytesOf(kvs);
    this.builtBytes += bytes;
    if (bytes > maxResponseBytes) throw remoteError('TooLarge');
    this.largestResponseBytes = Math.max(this.largestResponseBytes, bytes);
    this.#nowMs += bytes / bytesPerMs;
    const header = { ...ResponseHeader.create(), revision: this.revision };
    return { header, kvs, count: to - from, more: kvs.length < to - from };
  }

  #indexOf(key: Buffer): number {
    let [low, high] = [0, this.#rows.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (key.compare(this.#rows[middle]?.key as Buffer) > 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function scan(server: Server, options: Partial<ScanOptions> = {}) {
  const all = { prefix: new Uint8Array(), keysOnly: false, revision: 0, mayMix: false };
  return scanPages(server, { ...all, ...options }, new AbortController().signal);
}

async function pagesOf(pages: AsyncIterable<ScanPage>, afterPage = () => {}): Promise<ScanPage[]> {
  const all: ScanPage[] = [];
  for await (const page of pages) {
    all.push(page);
    afterPage();
  }
  return all;
}

function expectRows(pages: readonly ScanPage[], wanted: readonly KeyValue[]): void {
  const rows = pages.flatMap((page) => page.rows);
  expect(rows.length).toBe(wanted.length);
  expect(rows.findIndex(({ key }, i) => key !== wanted[i]?.key)).toBe(-1);
  expect(pages.findIndex(({ isLast }) => isLast)).toBe(pages.length - 1);
  const oversized = pages.filter((page) => page.rows.length > 1 && bytesOf(page.rows) > PAGE_BYTES);
  expect(oversized.length).toBe(0);
}

function randomRows(random: Random): KeyValue[] {
  const names = [inFolders, (i: number) => `/${'a'.repeat(i % 9)}${i}`, (i: number) => `/键/${i}`];
  const count = random.below([3, 100, 3_000][random.below(3)] as number);
  const largeFrom = random.below(2 * count);
  const sizeOf = (i: number) =>
    (i >= largeFrom && i < largeFrom + 40) || random.below(500) === 0 ? LARGE : random.below(300);
  return rowsOf(count, names[random.below(names.length)] as typeof inFolders, sizeOf);
}

it('yields every key once, in order and at one revision, for any data, link and broken stream', async () => {
  for (let seed = 1; seed <= 60; seed++) {
    const random = seededRandom(seed);
    const rows = randomRows(random);
    const server = new Server(rows, {
      roundTripMs: [1, 20, 300][random.below(3)] as number,
      canStream: random.below(3) > 0,
      maxResponseBytes: (2 + random.below(30)) * MIB,
      breaksAtPart: random.below(16),
    });
    const from = random.below(2) * random.below(rows.length);
    const to = from + 1 + random.below(2 * rows.length);
    const range = { prefix: rows[from]?.key ?? NO_END, rangeEnd: rows[to]?.key ?? NO_END };
    const options = { ...range, keysOnly: random.below(3) === 0, withLeases: true };
    const pages = await pagesOf(scan(server, options), () => server.revision++);
    const wanted = rows.slice(from, to);
    expectRows(pages, wanted);
    let read = 0;
    for (const { rows: some, remaining, revision } of pages) {
      expect([seed, remaining, revision]).toEqual([seed, wanted.length - read, REVISION]);
      const isIntact = ({ modRevision, lease }: KeyValue) =>
        modRevision === REVISION && lease === wanted[read++]?.lease;
      expect(some.every(isIntact), `seed ${seed}`).toBe(true);
    }
  }
});

describe('a scan of 60,000 keys at a round trip of 100 ms', () => {
  const rows = rowsOf(60_000, inFolders, () => 100);
  const distant = { roundTripMs: 100, canStream: true };

  it.each([
    ['values from a stream', true, {}, 2],
    ['names from a stream', true, { keysOnly: true }, 2],
    ['names with their leases', true, { keysOnly: true, withLeases: true }, 4],
    ['values without a stream', false, {}, 7],
    ['names without a stream', false, { keysOnly: true }, 4],
  ])('reads %s in few round trips', async (_, canStream, options, roundTrips) => {
    const server = new Server(rows, { ...distant, canStream });
    expectRows(await pagesOf(scan(server, options)), rows);
    expect(server.roundTrips).toBeLessThanOrEqual(roundTrips);
    expect(server.countedKeys).toBeLessThan(6 * rows.length);
  });

  it('keeps responses small on a thin link, and the counting in proportion', inFull, async () => {
    const large = rowsOf(60_000, inFolders, () => 2_000);
    const server = new Server(large, { ...distant, canStream: false, bytesPerMs: 2_500 });
    expectRows(await pagesOf(scan(server)), large);
    expect(server.largestResponseBytes).toBeLessThan(1.1 * MIB);
    // Counting the rest of the range for every request would visit each key 60 times.
    expect(server.countedKeys).toBeLessThan(20 * large.length);
  });

  it.each([true, false])('stops reading for a slow consumer (stream: %s)', async (canStream) => {
    const large = rowsOf(1_000, inFolders, () => LARGE);
    const server = new Server(large, { ...distant, canStream });
    const pages = scan(server);
    for (let page = 0; page < 3; page++) await pages.next();
    for (let tick = 0; tick < 200; tick++) await setImmediate();
    expect(server.builtBytes).toBeLessThan(40 * MIB);
    await pages.return(undefined);
    await expect.poll(() => server.openStreams).toBe(0);
  });

  it.each([true, false])(
    'gets past large values after tiny ones (stream: %s)',
    async (canStream) => {
      const skewed = rowsOf(30_300, inFolders, (i) => (i < 30_000 ? 1 : LARGE));
      const server = new Server(skewed, { ...distant, canStream });
      expectRows(await pagesOf(scan(server)), skewed);
      expect(server.builtBytes).toBeLessThan(3.5 * bytesOf(skewed));
      expect(server.requests).toBeLessThan(70);
    },
  );

  it('streams no value beyond its limit', async () => {
    const rows = rowsOf(3_100, inFolders, (i) => (i < 3_000 ? 1 : LARGE));
    const server = new Server(rows, { ...distant, canStream: true });
    const pages = await pagesOf(scan(server, { limit: 3_000 }));
    expect(pages.flatMap((page) => page.rows)).toHaveLength(3_000);
    expect(server.builtBytes).toBeLessThan(LARGE);
  });

  it('fails after a compaction, or continues at the current revision if it may', async () => {
    const compacting = (mayMix: boolean) => {
      const server = new Server(rows, distant);
      let pages = 0;
      const compact = () => {
        if (++pages === 4) server.compactedAt = ++server.revision;
      };
      return { server, pages: pagesOf(scan(server, { mayMix }), compact) };
    };
    await expect(compacting(false).pages).rejects.toMatchObject({ code: 'Compacted' });
    const { server, pages } = compacting(true);
    expectRows(await pages, rows);
    expect((await pages).at(-1)).toMatchObject({ isMixed: true, revision: REVISION + 1 });
    expect(server.roundTrips).toBeLessThanOrEqual(5);
  });
});
