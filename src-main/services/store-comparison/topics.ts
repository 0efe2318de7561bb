import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { errorMessage, systemErrorCode } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import {
  type ComparisonClaim,
  type ComparisonSource,
  type ComparisonTest,
  type ComparisonTopic,
  comparisonId,
  VERDICT_MARKS,
} from '#contract/store-comparison/topics.ts';
import { experimentOf } from './experiments/experiments.ts';
import { RESULTS_FILE, testResultsSchema, testsByRow } from './test-results.ts';

/** Lists each source once under a short name. Topics cite that name and a section. */
export const SOURCES_FILE = 'sources.json';

const words = z.string().trim().min(1);
const text = z.strictObject({ en: words, zh: words });
const citation = z.strictObject({ source: comparisonId, section: words });
const claim = z.strictObject({
  verdict: text.extend({ mark: z.enum(VERDICT_MARKS) }),
  ...text.shape,
  sources: z.array(citation).min(1),
});
const row = z.strictObject({
  id: comparisonId,
  label: text,
  /** Search keywords, which are never shown. */
  words: text.optional(),
  /** The claim names an experiment, or explains why there is none. */
  etcd: z.union([claim.extend({ tryIt: comparisonId }), claim.extend({ noTry: text })]),
  zookeeper: claim,
  consul: claim,
});

export const sourcesSchema = z.record(
  comparisonId,
  z.strictObject({ title: words, url: z.url({ protocol: /^https$/ }) }),
);
/** One file of resources/store-comparison. */
export const topicFileSchema = z.strictObject({
  id: comparisonId,
  title: text,
  summary: text,
  rows: z.array(row).min(1),
});
type ComparisonSources = z.infer<typeof sourcesSchema>;
type TopicFile = z.infer<typeof topicFileSchema>;

/** Loads all topics in file name order. A file that is invalid or cites an unknown source is skipped with a warning. */
export async function loadTopics(folder: string, logger: Logger): Promise<ComparisonTopic[]> {
  let names: string[];
  try {
    names = await readdir(folder);
  } catch (error) {
    if (systemErrorCode(error) !== 'ENOENT') throw error;
    logger.warn('the folder of the store comparison is missing', { folder });
    return [];
  }
  const read = async <T>(name: string, parse: (value: unknown) => T): Promise<T | null> => {
    try {
      return parse(JSON.parse(await readFile(join(folder, name), 'utf8')));
    } catch (error) {
      logger.warn('cannot read a note', { file: name, error: errorMessage(error) });
      return null;
    }
  };
  const [sources, results] = await Promise.all([
    read(SOURCES_FILE, (value) => sourcesSchema.parse(value)),
    names.includes(RESULTS_FILE)
      ? read(RESULTS_FILE, (value) => testResultsSchema.parse(value))
      : null,
  ]);
  if (sources === null) return [];
  const tests = results === null ? new Map<string, ComparisonTest>() : testsByRow(results);
  const parseTopic = (value: unknown) => topicOf(topicFileSchema.parse(value), sources, tests);
  const files = names.filter(isTopicFile).sort();
  const topics = await Promise.all(files.map((name) => read(name, parseTopic)));
  return topics.filter((topic) => topic !== null);
}

export const isTopicFile = (name: string): boolean => /^\d.*\.json$/.test(name);

/** Resolves the citations of a topic, and adds the recorded tests. Throws for an unknown source. */
function topicOf(
  file: TopicFile,
  sources: ComparisonSources,
  tests: ReadonlyMap<string, ComparisonTest>,
): ComparisonTopic {
  const cite = ({ source, section }: { source: string; section: string }): ComparisonSource => {
    const found = Object.hasOwn(sources, source) ? sources[source] : undefined;
    if (found === undefined) throw new Error(`${file.id} cites the unknown source ${source}`);
    return { ...found, section };
  };
  const testOf = (rowId: string) => {
    const test = tests.get(`${file.id}/${rowId}`);
    return test === undefined ? {} : { test };
  };
  const rows = file.rows.map(({ etcd, zookeeper, consul, ...row }) => ({
    ...row,
    ...testOf(row.id),
    etcd: {
      verdict: etcd.verdict,
      en: etcd.en,
      zh: etcd.zh,
      sources: etcd.sources.map(cite),
      ...('tryIt' in etcd ? { tryIt: named(etcd.tryIt) } : { noTry: etcd.noTry }),
    },
    zookeeper: { ...zookeeper, sources: zookeeper.sources.map(cite) },
    consul: { ...consul, sources: consul.sources.map(cite) },
  }));
  return { id: file.id, title: file.title, summary: file.summary, rows };
}

function named(id: string): NonNullable<ComparisonClaim['tryIt']> {
  const found = experimentOf(id);
  if (found === null) throw new Error(`there is no experiment ${id}`);
  return { id, about: found.about, isAlone: found.own !== undefined };
}
