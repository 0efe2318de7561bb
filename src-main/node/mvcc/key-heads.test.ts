import { describe, expect, it } from 'vitest';
import type { VersionNumbers } from '../storage/schema/current.ts';
import { headName, KeyHeads } from './key-heads.ts';

const version = (modRevision: number): VersionNumbers => ({
  createRevision: 1,
  modRevision,
  sub: 0,
  version: modRevision,
  lease: 0n,
});

describe('key heads', () => {
  it('keep the latest version numbers of a key until it is deleted', () => {
    const heads = new KeyHeads();
    expect(heads.get('a')).toBeUndefined();
    heads.set('a', version(2));
    heads.set('a', version(3));
    expect(heads.get('a')?.modRevision).toBe(3);
    heads.delete('a');
    expect(heads.get('a')).toBeUndefined();
  });

  it('evict old keys above their capacity, and never return stale numbers', () => {
    const heads = new KeyHeads(4);
    for (const [i, name] of ['a', 'b', 'c', 'a', 'd', 'e', 'f'].entries()) {
      heads.set(name, version(i + 1));
      expect(heads.size).toBeLessThanOrEqual(4);
      expect(heads.get(name)?.modRevision).toBe(i + 1);
    }
    expect(heads.get('b')).toBeUndefined();
    heads.delete('e');
    expect(heads.get('e')).toBeUndefined();
    heads.clear();
    expect(heads.size).toBe(0);
  });

  it('give each short key a distinct name, and skip keys over 256 bytes', () => {
    const names = [[], [0], [255], [0, 255], [194, 128], [128]].map((bytes) =>
      headName(Buffer.from(bytes)),
    );
    expect(new Set(names).size).toBe(names.length);
    expect(headName(Buffer.alloc(257))).toBeUndefined();
    const heads = new KeyHeads();
    heads.set(undefined, version(1));
    expect(heads.size).toBe(0);
    expect(heads.get(undefined)).toBeUndefined();
  });
});
