/** Compares the store after a recovery with the team's log. */
import { type Drill, isShown, passesFilter, ZONES } from './accident.ts';
import type { Change, TeamLog } from './model.ts';
import type { ChosenRow, Report } from './operator.ts';
import type { Store } from './store.ts';

type Keys = ReadonlyMap<string, string>;

interface Recovery extends Record<'before' | 'after', Keys> {
  drill: Drill;
  store: Store;
  log: TeamLog;
  report: Report;
}

/** A script's requests are at most this many revisions apart. */
const SCRIPT_PACE = 4;

/** Returns what is wrong with the store, or with what the screens have reported about it. */
export function judge({ drill, store, log, report, before, after }: Recovery): string[] {
  const { search } = drill;
  const shown = new Set(log.changes.flatMap((one) => (isShown(one, search) ? one.revision : [])));
  const listed = log.changes.filter((one) => shown.has(one.revision) && passesFilter(one, search));
  const chosen = listed.filter((one) => report.rows.some((row) => contains(row, one)));
  // A folded row may leave out a routine change that lies in its span, but none of the accident's.
  const isFolded = report.rows.some(({ run }) => run);
  const certain = chosen.filter(({ revision }) => !isFolded || log.isAccident(revision));
  const [expected, expectedOfAll] = [
    log.revert(certain, report.seesDeletions),
    log.revert(chosen, report.seesDeletions),
  ];

  const chosenKeys = keysOf(chosen);
  const outside = [...new Set([...before.keys(), ...after.keys()])].filter(
    (key) => !chosenKeys.has(key) && before.get(key) !== after.get(key),
  );
  const wrong = [...keysOf(certain)].filter((key) => after.get(key) !== expected.get(key));
  const unexplained = [...chosenKeys].filter(
    (key) => ![before, expected, expectedOfAll].some((one) => one.get(key) === after.get(key)),
  );
  const previous = new Map(chosen.toReversed().map((one) => [one.key, one.before?.value]));
  const notReverted = [...keysOf(certain)].filter((key) => after.get(key) !== previous.get(key));
  const left = log.changes.filter(
    (one) =>
      log.isAccident(one.revision) && !chosen.some(({ revision }) => revision === one.revision),
  );
  const adjacent = left.filter((one) => report.rows.some((row) => isNextTo(row, one)));
  const unlisted =
    drill.method === 'rows' ? left.filter(({ revision }) => shown.has(revision)) : [];
  const revived = drill.method === 'random' ? [] : drill.retired.filter((key) => after.has(key));
  const folded = report.rows.filter(({ run }) => run?.kind === 'deleted');
  const isCheap = store.ballastMib === 0 && search.prefix !== '';
  return [
    outside.length > 0 && `${outside.length} keys outside the rows changed, such as ${outside[0]}`,
    wrong.length > 0 && `${wrong.length} keys lack their last value, such as ${wrong[0]}`,
    unexplained.length > 0 && `${unexplained[0]} has a value that no revert explains`,
    notReverted.length > report.missing &&
      `${notReverted.length} keys were not reverted, and the outcome counts ${report.missing}`,
    report.rows.length === 1 &&
      adjacent.length > 0 &&
      !report.hadNeighbours &&
      `the accident continues at revision ${adjacent[0]?.revision}, and no notice reports that`,
    unlisted.length > 0 &&
      !(report.hadNetChanges && report.hadNeighbours) &&
      `no row has revision ${unlisted[0]?.revision} of the accident`,
    revived.length > 0 && `${revived[0]} was deleted on purpose, and is back`,
    drill.batchSize > 1 &&
      folded.length > ZONES.length &&
      `the batches of one script have ${folded.length} rows`,
    isCheap && report.hadNetChanges && 'a quiet prefix of a small database had net changes',
  ].filter((problem) => problem !== false);
}

function contains({ first, last, run }: ChosenRow, { revision, kind, key }: Change): boolean {
  if (revision < first || revision > last) return false;
  return run === undefined || (kind === run.kind && key.startsWith(run.folder));
}

function isNextTo({ first, last, run }: ChosenRow, { revision, key }: Change): boolean {
  const isNear = first - SCRIPT_PACE <= revision && revision <= last + SCRIPT_PACE;
  return run !== undefined && isNear && key.startsWith(run.folder);
}

function keysOf(changes: readonly Change[]): Set<string> {
  return new Set(changes.map(({ key }) => key));
}
