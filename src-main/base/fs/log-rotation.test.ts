import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { captureWarnings } from '../testing/undeletable.ts';
import { rotateIfLarger, rotateLog } from './log-rotation.ts';

it.each([
  ['drops the oldest copy', { x: 'c', 'x.1': 'b', 'x.2': 'a' }, { 'x.1': 'c', 'x.2': 'b' }],
  ['completes an interrupted rotation', { x: 'c', 'x.2': 'b' }, { 'x.1': 'c', 'x.2': 'b' }],
  ['does nothing without a current file', { 'x.1': 'b' }, { 'x.1': 'b' }],
])('log rotation %s', (_, before, after) => {
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-rotate-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [name, text] of Object.entries(before)) writeFileSync(join(dir, name), text);
  rotateLog(join(dir, 'x'), 2);
  const files = readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), 'utf8')]);
  expect(Object.fromEntries(files)).toEqual(after);
});

it('keeps an oversized log until it can be rotated', async () => {
  const warnings = captureWarnings();
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-rotate-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [file, copy] = [join(dir, 'x'), join(dir, 'x.1')];
  writeFileSync(file, 'lines');
  mkdirSync(copy);
  await rotateIfLarger(file, 1, 2);
  expect(warnings()).toContain(file);
  rmSync(copy, { recursive: true });
  await rotateIfLarger(file, 1, 2);
  expect(readFileSync(copy, 'utf8')).toBe('lines');
});
