import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { HistoryEvidence, RangeState, WatchEventView } from '#contract/watch/watch.ts';
import { valueHash } from '#remote/watch/watch-evidence.ts';
import type { Output } from '../output/output.ts';
import { PositionFile } from './watch-position.ts';

const bytes = (text: string) => Buffer.from(text);
const version = (key: string, modRevision: number, value = 'v') => ({
  key: bytes(key),
  modRevision,
  valueHash: valueHash(bytes(value)),
});
const creation = (key: string, modRevision: number): WatchEventView => ({
  type: 'put',
  key: bytes(key),
  value: bytes('v'),
  prevValue: null,
  modRevision,
  createRevision: modRevision,
  version: 1,
  lease: null,
  receivedAtMs: 0,
});
const origin = (term: number, startedAtS = 100) => ({
  atS: startedAtS + 10,
  memberId: 'a',
  leaderId: 'a',
  term,
  startedAtS: { a: startedAtS },
});
const EMPTY: RangeState = { count: 0, newest: null, witness: null };
const SAME: RangeState = { count: 2, newest: version('/b', 3), witness: version('/b', 3) };

/** Saves a position that has seen /a at revision 2 and /b at 3, and no change up to 9. */
async function scene() {
  const dir = mkdtempSync(join(tmpdir(), 'raftdeck-position-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const file = join(dir, 'position');
  const messages: string[] = [];
  const output: Output = { out() {}, err: (text) => messages.push(text), write: async () => true };
  const resume = async (evidence: HistoryEvidence, key = '/') => {
    const position = await PositionFile.load({ resume: file }, { key: bytes(key) }, output);
    await position.open(1, 'c1', async () => evidence);
    return position;
  };
  const position = await resume({ state: EMPTY, origin: origin(3) });
  await position.passEvents([creation('/a', 2), creation('/b', 3)], false);
  await position.passQuiet(9);
  return { file, messages, output, position, resume };
}

it.each<[string, HistoryEvidence]>([
  ['a lower term', { state: SAME, origin: origin(2) }],
  ['a restarted leader in the same term', { state: SAME, origin: origin(3, 200) }],
  ['another number of keys', { state: { ...SAME, count: 3 }, origin: origin(4, 200) }],
  ['a change in the quiet period', { state: { ...SAME, newest: version('/a', 7) } }],
  ['another value', { state: { ...SAME, witness: version('/b', 3, 'other') } }],
  ['another revision', { state: { ...SAME, witness: version('/b', 2) } }],
  ['a missing key', { state: { ...SAME, witness: null } }],
])('rejects a history with %s, and keeps the file', async (_, evidence) => {
  const { file, resume } = await scene();
  const before = readFileSync(file, 'utf8');
  await expect(resume(evidence)).rejects.toThrow('restored or replaced');
  expect(readFileSync(file, 'utf8')).toBe(before);
});

it.each<[string, HistoryEvidence]>([
  ['a restart', { state: SAME, origin: origin(4, 200) }],
  ['a server without terms', { state: SAME }],
  ['a compaction by the same process', { state: null, origin: origin(3) }],
])('resumes silently after %s', async (_, evidence) => {
  const { resume, messages } = await scene();
  expect((await resume(evidence)).next).toBe(10);
  expect(messages).toEqual([]);
});

it('warns if a restart and a compaction leave nothing to compare', async () => {
  const { resume, messages } = await scene();
  await resume({ state: null, origin: origin(4, 200) });
  expect(messages.join()).toContain('cannot check');
});

it.each([
  ['resumes silently', 20, ''],
  ['fails', -5, 'restored or replaced'],
  ['warns', undefined, 'cannot check'],
])(
  '%s if unsorted keys have the same count, and the lead of the log goes from 20 to %s',
  async (_, lead, wanted) => {
    const { file, resume, messages } = await scene();
    const unsorted = (max?: number): HistoryEvidence => {
      const logLead = max === undefined ? undefined : { min: max, max, isCurrent: true };
      return { state: { count: 30, newest: null, witness: null, logLead } };
    };
    rmSync(file);
    await resume(unsorted(20));
    await resume(unsorted(lead)).catch((error: Error) => messages.push(error.message));
    expect(messages).toEqual(wanted ? [expect.stringContaining(wanted)] : []);
  },
);

it('does not compare the keys of another range', async () => {
  const { resume } = await scene();
  expect((await resume({ state: EMPTY }, '/other')).next).toBe(10);
});

it.each(['10\n', '10 c1\n'])('resumes from the old file %j, and adds evidence', async (text) => {
  const { file, resume } = await scene();
  writeFileSync(file, text);
  expect((await resume({ state: SAME })).next).toBe(10);
  expect(readFileSync(file, 'utf8').split('\n')[0]).toBe('10 c1');
  await expect(resume({ state: EMPTY })).rejects.toThrow('restored or replaced');
});

it('counts the events of a revision only once it is complete', async () => {
  const { position, resume } = await scene();
  await position.passEvents([creation('/c', 10), creation('/d', 11)], true);
  await position.passEvents([creation('/e', 11)], true);
  const at10 = { count: 3, newest: version('/c', 10), witness: version('/c', 10) };
  expect((await resume({ state: at10 })).next).toBe(11);
  await position.passEvents([creation('/f', 11)], false);
  const at11 = { count: 6, newest: version('/d', 11), witness: version('/f', 11) };
  expect((await resume({ state: at11 })).next).toBe(12);
});

it('does not record a position whose output cannot be synced', async () => {
  const { file, position, output } = await scene();
  output.flush = () => Promise.reject(new Error('the disk is full'));
  await expect(position.passEvents([creation('/c', 10)], false)).rejects.toThrow('full');
  expect(readFileSync(file, 'utf8')).toMatch(/^10 /);
});
