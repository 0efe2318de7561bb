/** Converts the flags that `keys changes` and `keys revert` share to a query of the history. */
import { typedWords } from '#common/changes/typed-words.ts';
import type { HistoryFilter, RevisionSpan } from '#contract/history/history.ts';
import { failure } from '#remote/failure.ts';
import { UsageError } from '../../output/output.ts';
import type { Target } from '../../target/cluster.ts';
import { type EscapeOptions, parseArgument } from '../escaping.ts';
import { formatTime } from './lines.ts';

export interface FilterFlags extends EscapeOptions {
  deleted?: true;
  search?: string[];
  /** The length of the period in milliseconds. */
  since?: number;
  replay?: true;
  skipForbidden?: true;
}

export interface ChangeQuery {
  filter: HistoryFilter;
  words: string[];
  /** The revisions that the user has named, in any order. Null selects the entire history. */
  spans: readonly RevisionSpan[] | null;
  periodMs: number | undefined;
  /** Replays the history even if that is expensive. */
  replaysAll: boolean;
  /** The entries name all keys of a transaction, as far as the pages can hold them. A search implies that. */
  namesAll?: boolean;
}

/** Throws UsageError. */
export function queryOf(
  prefix: string | undefined,
  spans: ChangeQuery['spans'],
  flags: FilterFlags,
): ChangeQuery {
  const words = flags.search?.flatMap(typedWords);
  if (words?.length === 0) throw new UsageError('--search is empty', 'check for an unset variable');
  return {
    filter: {
      prefix: new Uint8Array(parseArgument(prefix ?? '', flags)),
      isKey: false,
      onlyDeletions: flags.deleted === true,
      acceptsReadable: flags.skipForbidden === true,
    },
    words: (words ?? []).map((word) => new TextDecoder().decode(parseArgument(word, flags))),
    spans,
    periodMs: flags.since,
    replaysAll: flags.replay === true,
  };
}

export function searchOf({ words }: ChangeQuery): { words: string[]; decodesKeys: boolean } {
  return { words, decodesKeys: true };
}

export function hasNamedRange({ spans, periodMs }: ChangeQuery): boolean {
  return spans !== null || periodMs !== undefined;
}

/** The revisions between the two samples around the start of a period may be older than the period. */
export interface PeriodStart extends RevisionSpan {
  /** How long before the period the earlier sample was taken. */
  earlyMs: number;
}

/** The period starts after the revision `after`. Throws if that is unknown, because a part would pass for the period. */
export async function findPeriodStart(
  { client, clusterId }: Target,
  periodMs: number,
): Promise<PeriodStart> {
  const startMs = Date.now() - periodMs;
  const timesMs = [startMs];
  const [start = null] = await client.call('history.revisions', { clusterId, timesMs });
  if (start !== null) {
    const samples = await client.call('storage.timeline', { clusterId });
    const before = samples.findLast(({ atMs }) => atMs <= startMs);
    const next = samples.find(({ atMs }) => atMs > startMs);
    const upTo = next?.revision ?? Number.POSITIVE_INFINITY;
    return { after: start, upTo, earlyMs: startMs - (before?.atMs ?? startMs) };
  }
  const later = { clusterId, acceptsLater: true };
  const [seen = null] = await client.call('history.revisions', { ...later, timesMs });
  const [seenAtMs = null] =
    seen === null ? [] : await client.call('history.times', { ...later, revisions: [seen] });
  const known = seenAtMs === null ? '' : `; at ${formatTime(seenAtMs)}, the revision was ${seen}`;
  throw failure(
    'FailedPrecondition',
    'the start of the period is unknown, because etcd records no times and Raftdeck was not following this cluster then',
    `omit --since, and select the changes by their revisions${known}`,
  );
}
