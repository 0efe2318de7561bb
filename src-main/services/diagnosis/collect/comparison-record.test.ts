import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { removeDir, tempDir } from '#test/support/tools.ts';
import type { Comparison, MemberSnapshot } from '../rules/observations.ts';
import { ComparisonRecord } from './comparison-record.ts';

const MEMBERS = ['a', 'b', 'c'].map((id) => ({ id }) as MemberSnapshot);
const DIFFERENT: Comparison = {
  unixMs: 1,
  clusterId: 'cafe',
  method: 'hashes',
  isEqual: false,
  revision: 9,
  memberIds: ['a', 'b', 'c'],
  minorityIds: ['c'],
};
const equal = (...memberIds: string[]) => ({
  ...DIFFERENT,
  isEqual: true,
  memberIds,
  minorityIds: [],
});

let dir: string;
let file: string;

beforeEach(async () => {
  dir = tempDir();
  file = join(dir, 'operations', 'divergence.json');
  await new ComparisonRecord(file).record(DIFFERENT, MEMBERS);
});

afterEach(() => removeDir(dir));

it('keeps a difference for the next process, but not for another cluster', () => {
  expect(new ComparisonRecord(file).of('cafe')).toMatchObject(DIFFERENT);
  expect(new ComparisonRecord(file).of('beef')).toBeNull();
});

it('clears a difference only with a comparison that includes the suspected member', async () => {
  const record = new ComparisonRecord(file);
  await record.record(equal('a', 'b'), MEMBERS);
  expect(record.of('cafe')?.isEqual).toBe(false);
  await record.record(equal('a', 'c'), MEMBERS);
  expect(record.of('cafe')?.isEqual).toBe(true);
  expect(existsSync(file)).toBe(false);
});

it('treats a damaged file as no comparison', () => {
  writeFileSync(file, '{"isEqual":true');
  expect(new ComparisonRecord(file).of('cafe')).toBeNull();
});
