// @module-tag integration
/** The rules on written WALs. test/incidents/folders compares them with real etcd. */
import { expect, test } from 'vitest';
import { seededRandom } from '#base/prng.ts';
import { type CheckedDatabase, fingerprintPut } from '#base/snapshot-reports.ts';
import type { MemberDir } from './member-dir.ts';
import { findCause, memberDirsJson } from './member-dir-report.ts';
import type { Contents } from './member-dir-start.ts';
import { type Assessment, assessMember } from './member-dir-survivor.ts';
import { RECORD, Wal } from './member-dir-wal.ts';
import { encodeFields, WalWriter } from './testing/wal-files.ts';

const LAST = 40;
const SNAPSHOT = { index: 20, term: 2, voters: ['1', '2', '3'], learners: [] };
const VALUE = Buffer.alloc(600, 'v');

interface Options {
  version?: string;
  applied?: number;
  commit?: number;
  /** The type of a change of member 1, in the last entry. */
  change?: number;
  edit?: (files: [string, Buffer][]) => unknown;
  contents?: Partial<Contents>;
}

const keyAt = (index: number) => Buffer.from(`/key/${index}`);

/** Writes the WAL of member 1: three entries that add the members, and then puts, with a second segment from entry 15. */
function writeWal({ commit = LAST, change }: Options): [string, Buffer][] {
  const writer = new WalWriter();
  writer.append(RECORD.metadata, encodeFields({ 1: 1, 2: 9 }));
  writer.append(RECORD.snapshot, encodeFields({ 1: 0, 2: 0 }));
  for (let index = 1; index <= LAST; index++) {
    if (index === 15) writer.cut(index);
    const put = encodeFields({ 4: encodeFields({ 1: keyAt(index), 2: VALUE }) });
    let entry = { 1: 0, 4: put };
    if (index <= 3) entry = { 1: 1, 4: encodeFields({ 2: 0, 3: index }) };
    if (index === LAST && change) entry = { 1: 1, 4: encodeFields({ 2: change, 3: 1 }) };
    writer.append(RECORD.entry, encodeFields({ ...entry, 2: 2, 3: index }));
    writer.append(RECORD.state, encodeFields({ 1: 2, 3: Math.min(index, commit) }));
    if (index !== SNAPSHOT.index) continue;
    const members = encodeFields({ 1: Buffer.of(1, 2, 3) });
    writer.append(RECORD.snapshot, encodeFields({ 1: index, 2: 2, 3: members }));
  }
  return writer.files;
}

function databaseAt(appliedIndex: number, etcdVersion = '3.7'): CheckedDatabase {
  const keys = Math.min(appliedIndex, LAST - 1) - 3;
  return {
    snapshot: {
      revision: keys + 1,
      keys,
      permanentKeys: keys,
      etcdVersion,
      members: [],
      alarms: [],
      likelyClusterId: '1',
    },
    appliedIndex,
    memberNames: { 1: 'a', 2: 'b', 3: 'c' },
    learnerIds: [],
    lacksRevisions: false,
    fingerprints: Array.from({ length: keys }, (_, i) =>
      fingerprintPut(keyAt(keys + 3 - i), VALUE),
    ),
  };
}

function assess(options: Options): Assessment {
  const files = writeWal(options);
  options.edit?.(files);
  const wal = new Wal();
  for (const [name, bytes] of files) wal.add(name, bytes);
  const database = databaseAt(options.applied ?? 25, options.version);
  const snapshots = { snapFiles: [SNAPSHOT], receivedDatabases: new Map() };
  return assessMember({ wal, database, ...snapshots, ...options.contents });
}

const editSegment = (index: number, edit: (bytes: Buffer) => Buffer): Options => ({
  edit: (files) => {
    const file = files[index] as [string, Buffer];
    file[1] = edit(file[1]);
  },
});
const changeValue = (bytes: Buffer) =>
  bytes.fill('w', bytes.indexOf(VALUE), bytes.indexOf(VALUE) + 1);
const withDatabase = (parts: Partial<CheckedDatabase>): Options => ({
  contents: { database: { ...databaseAt(25), ...parts } },
});
const received = { receivedDatabases: new Map([[20, databaseAt(20)]]) };
const altered = withDatabase({ fingerprints: databaseAt(25).fingerprints.with(3, 0) });
const purged: Options = { edit: (files) => files.shift() };

test.each<[string, Options, string]>([
  ['nothing unusual', {}, 'yes yes'],
  ['a purged segment', purged, 'yes yes'],
  ['a torn last record', editSegment(1, (bytes) => bytes.subarray(0, -100)), 'yes yes'],
  ['a torn earlier segment', editSegment(0, (bytes) => bytes.subarray(0, -100)), 'no no'],
  ['a wrong CRC before the snapshot', editSegment(0, changeValue), 'no no'],
  ['a hole in the WAL', editSegment(1, (bytes) => bytes.fill(0, 12_288, 12_800)), 'yes unknown'],
  ['a database older than the snapshot', { applied: 10 }, 'no no'],
  ['an old database and a .snap.db', { applied: 10, contents: received }, 'yes yes'],
  ['only a .snap.db', { contents: { ...received, database: 'missing' } }, 'no no'],
  ['no .snap file on 3.7', { ...purged, contents: { snapFiles: [] } }, 'yes yes'],
  ['no .snap file on 3.6', { ...purged, version: '3.6', contents: { snapFiles: [] } }, 'no no'],
  ['no version', { contents: { snapFiles: [], database: 'missing' } }, 'unknown unknown'],
  ['a later version', { version: '3.8' }, 'unknown unknown'],
  ['a database ahead of the WAL', { applied: 60 }, 'unknown no'],
  ['a lagging commit index on 3.7', { commit: 25, applied: 39 }, 'yes yes'],
  ['a lagging commit index on 3.5', { commit: 38, applied: 39, version: '3.5' }, 'yes unknown'],
  ['a lagging commit index on 3.4', { commit: 25, applied: 39, version: '3.4' }, 'yes no'],
  ['a foreign database', withDatabase({ memberNames: { 7: 'x' } }), 'unknown no'],
  ['an altered value', altered, 'yes no'],
  ['an altered value and a purged segment', { ...altered, ...purged }, 'yes unknown'],
  ['a committed removal', { change: 1 }, 'no no'],
  ['an uncommitted removal', { change: 1, commit: 39 }, 'unknown unknown'],
  ['a learner', { change: 3 }, 'yes no'],
  ['no WAL', { contents: { wal: null } }, 'unknown unknown'],
])('answers for a folder with %s', (_, options, expected) => {
  const { canStart, safeSurvivor } = assess(options);
  expect(`${canStart} ${safeSurvivor}`).toBe(expected);
});

test('counts the keys that are older than the WAL as unchecked', () => {
  expect([{}, purged].map((options) => assess(options).log?.uncheckedKeys)).toEqual([0, 11]);
});

test('answers for any damage to the WAL without throwing', () => {
  const random = seededRandom(1);
  const scramble = (bytes: Buffer) => {
    bytes[random.below(200)] = random.below(256);
    return bytes.subarray(0, random.below(bytes.length));
  };
  for (let i = 0; i < 20; i++) expect(() => assess(editSegment(i % 2, scramble))).not.toThrow();
});

function examined(path: string, options: Options): MemberDir {
  const database = databaseAt(options.applied ?? 25);
  const identity = { memberId: '1', clusterId: '9' };
  const parts = { path, identity, database, isInUse: false, error: null };
  return { ...parts, state: 'intact', ...assess(options) };
}

test('ranks safe survivors by what a forced start keeps, not by what they have applied', () => {
  const dirs = [
    examined('applied', { applied: 30, commit: 30 }),
    examined('committed', { applied: 25, commit: 35 }),
    examined('learner', { applied: 39, change: 3 }),
  ];
  expect(memberDirsJson(dirs)).toMatchObject({
    bestSurvivors: ['committed'],
    mostApplied: ['applied'],
  });
  expect(dirs.map(findCause)).toEqual([null, null, null]);
  expect(findCause(examined('old', { applied: 10 }))?.id).toBe('database-missing');
});
