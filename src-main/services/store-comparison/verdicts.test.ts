/** Holds the verdicts in resources/store-comparison to their claims' texts and to the recorded tests. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { COMPARED_SYSTEMS, type ComparisonVerdict } from '#contract/store-comparison/topics.ts';
import { packageRoot } from '../app/package-root.ts';
import {
  CLAIM_IDS,
  type ClaimId,
  type Observations,
  RESULTS_FILE,
  rowOfClaim,
  testResultsSchema,
} from './test-results.ts';
import { loadTopics } from './topics.ts';

const FOLDER = join(packageRoot(), 'resources', 'store-comparison');
const LANGUAGES = ['en', 'zh'] as const;
/** The widths that fit one line of their columns in a window of 1280 px, in Latin characters. */
const MAX_VERDICT_WIDTH = 36;
const MAX_LABEL_WIDTH = 33;

const rows = (await loadTopics(FOLDER, silentLogger)).flatMap((topic) =>
  topic.rows.map((row) => ({ key: `${topic.id}/${row.id}`, row })),
);
const cells = rows.flatMap(({ key, row }) =>
  COMPARED_SYSTEMS.map((system) => ({ name: `${key}/${system}`, claim: row[system] })),
);
const results = testResultsSchema.parse(
  JSON.parse(await readFile(join(FOLDER, RESULTS_FILE), 'utf8')),
);

/** A Chinese character or punctuation mark is twice as wide as a Latin one. */
const widthOf = (text: string): number =>
  text.replace(/[\p{Script=Han}\u3000-\u303f\uff00-\uffef]/gu, '..').length;
const numbersIn = (text: string): string[] => text.match(/\d+(?:[.,]\d+)*/g) ?? [];

describe('the verdicts', () => {
  it('exist for every cell in both languages, and fit one line', () => {
    expect(cells).toHaveLength(98 * 3);
    for (const { name, claim } of cells) {
      for (const language of LANGUAGES) {
        expect(widthOf(claim.verdict[language]), name).toBeGreaterThan(0);
        expect(widthOf(claim.verdict[language]), name).toBeLessThanOrEqual(MAX_VERDICT_WIDTH);
      }
      expect(claim.verdict.en, name).not.toMatch(/\p{Script=Han}/u);
      expect(claim.verdict.zh, name).not.toMatch(/\p{Script=Han}[,;:?!]/u);
    }
  });

  it('are in rows whose labels fit one line', () => {
    for (const { key, row } of rows) {
      for (const language of LANGUAGES) {
        expect(widthOf(row.label[language]), key).toBeLessThanOrEqual(MAX_LABEL_WIDTH);
      }
    }
  });

  it.each(LANGUAGES)('contain only numbers that their text contains (%s)', (language) => {
    for (const { name, claim } of cells) {
      const known = numbersIn(claim[language]);
      const added = numbersIn(claim.verdict[language]).filter((one) => !known.includes(one));
      expect(added, name).toEqual([]);
    }
  });

  it('say so if their text reports that something is undocumented or was not found', () => {
    const unknown = cells.filter(({ claim }) =>
      /was found|describes no|has no page/.test(claim.en),
    );
    expect(unknown.length).toBeGreaterThan(5);
    for (const { name, claim } of unknown) {
      expect(claim.verdict.en, name).toMatch(/found|documented/);
      expect(claim.verdict.zh, name).toMatch(/未找到|文档/);
    }
  });

  it('have a mark for all three systems of a row, or for none', () => {
    for (const { key, row } of rows) {
      const marked = COMPARED_SYSTEMS.filter((system) => row[system].verdict.mark !== 'none');
      expect([0, COMPARED_SYSTEMS.length], key).toContain(marked.length);
    }
  });
});

/** The tick of the ZooKeeper server in test/claims. */
const TICK_SECONDS = 2;

function shortestTtlSeconds({ en }: ComparisonVerdict): number {
  return Number(numbersIn(en)[0]) * (en.includes('ticks') ? TICK_SECONDS : 1);
}

function sizeKibibytes({ en }: ComparisonVerdict): number {
  return Number(numbersIn(en)[0]) * (en.includes('MiB') ? 1024 : 1);
}

const isYes = ({ mark }: ComparisonVerdict): boolean => mark === 'yes';

/** For each recorded test, returns whether a verdict agrees with what was observed. */
const AGREES: Record<ClaimId, (verdict: ComparisonVerdict, observed: Observations) => boolean> = {
  missedEvents: (verdict, { missedEvents: { seen, written } }) =>
    isYes(verdict) === (seen === written),
  reconnect: (verdict, { reconnect: { seen, changes } }) => isYes(verdict) === (seen === changes),
  shortestTtl: (verdict, { shortestTtl }) => shortestTtlSeconds(verdict) === shortestTtl.seconds,
  lockOrder: (verdict, { lockOrder: { granted, requested } }) =>
    verdict.mark === (granted === requested ? 'yes' : 'no'),
  compareAndSwap: (verdict, { compareAndSwap: { winners, detectsRecreation } }) =>
    winners === 1 && verdict.mark === (detectsRecreation ? 'yes' : 'partly'),
  // The limits of etcd and ZooKeeper include the rest of the request.
  valueSize: (verdict, { valueSize }) =>
    [0, 1].includes(sizeKibibytes(verdict) - valueSize.kibibytes),
  oldValue: (verdict, { oldValue }) =>
    verdict.mark === (oldValue.returned === 'old' ? 'yes' : 'no'),
  withoutQuorum: (verdict, { withoutQuorum: { defaultRead, staleRead } }) => {
    if (defaultRead) return isYes(verdict);
    return verdict.mark === (staleRead ? 'partly' : 'no');
  },
};

describe.each(CLAIM_IDS)('the verdict of the tested claim %s', (id) => {
  it.each(COMPARED_SYSTEMS)('agrees with the result on %s', (system) => {
    const verdict = rows.find(({ key }) => key === rowOfClaim(id))?.row[system].verdict;
    expect(verdict && AGREES[id](verdict, results[system].observations), verdict?.en).toBe(true);
  });
});
