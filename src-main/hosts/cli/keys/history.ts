/** Implements `raftdeck keys history` and `restore`. */

import { equalBytes } from '#base/bytes.ts';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { readDeletedLeases, toLeaseFields } from '#common/leases/deleted-leases.ts';
import { writtenLease } from '#common/leases/written-lease.ts';
import { decide } from '#common/plans/verdict.ts';
import { wholeCharacters } from '#common/values/preview.ts';
import type { CallOutput } from '#contract/calls.ts';
import { MAX_HISTORY_PAGE } from '#contract/keys/keys.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import type { DeletedKeyLease } from '#contract/leases/ended.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import { failure } from '#remote/failure.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { decodedEntry } from '#services/keys/files/write-decoded.ts';
import { showValue } from '../output/escaped-output.ts';
import { EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { table } from '../output/table.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { noticesOf, type PlanFlags, rulesOf } from './bulk/plan-report.ts';
import type { DecodeFlags } from './decode-options.ts';
import { lookUpLeases } from './deleted-leases.ts';
import { type EscapeOptions, formatBytes, parseArgument } from './escaping.ts';
import { warnIfExpensive } from './expensive-replay.ts';
import { OLDER_MISSING } from './list-deleted.ts';
import { noSuchKey } from './read.ts';

const DEFAULT_VERSIONS = 20;
const SHOWN_BYTES = 60;

export interface HistoryFlags extends ClusterFlags, EscapeOptions, DecodeFlags {
  json?: true;
  limit?: number;
}

type Deletions = CallOutput<'keys.deletions'>;

/** A version of a key, or its deletion. */
type Event = { revision: number; was: KeyDetail | null; lease?: DeletedKeyLease | null };

/** Prints the versions and deletions of a key, newest first. */
export function keyHistory(word: string, flags: HistoryFlags, output: Output): Promise<number> {
  const key = parseArgument(word, flags);
  return withCluster(flags, output, async (target) => {
    const limit = flags.limit ?? DEFAULT_VERSIONS;
    const { events, isCompacted, isComplete } = await eventsOf(target, key, limit, output);
    if (events.length === 0) throw neverSeen(key, isComplete, flags);
    if (flags.decode !== undefined) await printDecoded(target, key, events, flags, output);
    else if (flags.json === true) output.out(events.map((event) => eventJson(key, event)).join(''));
    else output.out(table([['REVISION', 'LEASE', 'VALUE'], ...events.map(eventRow(flags))]));
    if (isCompacted) output.err('Older versions have been compacted.\n');
    else if (!isComplete && events.length < limit) output.err(OLDER_MISSING);
    return EXIT_OK;
  });
}

/** Prints one YAML document for each version, or one JSON line. */
async function printDecoded(
  target: Target,
  key: Uint8Array,
  events: readonly Event[],
  flags: HistoryFlags,
  output: Output,
): Promise<void> {
  const { decodedJson, decoderFor, notesOf, withNewline } = await import('./decode.ts');
  const decode = await decoderFor(target, flags);
  const notes = new Set<string>();
  for (const event of events) {
    const { revision, was, lease } = event;
    const former = lease?.id ? `, had lease ${formatLeaseId(lease.id)}` : '';
    const [decoded = null] = was === null ? [] : await decode([was]);
    for (const note of notesOf([decoded]).split(/(?<=\n)/)) notes.add(note);
    let text: string;
    if (flags.json === true) text = eventJson(key, event, decoded && decodedJson(decoded));
    else if (flags.decode === 'json')
      text = was === null ? eventJson(key, event) : decodedEntry(was, decoded, 'json');
    else if (was === null) text = `--- # revision ${revision}: deleted${former}\n`;
    else if (decoded?.text === null) text = `--- # revision ${revision}: cannot be decoded\n`;
    else text = `--- # revision ${revision}\n${withNewline(decoded?.text ?? showValue(was.value))}`;
    if (!(await output.write(text))) break;
  }
  output.err([...notes].join(''));
}

async function eventsOf(
  target: Target,
  key: Uint8Array,
  limit: number,
  output: Output,
): Promise<{ events: Event[]; isCompacted: boolean; isComplete: boolean }> {
  const { client, clusterId } = target;
  let deletions: Deletions | undefined;
  const events: Event[] = [];
  let before: number | undefined;
  let isCompacted = false;
  while (events.length < limit && !isCompacted) {
    const most = Math.min(limit - events.length, MAX_HISTORY_PAGE);
    const from = before === undefined ? {} : { before };
    const page = await client.call('keys.history', { clusterId, key, limit: most, ...from });
    for (const { modRevision: revision } of page.versions) {
      const version = { clusterId, key, revision, mayBeCompacted: true };
      events.push({ revision, was: await client.call('keys.get', version) });
    }
    isCompacted = page.end === 'compacted';
    before = page.next ?? undefined;
    if (before !== undefined || isCompacted || events.length >= limit) continue;
    // The key may have existed before, until a deletion. Only this search makes etcd replay its history.
    deletions ??= await findDeletions(target, key, output);
    const { revisions, compactedAt } = deletions;
    const oldest = events.at(-1)?.revision ?? Number.POSITIVE_INFINITY;
    const deleted = revisions.find((revision) => revision < oldest);
    if (deleted === undefined) break;
    const [lease = null] = await readDeletedLeases(
      [{ key, revision: deleted }],
      lookUpLeases(target),
    );
    events.push({ revision: deleted, was: null, lease });
    isCompacted = deleted <= compactedAt;
    before = deleted;
  }
  return { events, isCompacted, isComplete: deletions?.isComplete ?? true };
}

function findDeletions(
  { client, clusterId }: Target,
  key: Uint8Array,
  output: Output,
): Promise<Deletions> {
  return warnIfExpensive(output, (ifExpensive) =>
    client.call('keys.deletions', { clusterId, key, ifExpensive }),
  );
}

function neverSeen(key: Uint8Array, isComplete: boolean, flags: EscapeOptions): Error {
  const error = noSuchKey([key], flags);
  if (isComplete) return error;
  const message = `${error.message}, and the search reached its limit before it found a deletion`;
  const hint =
    'if it was deleted earlier, give a revision at which it existed: raftdeck keys restore --rev';
  return failure('NotFound', message, hint);
}

function eventJson(
  key: Uint8Array,
  { revision, was, lease: former }: Event,
  decoded: object | null = null,
): string {
  if (was === null)
    return jsonLine({ ...asText('key', key), deletedRevision: revision, ...toLeaseFields(former) });
  const { value, lease, version } = was;
  const held = lease === null ? {} : { lease };
  const name = { ...asText('key', key), ...(decoded ?? asText('value', value)) };
  return jsonLine({ ...name, ...held, modRevision: revision, version });
}

function eventRow(flags: EscapeOptions): (event: Event) => string[] {
  return ({ revision, was, lease }) => {
    if (was === null)
      return [String(revision), lease?.id ? formatLeaseId(lease.id) : '', '(deleted)'];
    // Truncating the bytes, not the text, keeps every escape intact.
    const start = formatBytes(wholeCharacters(was.value, SHOWN_BYTES), flags);
    const value = was.value.length > SHOWN_BYTES ? `${start}…` : start;
    return [String(revision), was.lease === null ? '-' : formatLeaseId(was.lease), value];
  };
}

export interface RestoreFlags extends ClusterFlags, PlanFlags {
  rev?: number;
}

/** Restores the value that a key had at a revision, by default the one before its deletion. */
export function restoreKey(word: string, flags: RestoreFlags, output: Output): Promise<number> {
  const key = parseArgument(word, flags);
  return withCluster(flags, output, async (target) => {
    const { client, clusterId } = target;
    const now = await client.call('keys.get', { clusterId, key });
    const rev = flags.rev ?? (await revisionBeforeDeletion(target, key, now, flags, output));
    const version = { clusterId, key, revision: rev, mayBeCompacted: true };
    const was = await client.call('keys.get', version);
    if (was === null) throw noSuchKey([key], { ...flags, rev });
    const isSame = now !== null && equalBytes(now.value, was.value);
    const isLive =
      was.lease !== null &&
      (await client.call('leases.ttl', { clusterId, id: was.lease, toAttach: true })) !== null;
    const { lease, needsConsent } = writtenLease({
      hadLease: was.lease !== null,
      liveLease: isLive ? was.lease : null,
      formerLease: was.lease,
      currentLease: now?.lease ?? null,
    });
    if (decide({ write: isSame ? null : 'add', needsConsent }, rulesOf(flags)) === 'leased') {
      const outcome =
        lease === null ? 'the key will never expire' : 'the key keeps its current lease';
      throw failure(
        'FailedPrecondition',
        `${formatBytes(key, flags)} cannot get back the lease that it had at revision ${rev}, so it was not restored`,
        `add --include-leased to restore it anyway; ${outcome}`,
      );
    }
    const mark = isSame ? null : deletionMarkOf(was.value);
    const marks = { terminating: +(mark === 'marked'), maybeTerminating: +(mark === 'unknown') };
    output.err(noticesOf('import', { ...NO_COUNTS, ...marks }));
    const found =
      now === null
        ? { expectModRevision: 0 }
        : { expectModRevision: now.modRevision, expectValue: now.value };
    const revision =
      isSame || flags.dryRun === true
        ? null
        : (
            await client.call('keys.put', {
              clusterId,
              key,
              value: was.value,
              lease: lease === now?.lease ? undefined : lease,
              ...found,
            })
          ).revision;
    const name = formatBytes(key, flags);
    const done = isSame
      ? `${name} already has the value of revision ${rev}`
      : `${name} ${revision === null ? 'would be' : 'was'} restored to revision ${rev}`;
    const dropped = needsConsent && !isSame && lease === null ? { leaseDropped: true } : {};
    const result = { ...asText('key', key), from: rev, revision, ...dropped };
    output.out(flags.json === true ? jsonLine(result) : `${done}\n`);
    return EXIT_OK;
  });
}

async function revisionBeforeDeletion(
  target: Target,
  key: Uint8Array,
  now: KeyDetail | null,
  flags: EscapeOptions,
  output: Output,
): Promise<number> {
  if (now !== null) {
    const message = `${formatBytes(key, flags)} exists, last modified at revision ${now.modRevision}`;
    const hint = 'choose a revision from raftdeck keys history, and pass it in --rev';
    throw failure('AlreadyExists', message, hint);
  }
  const { client, clusterId } = target;
  // Only the last deletion counts, and a recent one is cheap to find.
  const recent = await client.call('keys.deletions', { clusterId, key, mayShorten: true });
  const isSettled = recent.revisions.length > 0 || recent.isComplete;
  const { revisions, isComplete } = isSettled ? recent : await findDeletions(target, key, output);
  if (revisions[0] === undefined) throw neverSeen(key, isComplete, flags);
  return revisions[0] - 1;
}
