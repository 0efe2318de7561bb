import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { checkSame, checkSnapshot, parseExport } from './checks.ts';

test('rejects an export that lacks a key or has a wrong value', () => {
  const found = parseExport('{"key":"a","value":"1"}\n');
  expect(() => checkSame(found, [['a', '1']])).not.toThrow();
  expect(() => checkSame(found, [['a', '2']])).toThrow('entry 1');
  expect(() => checkSame([], found)).toThrow('0 entries instead of 1');
});

test('rejects a truncated snapshot', () => {
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-checks-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = join(dir, 'snapshot.db');
  const pages = Buffer.alloc(4_096, 'p');
  const snapshot = Buffer.concat([pages, createHash('sha256').update(pages).digest()]);
  writeFileSync(file, snapshot);
  expect(() => checkSnapshot(file)).not.toThrow();
  writeFileSync(file, snapshot.subarray(0, -1));
  expect(() => checkSnapshot(file)).toThrow('incomplete');
});
