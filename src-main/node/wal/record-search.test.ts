// @module-tag integration
import { crc32 } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { encodeRecord } from './format.ts';
import { nextRecord, RangeCrc } from './record-search.ts';
import { run } from './testing/support.ts';

const record = (offset: number, last = 3) =>
  encodeRecord([{ entries: run(1, last, 1) }], 1, offset, Buffer.alloc(4096));

describe('RangeCrc', () => {
  it('matches zlib for random ranges and initial values', () => {
    const random = seededRandom(1);
    const bytes = Buffer.from(Array.from({ length: 20_000 }, () => random.below(256)));
    const sums = new RangeCrc(bytes);
    for (let i = 0; i < 2000; i++) {
      const start = random.below(bytes.length + 1);
      const end = start + random.below(bytes.length - start + 1);
      const previous = random.below(2 ** 32);
      const expected = crc32(bytes.subarray(start, end), previous);
      expect(sums.crc(start, end, previous)).toBe(expected);
    }
  });
});

describe('nextRecord', () => {
  it('finds an intact record only at its original offset and in its own segment', () => {
    const damaged = Buffer.alloc(64, 0xff);
    const content = Buffer.concat([damaged, Buffer.from(record(64))]);
    expect(nextRecord(content, 0, 1)).toBe(64);
    expect(nextRecord(content, 72, 1)).toBeUndefined();
    expect(nextRecord(content, 0, 2)).toBeUndefined();
    expect(nextRecord(Buffer.concat([content, Buffer.alloc(8)]), 0, 1)).toBe(64);
    expect(nextRecord(content.subarray(0, -8), 0, 1)).toBeUndefined();
    const moved = Buffer.concat([Buffer.alloc(8), content]);
    expect(nextRecord(moved, 0, 1)).toBeUndefined();
  });

  it('stays fast on data that consists entirely of record headers', () => {
    const bytes = 1024 * 1024;
    const content = Buffer.alloc(bytes);
    for (let at = 0; at + 16 <= bytes; at += 16) {
      content.write('RDRE', at, 'latin1');
      content.writeUInt32LE(bytes - at - 16, at + 4);
      content.writeUInt32LE(at, at + 12);
    }
    const before = process.cpuUsage();
    expect(nextRecord(content, 0, 1)).toBeUndefined();
    const { user, system } = process.cpuUsage(before);
    // Checking each offset separately would checksum 34 GB.
    expect((user + system) / 1e6).toBeLessThan(6);
  });
});
