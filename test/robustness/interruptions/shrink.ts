/** Shortens a failing schedule, by running parts of it again. */
import { kindOf } from './faults.ts';
import type { Finding } from './report.ts';
import { type Episode, listParts, type Schedule, selectParts } from './schedule.ts';

/** Each attempt starts a cluster and an app. */
const MAX_ATTEMPTS = 12;

/**
 * Returns the IDs of the episodes and faults with which the violation occurred again, or null if no part of the schedule
 * repeated it. `violates` runs a schedule, and returns whether it broke the same rule.
 */
export async function shrinkSchedule(
  schedule: Schedule,
  { episode }: Pick<Finding, 'episode'>,
  violates: (part: Schedule) => Promise<boolean>,
): Promise<string[] | null> {
  let attempts = 0;
  const repeats = async (ids: string[]) =>
    attempts++ < MAX_ATTEMPTS && (await violates(selectParts(schedule, ids)));
  let kept: string[] | null = null;
  for (const ids of listCandidates(schedule, episode)) {
    if (kept === null && (await repeats(ids))) kept = ids;
  }
  if (kept === null) return null;
  // Removes ever smaller runs of IDs. The failing episode stays, even without its faults.
  const anchor = episode === undefined ? [] : [String(episode.id)];
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at < kept.length;) {
      const fewer: string[] = kept.toSpliced(at, size);
      if (await repeats([...anchor, ...fewer])) kept = fewer;
      else at += size;
    }
  }
  return listParts(selectParts(schedule, [...anchor, ...kept]).rounds.flat());
}

/** Returns the episode alone, then with the faults of its round that reach other lanes, and then with its lane's past. */
function listCandidates({ rounds }: Schedule, episode: Episode | undefined): string[][] {
  if (episode === undefined) return [listParts(rounds.flat())];
  const past = rounds.slice(
    0,
    1 + rounds.findIndex((one) => one.some(({ id }) => id === episode.id)),
  );
  const listShared = (episodes: readonly Episode[]): string[] =>
    episodes
      .flatMap(({ faults }) => faults)
      .filter((fault) => kindOf(fault).scope === 'shared' || fault.name === 'compaction')
      .map(({ id }) => id);
  const alone = listParts([episode]);
  const inLane = past.flat().filter(({ lane, id }) => lane === episode.lane && id <= episode.id);
  const all = [
    alone,
    [...alone, ...listShared(past.at(-1) ?? [])],
    [...listParts(inLane), ...listShared(past.flat())],
  ].map((ids) => [...new Set(ids)]);
  return all.filter((ids, i) => ids.length !== all[i - 1]?.length);
}
