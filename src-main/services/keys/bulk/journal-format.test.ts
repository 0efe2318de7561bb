// @module-tag integration
/** Holds the journal to the records that released versions wrote. No expectation in this file may change. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RecordFile } from '../../shared/record-file.ts';
import { encodeRecord, HEADER_BYTES } from '../../shared/record-format.ts';
import { newFolder } from '../../testing/bulk.ts';
import type { Attempt, RunProgress } from './bulk-progress.ts';
import {
  fromStoredEntry,
  fromStoredHeader,
  type JournalEntry,
  type StoredEntry,
  toStoredEntry,
  toStoredHeader,
} from './journal-format.ts';
import type { Work } from './operation-header.ts';

const RELEASES = join(import.meta.dirname, '../../../../test/releases');
const [a, b] = [Buffer.from('a'), Buffer.from('b')];
const hexOf = (record: unknown): string => encodeRecord(record).toString('hex', HEADER_BYTES);

const CONFLICT = { key: b, why: 'changed', expectModRevision: 3, modRevision: 4 } as const;
const ATTEMPT: Attempt = {
  steps: [
    {
      changes: [
        { key: a, expectModRevision: 0, put: { value: b, lease: 7n }, old: null },
        { key: b, expectModRevision: 5, put: 'stays', old: { value: null, lease: null } },
      ],
      cursor: a,
      unread: 6,
    },
  ],
  skipped: { keys: [CONFLICT], size: 1 },
  position: { cursor: { entry: 1, step: 2 }, unread: 6, total: 8 },
};
const PROGRESS: RunProgress = {
  cursor: 1,
  processed: 2,
  unread: 3,
  total: 4,
  error: 'e',
  changed: 5,
  conflicts: 6,
  conflictSample: [CONFLICT],
  transactions: 7,
  revision: 8,
  ended: 'failed',
  uncertain: 9,
  leaseEnded: 10,
};

describe('the stored journal', () => {
  it.each<[JournalEntry, string]>([
    [
      { kind: 'attempt', attempt: ATTEMPT },
      '82a46b696e64a57472696564a7617474656d707483a573746570739183a76368616e6765739284a36b6579c4' +
        '0161b16578706563744d6f645265766973696f6e00a370757482a576616c7565c40162a56c65617365cf0000' +
        '000000000007a36f6c64c084a36b6579c40162b16578706563744d6f645265766973696f6e05a3707574a573' +
        '74617973a36f6c6482a576616c7565c0a56c65617365c0a26174c40161a6626568696e6406a46c65667482a4' +
        '6b6579739184a36b6579c40162a3776879a76368616e676564b16578706563744d6f645265766973696f6e03' +
        'ab6d6f645265766973696f6e04a473697a6501a5726561636883a2617482a5656e74727901a47374657002a6' +
        '626568696e6406a5746f74616c08',
    ],
    [
      { kind: 'outcome', revision: 8, skipped: [CONFLICT], progress: PROGRESS },
      '84a46b696e64a8616e737765726564a87265766973696f6e08a46c6566749184a36b6579c40162a3776879a7' +
        '6368616e676564b16578706563744d6f645265766973696f6e03ab6d6f645265766973696f6e04a36e6f778d' +
        'a2617401a670617373656402a6626568696e6403a5746f74616c04a56572726f72a165a76368616e67656405' +
        'a9636f6e666c6963747306ae636f6e666c69637453616d706c659184a36b6579c40162a3776879a76368616e' +
        '676564b16578706563744d6f645265766973696f6e03ab6d6f645265766973696f6e04ac7472616e73616374' +
        '696f6e7307a87265766973696f6e08a5656e646564a66661696c6564a9756e6365727461696e09aa6c656173' +
        '65456e6465640a',
    ],
    [
      { kind: 'stop', progress: PROGRESS },
      '82a46b696e64a67374616e6473a36e6f778da2617401a670617373656402a6626568696e6403a5746f74616c' +
        '04a56572726f72a165a76368616e67656405a9636f6e666c6963747306ae636f6e666c69637453616d706c65' +
        '9184a36b6579c40162a3776879a76368616e676564b16578706563744d6f645265766973696f6e03ab6d6f64' +
        '5265766973696f6e04ac7472616e73616374696f6e7307a87265766973696f6e08a5656e646564a66661696c' +
        '6564a9756e6365727461696e09aa6c65617365456e6465640a',
    ],
  ])('has the released bytes for entry %#', (entry, hex) => {
    expect(hexOf(toStoredEntry(entry))).toBe(hex);
    expect(fromStoredEntry(toStoredEntry(entry))).toEqual(entry);
  });

  const range = { prefix: a, rangeEnd: b };
  const renaming = { from: a, to: b, replace: true };
  const edit = { verb: 'save', bytes: 2, isReverted: true, keys: [{ key: a }] };
  const bulk = (scope: object, action: object) => ({ kind: 'bulk', scope, action, revision: 2 });
  const source = { name: 'n', prefix: b, revision: 3 };
  const file = { format: 'jsonl', count: 1, isNew: a };
  const choice = { overwrite: true, keepsLeases: false, except: [b], revision: 2, fileName: 'f' };

  // These are plain objects instead of typed values, so that no renaming tool changes them.
  it.each<object>([
    bulk({ kind: 'keys', keys: [a] }, { kind: 'delete' }),
    bulk({ kind: 'prefix', ...range }, { kind: 'move', ...renaming }),
    bulk({ kind: 'several', ranges: [range], keys: [b] }, { kind: 'lease', lease: '7' }),
    bulk(
      { kind: 'prefix', prefix: a },
      { kind: 'copy', ...renaming, skipLeased: true, keepsLeases: true },
    ),
    { kind: 'edit', revision: 2, edit },
    { kind: 'apply', count: 1, prefix: a, revision: 2, source, reverts: 4 },
    { kind: 'import', ...file, ...choice },
    { kind: 'import', ...file, ...choice, includesLeased: true, liveLeases: [7n] },
    { kind: 'import', ...file, ...choice, deletion: { prefix: a, isAll: true, except: [b] } },
    { kind: 'undo', of: 'b1', writesPerKey: 2, edit, isOfRevert: true },
  ])('keeps every field of header %#', (work) => {
    const stored = { kind: 'begun', version: 1, startedAtMs: 1, etcdId: 2n, place: a, work };
    expect(hexOf(toStoredHeader(fromStoredHeader(stored as StoredEntry)))).toBe(hexOf(stored));
  });

  it('does not store a field that exists only in memory', () => {
    const work = { kind: 'undo', of: 'b1', writesPerKey: 1, added: true } as Work;
    const header = { startedAtMs: 1, etcdId: 2n, firstKey: a, work };
    expect(encodeRecord(toStoredHeader(header)).includes('added')).toBe(false);
  });

  it.each(['2', '3', '4', '5', '6'])('loses nothing that release %s wrote', async (release) => {
    const home = newFolder();
    execFileSync('tar', ['-xzf', join(RELEASES, release, 'data.tar.gz'), '-C', home]);
    const names = readdirSync(home, { recursive: true, encoding: 'utf8' });
    const journals = names.filter((name) => name.endsWith('.journal'));
    expect(journals.length).toBeGreaterThanOrEqual(6);
    for (const name of journals) {
      const records = await RecordFile.open<StoredEntry>(join(home, name));
      const read = (_: unknown, index: number) => records.at(index);
      const all = await Promise.all(Array.from({ length: records.length }, read));
      await records.close();
      const [header = null, ...entries] = all;
      expect(toStoredHeader(fromStoredHeader(header))).toEqual(header);
      for (const stored of entries) {
        const entry = fromStoredEntry(stored);
        if (entry.kind === 'pendingMarker')
          expect(stored).toEqual({ kind: 'stands', now: 'pending' });
        else expect(toStoredEntry(entry)).toEqual(stored);
      }
    }
  });
});
