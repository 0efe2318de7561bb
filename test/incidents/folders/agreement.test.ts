/**
 * Compares the answers of `doctor --member-dir` with what etcd does on randomly aged and damaged folders. `TRIALS` sets the
 * number of folders for each etcd version, and `SEED` the damage. The undamaged folders differ between runs.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { idToHex } from '#base/bytes.ts';
import { seededRandom } from '#base/prng.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { examineMemberDir, type MemberDir } from '#hosts/cli/doctor/member-dir.ts';
import type { Answer } from '#hosts/cli/doctor/member-dir-start.ts';
import { inFull } from '../../support/full.ts';
import { trials } from '../../support/trials.ts';
import { ETCD, Lab, type Series } from '../startup/lab.ts';
import { makeSample, type Sample } from './damage.ts';
import { buildOriginals, type Original } from './originals.ts';
import { type Launcher, type Served, startForced, startNormally } from './starts.ts';

const FOLDERS = trials(24);
const SEED = Number(process.env.SEED ?? 1);
/** Starts that stall only wait, so several run concurrently. */
const CONCURRENCY = 4;
/** The second term allows for chance in a small sample. */
const MAX_UNKNOWN_SHARE = 0.2 + 1 / Math.sqrt(FOLDERS);
const REPORTED_LOG_CHARS = 1_200;

interface Comparison {
  question: 'canStart' | 'safeSurvivor';
  answer: Answer;
  actual: Actual;
  /** Set if the answer is unknown. */
  reason: string;
  details: string;
}

/** `unchecked`: the only damage is to values that the report named as unknown. */
type Actual = 'yes' | 'no' | 'unchecked';

/** A safe survivor is still the same member, and serves a state that its own cluster had. */
function judgeSurvivor(served: Served | null, sample: Sample, examined: MemberDir): Actual {
  const expected = served && sample.original.history.get(served.revision);
  if (!served || !expected || served.memberId !== sample.original.memberId) return 'no';
  const names = new Set([...Object.keys(expected), ...Object.keys(served.keys)]);
  const wrong = [...names].filter((name) => expected[name] !== served.keys[name]).length;
  const { safeSurvivor, log, database } = examined;
  // The WAL can overwrite a damaged value, which etcd then still serves as history.
  const stored = sample.original.history.get(database?.snapshot.revision ?? 0);
  const isHistoryWrong =
    stored && served.earlierKeys && !isDeepStrictEqual(served.earlierKeys, stored);
  if (safeSurvivor !== 'yes' || log === null) return wrong === 0 && !isHistoryWrong ? 'yes' : 'no';
  // A yes also promises that the forced start loses no more than the report announces.
  const discarded = log.lastIndex - log.survivorIndex;
  const promised = Math.max(database?.snapshot.revision ?? 0, sample.revision - discarded);
  if (served.revision < promised) return 'no';
  if (wrong === 0) return 'yes';
  // A changed key name counts twice.
  return wrong <= Math.min(2, 2 * log.uncheckedKeys) ? 'unchecked' : 'no';
}

async function compare(launcher: Launcher, dir: string, sample: Sample): Promise<Comparison[]> {
  const examined = await examineMemberDir(dir);
  const { canStart, safeSurvivor, problems, log, error } = examined;
  expect(error).toBeNull();
  const normal = await startNormally(launcher, dir, idToHex(sample.original.memberId));
  const forced = await startForced(launcher, dir, examined.database?.snapshot.revision ?? 0);
  const facts = [...sample.steps, ...problems.map(({ text }) => text), JSON.stringify(log)];
  const describeRun = (output: string) => [...facts, output.slice(-REPORTED_LOG_CHARS)].join('\n');
  const explain = (question: Comparison['question']) => {
    const text = problems.find((problem) => problem[question] === 'unknown')?.text ?? '';
    return examined[question] === 'unknown' ? ` (${text.replace(/\d+/g, 'N').slice(0, 70)})` : '';
  };
  return [
    {
      question: 'canStart',
      answer: canStart,
      reason: explain('canStart'),
      actual: normal.result ? 'yes' : 'no',
      details: describeRun(normal.log),
    },
    {
      question: 'safeSurvivor',
      answer: safeSurvivor,
      reason: explain('safeSurvivor'),
      actual: judgeSurvivor(forced.result, sample, examined),
      details: `${describeRun(forced.log)}\nIt served revision ${forced.result?.revision}.`,
    },
  ];
}

async function compareAll(lab: Lab, originals: readonly Original[]): Promise<Comparison[]> {
  const random = seededRandom(SEED * 100 + Number(lab.series.at(-1)));
  const comparisons: Comparison[] = [];
  let made = 0;
  const work = async () => {
    const launcher = { program: ETCD[lab.series] as string, ports: await freePorts(3) };
    while (made < FOLDERS) {
      const dir = join(lab.dir, `sample-${made++}`);
      const sample = makeSample(dir, originals, random);
      comparisons.push(...(await compare(launcher, dir, sample)));
      rmSync(dir, { recursive: true });
    }
  };
  const results = await Promise.allSettled(Array.from({ length: CONCURRENCY }, work));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  return comparisons;
}

function tabulate(comparisons: readonly Comparison[]): string {
  const cells = comparisons.map(
    (each) => `${each.question} ${each.answer}, etcd ${each.actual}${each.reason}`,
  );
  return [...new Set(cells)]
    .sort()
    .map((cell) => `${cell}: ${cells.filter((other) => other === cell).length}`)
    .join('\n');
}

for (const series of Object.keys(ETCD) as Series[]) {
  describe.skipIf(ETCD[series] === undefined)(`etcd ${series}`, inFull, () => {
    const timeout = 300_000 + FOLDERS * 20_000;
    test('does what --member-dir predicts on damaged folders', { timeout }, async (context) => {
      const lab = new Lab(series);
      context.onTestFinished(() => lab.dispose());
      const comparisons = await compareAll(lab, await buildOriginals(lab));
      console.log(`${FOLDERS} folders of etcd ${series}, seed ${SEED}\n${tabulate(comparisons)}`);
      const answered = comparisons.filter(({ answer }) => answer !== 'unknown');
      const contradictions = answered
        .filter(({ answer, actual }) => answer !== actual && actual !== 'unchecked')
        .map(({ question, answer, details }) => `${question} is not ${answer}: ${details}`);
      expect(contradictions.length, contradictions.join('\n\n')).toBe(0);
      expect(1 - answered.length / comparisons.length).toBeLessThan(MAX_UNKNOWN_SHARE);
    });
  });
}
