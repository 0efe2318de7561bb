/** `raftdeck keys history` and `restore`: what a key was, and the way back. */
import { equalBytes } from '../../../base/bytes.ts';
import { CodedError } from '../../../base/errors.ts';
import type { ContractErrorCode } from '../../../contract/errors.ts';
import { MAX_HISTORY_PAGE } from '../../../contract/keys/keys.ts';
import type { KeyDetail } from '../../../contract/keys/rows.ts';
import { asText } from '../../../services/keys/files/entry.ts';
import { EXIT_OK, type Output } from '../output.ts';
import { table } from '../table.ts';
import { type ClusterFlags, type Place, withCluster } from './cluster.ts';
import { jsonLine, noSuchKey, OLDER_MISSING } from './read.ts';
import { readWord, type Spelling, showWord } from './spelling.ts';

const DEFAULT_VERSIONS = 20;
const SHOWN_CHARS = 60;

export interface HistoryFlags extends ClusterFlags, Spelling {
  json?: true;
  limit?: number;
}

/** A version of a key, or its deletion. */
type Event = { revision: number; was: KeyDetail | null };

/** Newest first, deletions among them. */
export function keyHistory(word: string, flags: HistoryFlags, output: Output): Promise<number> {
  const key = readWord(word, flags);
  return withCluster(flags, output, async (place) => {
    const limit = flags.limit ?? DEFAULT_VERSIONS;
    const { events, isCompacted, isComplete } = await eventsOf(place, key, limit);
    if (events.length === 0) throw neverSeen(key, isComplete, flags);
    if (flags.json === true) output.out(events.map((event) => eventJson(key, event)).join(''));
    else output.out(table([['REVISION', 'LEASE', 'VALUE'], ...events.map(eventRow(flags))]));
    if (isCompacted) output.err('What came before is compacted.\n');
    else if (!isComplete && events.length < limit) output.err(OLDER_MISSING);
    return EXIT_OK;
  });
}

async function eventsOf(
  { client, clusterId }: Place,
  key: Uint8Array,
  limit: number,
): Promise<{ events: Event[]; isCompacted: boolean; isComplete: boolean }> {
  const deletions = await client.call('keys.deletions', { clusterId, key });
  const { revisions, compactedAt, isComplete } = deletions;
  const events: Event[] = [];
  let before: number | undefined;
  let isCompacted = false;
  while (events.length < limit && !isCompacted) {
    const most = Math.min(limit - events.length, MAX_HISTORY_PAGE);
    const from = before === undefined ? {} : { before };
    const page = await client.call('keys.history', { clusterId, key, limit: most, ...from });
    for (const { modRevision: revision } of page.versions) {
      events.push({ revision, was: await client.call('keys.get', { clusterId, key, revision }) });
    }
    isCompacted = page.end === 'compacted';
    before = page.next ?? undefined;
    if (before !== undefined) continue;
    // An earlier life ended with a deletion.
    const oldest = events.at(-1)?.revision ?? Number.POSITIVE_INFINITY;
    const deleted = revisions.find((revision) => revision < oldest);
    if (deleted === undefined || events.length >= limit) break;
    events.push({ revision: deleted, was: null });
    isCompacted = deleted <= compactedAt;
    before = deleted;
  }
  return { events, isCompacted, isComplete };
}

function neverSeen(key: Uint8Array, isComplete: boolean, flags: Spelling): Error {
  const error = noSuchKey([key], flags);
  if (isComplete) return error;
  const message = `${error.message}, and the search ended before it found a deletion`;
  const hint =
    'if it was deleted longer ago, name a revision at which it was there: raftdeck keys restore --rev';
  return new CodedError<ContractErrorCode>('NotFound', message, { hint });
}

function eventJson(key: Uint8Array, { revision, was }: Event): string {
  if (was === null) return jsonLine({ ...asText('key', key), deletedRevision: revision });
  const { value, lease, version } = was;
  const held = lease === null ? {} : { lease };
  const name = { ...asText('key', key), ...asText('value', value) };
  return jsonLine({ ...name, ...held, modRevision: revision, version });
}

function eventRow(flags: Spelling): (event: Event) => string[] {
  return ({ revision, was }) => {
    if (was === null) return [String(revision), '', '(deleted)'];
    const text = showWord(was.value, flags);
    const value = text.length > SHOWN_CHARS ? `${text.slice(0, SHOWN_CHARS)}…` : text;
    return [String(revision), was.lease ?? '-', value];
  };
}

export interface RestoreFlags extends ClusterFlags, Spelling {
  json?: true;
  dryRun?: true;
  rev?: number;
}

/** A key as it was at a revision; without one, what it held before it was deleted. */
export function restoreKey(word: string, flags: RestoreFlags, output: Output): Promise<number> {
  const key = readWord(word, flags);
  return withCluster(flags, output, async (place) => {
    const { client, clusterId } = place;
    const now = await client.call('keys.get', { clusterId, key });
    const rev = flags.rev ?? (await revisionBeforeDeletion(place, key, now, flags));
    const was = await client.call('keys.get', { clusterId, key, revision: rev });
    if (was === null) throw noSuchKey([key], { ...flags, rev });
    const isSame = now !== null && equalBytes(now.value, was.value);
    const found =
      now === null
        ? { expectModRevision: 0 }
        : { expectModRevision: now.modRevision, expectValue: now.value };
    const revision =
      isSame || flags.dryRun === true
        ? null
        : (await client.call('keys.put', { clusterId, key, value: was.value, ...found })).revision;
    const name = showWord(key, flags);
    const done = isSame
      ? `${name} has the value of revision ${rev} already`
      : `${name} ${revision === null ? 'would be' : 'is'} as it was at revision ${rev}`;
    const result = { ...asText('key', key), from: rev, revision };
    output.out(flags.json === true ? jsonLine(result) : `${done}\n`);
    return EXIT_OK;
  });
}

async function revisionBeforeDeletion(
  { client, clusterId }: Place,
  key: Uint8Array,
  now: KeyDetail | null,
  flags: Spelling,
): Promise<number> {
  if (now !== null) {
    const message = `${showWord(key, flags)} is there, as of revision ${now.modRevision}`;
    const hint = 'raftdeck keys history shows what it was; name one of these with --rev';
    throw new CodedError<ContractErrorCode>('AlreadyExists', message, { hint });
  }
  const { revisions, isComplete } = await client.call('keys.deletions', { clusterId, key });
  if (revisions[0] === undefined) throw neverSeen(key, isComplete, flags);
  return revisions[0] - 1;
}
