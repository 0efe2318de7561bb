import { describe, expect, it } from 'vitest';
import { HEARTBEAT, MAX_PAUSE, MIN_RUN_ENTRIES, PACE_FACTOR } from '#common/changes/run-rules.ts';
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';
import { bytesOf, nameOf } from '../folders.ts';
import { filterOf, queryOf } from '../query.ts';
import { reachOf } from './pace.ts';
import { BUSY_KEY_ENTRIES, findRuns, type Run } from './runs.ts';

const scope = {
  filter: filterOf(queryOf({})),
  access: { canReadPrefix: () => true },
  kubernetes: () => undefined,
};
const keys = (folder: string, length: number) => Array.from({ length }, (_, i) => `${folder}${i}`);

/** Returns the entries newest first. The first key has revision 2, and a number is a pause in revisions. */
function historyOf(steps: (string | number)[], kind: ChangeKind = 'changed'): HistoryEntry[] {
  let revision = 1;
  const entries = steps.flatMap((step) => {
    revision += typeof step === 'number' ? step : 1;
    if (typeof step === 'number') return [];
    const counts = { created: 0, changed: 0, deleted: 0, [kind]: 1 };
    return {
      revision,
      counts,
      changes: [{ key: bytesOf(step), kind, revision }],
      summary: null,
      atMs: null,
    };
  });
  return entries.reverse();
}

const describeRun = ({ folder, entries }: Run) =>
  `${folder} ${entries.at(-1)?.revision}-${entries[0]?.revision}`;
const script = keys('/app/dns/', 30);
const batches = (sizes: number[], pause: number) =>
  sizes.flatMap((size, i) => [...(i > 0 ? [pause] : []), ...keys(`/app/dns/b${i}-`, size)]);

describe('runs', () => {
  it.each<[string, (string | number)[], string[]]>([
    ['a few changes', keys('/a/', MIN_RUN_ENTRIES - 1), []],
    ['keys with colons', keys('app:dns:', MIN_RUN_ENTRIES), ['app:dns: 2-16']],
    ['heartbeats', [...script, ...script, ...script, ...script], []],
    ['a script that was run twice', [...script, ...script], ['/app/dns/ 32-61', '/app/dns/ 2-31']],
    ['a script after an edit of one of its keys', ['/app/dns/7', ...script], ['/app/dns/ 3-32']],
    ['a script whose first key was corrected', [...script, '/app/dns/0'], ['/app/dns/ 3-31']],
    [
      'a script before a correction and further edits',
      [...script, '/app/dns/1', ...keys('/app/dns/x', 10)],
      ['/app/dns/ 4-31'],
    ],
    [
      'a script after edits of several of its keys',
      ['/app/dns/28', '/app/dns/3', '/app/dns/25', '/app/dns/9', ...script],
      ['/app/dns/ 6-35'],
    ],
    ['a script whose middle key was corrected', [...script, '/app/dns/9'], ['/app/dns/ 2-31']],
    ['a script long after another change', ['/app/dns/x', 500, ...script], ['/app/dns/ 503-532']],
    ['a script before a change next to its folder', [...script, '/app/mail/x'], ['/app/dns/ 2-31']],
    ['a script over two folders', [...script, ...keys('/app/mail/', 20)], ['/app/ 2-51']],
    ['a folder for each key', script.map((key) => `${key}/address`), ['/app/dns/ 2-31']],
    ['a short pause', [...script, PACE_FACTOR - 1, ...keys('/app/dns/x', 20)], ['/app/dns/ 2-54']],
    ['an interruption in the middle', batches([30, 20], 40), ['/app/dns/ 2-91']],
    [
      'a pause that outlasts the script',
      batches([30, 20], 100),
      ['/app/dns/ 132-151', '/app/dns/ 2-31'],
    ],
    [
      'two scripts that share some keys',
      [...script, 9, ...keys('/app/dns/', 50).slice(20)],
      ['/app/dns/ 41-70', '/app/dns/ 2-31'],
    ],
    [
      'single changes at both ends',
      ['/app/dns/x', 2, ...script, 1, '/app/dns/y'],
      ['/app/dns/ 5-34'],
    ],
    [
      'two single changes at an end',
      ['/app/dns/x', 1, '/app/dns/y', 1, ...script],
      ['/app/dns/ 6-35'],
    ],
    [
      'many single changes at both ends',
      [
        ...keys('/app/dns/x', 6).flatMap((key) => [key, 2]),
        ...script,
        ...keys('/app/dns/y', 6).flatMap((key) => [1, key]),
      ],
      ['/app/dns/ 20-49'],
    ],
    [
      'a script after a long series of single changes',
      [...keys('/app/dns/x', 20).flatMap((key) => [key, 1]), 10, ...script],
      ['/app/dns/ 52-81', '/app/dns/ 2-40'],
    ],
    [
      'a single change before an interrupted script',
      ['/app/dns/x', 2, ...batches([20, 20], 2)],
      ['/app/dns/ 5-46'],
    ],
    [
      'equally distant changes at both ends',
      ['/app/dns/x', 9, ...script, 9, '/app/dns/y'],
      ['/app/dns/ 12-41'],
    ],
    ['a script whose last gap recurs', batches([10, 10, 10, 1], 2), ['/app/dns/ 2-38']],
    ['batches', batches([12, 12, 12, 5], 200), ['/app/dns/ 2-642']],
    [
      'a single change before batches',
      ['/app/dns/x', 2, ...batches([20, 20, 20], 20)],
      ['/app/dns/ 5-104'],
    ],
    [
      'a job that runs every night',
      batches([20, 20, 20], MAX_PAUSE),
      ['/app/dns/ 4042-4061', '/app/dns/ 2022-2041', '/app/dns/ 2-21'],
    ],
    ['a large script after two small ones', batches([12, 12, 100], 200), ['/app/dns/ 426-525']],
    [
      'a script after one change and some others',
      ['/app/dns/x', 15, ...script],
      ['/app/dns/ 18-47'],
    ],
    [
      'a script after routine changes',
      [...keys('/app/dns/x', 12).flatMap((key) => [key, 59]), ...script],
      ['/app/dns/ 722-751'],
    ],
    [
      'a script before routine changes',
      [...script, ...keys('/app/dns/x', 12).flatMap((key) => [59, key])],
      ['/app/dns/ 2-31'],
    ],
    ['a slow script', script.flatMap((key) => [key, 4_999]), ['/app/dns/ 2-145002']],
    [
      'a script after three edits of one of its keys',
      ['/app/dns/7', '/app/dns/7', '/app/dns/7', ...script],
      ['/app/dns/ 5-34'],
    ],
    [
      'a script beside a heartbeat in its folder',
      script.flatMap((key, i) =>
        i % 3 === 1 && i < 3 * BUSY_KEY_ENTRIES ? [key, '/app/dns/alive'] : key,
      ),
      ['/app/dns/ 2-39'],
    ],
    [
      'two clients at the same time',
      script.flatMap((key, i) => [key, `/app/jobs/${i}`]),
      ['/app/jobs/ 3-61', '/app/dns/ 2-60'],
    ],
  ])('are told apart in %s', (_, steps, expected) => {
    expect(findRuns(historyOf(steps), scope).map(describeRun)).toEqual(expected);
  });

  it('end at a long time without a change, even if no revision lies between', () => {
    const entries = historyOf(['/app/dns/x', ...script]).map((entry) => {
      const atMs = entry.revision === 2 ? 1_000 : 3_600_000;
      return { ...entry, afterMs: atMs - 1_000, atMs };
    });
    expect(findRuns(entries, scope).map(describeRun)).toEqual(['/app/dns/ 3-32']);
  });

  it('may continue before the gap between their batches', () => {
    expect(reachOf(historyOf(batches([20, 20], 20)))).toBeGreaterThan(20);
  });

  it('are not made of the last writes of heartbeats', () => {
    const runsAt = (version: number) =>
      findRuns(
        historyOf(script).map((entry) => ({ ...entry, version })),
        scope,
      );
    expect(runsAt(HEARTBEAT.version - 1)).toHaveLength(1);
    expect(runsAt(HEARTBEAT.version)).toEqual([]);
  });

  it('never stand for an entire Kubernetes store', () => {
    const kubernetes = () => ({ prefixes: ['/registry/'] });
    const steps = [...keys('/registry/pods/a/', 20), ...keys('/registry/jobs/a/', 20)];
    expect(
      findRuns(historyOf(steps), { ...scope, kubernetes }).map(({ folder }) => folder),
    ).toEqual(['/registry/jobs/a/', '/registry/pods/a/']);
  });

  it('do not hide a deleted folder among single deletions', () => {
    const entries = historyOf(script, 'deleted');
    (entries[9] as HistoryEntry).counts.deleted = 400;
    expect(findRuns(entries, scope)[0]?.entries).toEqual(entries.toSpliced(9, 1));
  });

  it('include an expiry across a few subfolders', () => {
    const expired = script.map((_, i) => `/app/services/${i % 4}/${i}`);
    expect(findRuns(historyOf(expired, 'deleted'), scope).map(describeRun)).toEqual([
      '/app/services/ 2-31',
    ]);
  });

  it('stay within the folders that the user can read', () => {
    const access = { canReadPrefix: (key: Uint8Array) => nameOf(key) !== '/app/' };
    const runs = findRuns(historyOf([...script, ...keys('/app/mail/', 20)]), { ...scope, access });
    expect(runs.map(({ folder }) => folder)).toEqual(['/app/mail/', '/app/dns/']);
  });
});
