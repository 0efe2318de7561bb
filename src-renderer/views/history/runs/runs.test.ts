import { describe, expect, it } from 'vitest';
import type { ChangeKind, HistoryEntry } from '#contract/history/history.ts';
import { bytesOf, nameOf } from '../folders.ts';
import { filterOf, queryOf } from '../query.ts';
import { followRun, MAX_RUN_PAGES } from './run-extent.ts';
import { findRuns, MAX_GAP_REVISIONS, MIN_RUN_ENTRIES, type Run } from './runs.ts';

const scope = { filter: filterOf(queryOf({})), access: { canReadPrefix: () => true } };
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

describe('runs', () => {
  it.each<[string, (string | number)[], string[]]>([
    ['a few changes', keys('/a/', MIN_RUN_ENTRIES - 1), []],
    ['keys with colons', keys('app:dns:', MIN_RUN_ENTRIES), ['app:dns: 2-16']],
    ['heartbeats', [...script, ...script, ...script, ...script], []],
    ['a script that was run twice', [...script, ...script], ['/app/dns/ 32-61', '/app/dns/ 2-31']],
    ['a script after an edit of one of its keys', ['/app/dns/7', ...script], ['/app/dns/ 3-32']],
    ['a script whose first key was corrected', [...script, '/app/dns/0'], ['/app/dns/ 2-32']],
    ['a script whose middle key was corrected', [...script, '/app/dns/9'], ['/app/dns/ 2-32']],
    ['a script long after another change', ['/app/dns/x', 500, ...script], ['/app/dns/ 503-532']],
    ['a script before a change next to its folder', [...script, '/app/mail/x'], ['/app/dns/ 2-31']],
    ['a script over two folders', [...script, ...keys('/app/mail/', 20)], ['/app/ 2-51']],
    ['a folder for each key', script.map((key) => `${key}/address`), ['/app/dns/ 2-31']],
    [
      'a long pause',
      [...script, MAX_GAP_REVISIONS, ...keys('/app/dns/x', 20)],
      ['/app/dns/ 1032-1051', '/app/dns/ 2-31'],
    ],
    [
      'two clients at the same time',
      script.flatMap((key, i) => [key, `/app/jobs/${i}`]),
      ['/app/jobs/ 3-61', '/app/dns/ 2-60'],
    ],
  ])('are told apart in %s', (_, steps, expected) => {
    expect(findRuns(historyOf(steps), scope).map(describeRun)).toEqual(expected);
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

describe('a run of which only the end is listed', () => {
  async function follow(all: HistoryEntry[], compactedAt = 0, limit = 1_000) {
    const [listed] = findRuns(all.slice(0, 20), scope) as [Run];
    const followed = await followRun(
      listed,
      scope,
      false,
      async (folder, { after: wanted, upTo }) => {
        const oldest = Math.max(wanted, compactedAt);
        const found = all.filter(
          ({ revision, changes }) =>
            revision > oldest &&
            revision <= upTo &&
            changes.some(({ key }) => nameOf(key).startsWith(folder)),
        );
        const after = found[limit]?.revision ?? oldest;
        return {
          entries: found.slice(0, limit),
          after,
          upTo,
          compactedAt,
          newest: upTo,
          isConfirmed: true,
        };
      },
    );
    return `${describeRun(followed)} ${followed.start}`;
  }

  it('is followed across pages and subfolders', async () => {
    const steps = ['a', 'b', 'c'].flatMap((zone) => keys(`/app/dns/${zone}/`, 1_200));
    expect(await follow(historyOf(['/app/mail/x', ...steps]))).toBe('/app/dns/ 3-3602 found');
  });

  it('reports a compaction only if that may have cut it', async () => {
    const all = historyOf([100, ...script]);
    expect(await follow(all, 105)).toBe('/app/dns/ 106-131 compacted');
    expect(await follow(all, 50)).toBe('/app/dns/ 102-131 found');
  });

  it('starts with the deletion if a script deletes each key before it writes it', async () => {
    const deletions = historyOf(
      script.flatMap((key) => [key, 1]),
      'deleted',
    );
    const creations = historyOf(
      script.flatMap((key) => [1, key]),
      'created',
    );
    expect(await follow([...creations, ...deletions])).toBe('/app/dns/ 2-61 found');
  });

  it('has an unknown start if it is too long', async () => {
    expect(await follow(historyOf(keys('/a/', 2 * MAX_RUN_PAGES)), 0, 1)).toMatch(/unknown$/);
  });
});
