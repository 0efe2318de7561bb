import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { COMPARED_SYSTEMS, type ComparisonTopic } from '#contract/store-comparison/topics.ts';
import { packageRoot } from '../app/package-root.ts';
import { EXPERIMENT_IDS } from './experiments/experiments.ts';
import { CLAIM_IDS } from './test-results.ts';
import { isTopicFile, loadTopics, SOURCES_FILE, sourcesSchema, topicFileSchema } from './topics.ts';

const FOLDER = join(packageRoot(), 'resources', 'store-comparison');
const read = async (name: string): Promise<unknown> =>
  JSON.parse(await readFile(join(FOLDER, name), 'utf8'));
const files = (await readdir(FOLDER)).filter((name) => name.endsWith('.json')).sort();
const topicFiles = files.filter(isTopicFile);
const sources = sourcesSchema.parse(await read(SOURCES_FILE));

/** The topics that the comparison must cover. */
const TOPICS = [
  ...['data-model', 'api', 'consensus', 'reads', 'watch', 'leases', 'transactions', 'locks'],
  ...['discovery', 'membership', 'security', 'multi-dc', 'limits', 'operations', 'history'],
  ...['ecosystem', 'choosing', 'migration'],
];
const claimsOf = (topic: ComparisonTopic) =>
  topic.rows.flatMap((row) =>
    COMPARED_SYSTEMS.map((system) => ({ row, system, claim: row[system] })),
  );

describe('the bundled topics', () => {
  it('cover every topic, each in a file named after it', async () => {
    const topics = await loadTopics(FOLDER, silentLogger);
    expect(topics.map((topic) => topic.id)).toEqual(TOPICS);
    for (const [i, name] of topicFiles.entries()) {
      expect(name).toBe(`${String(i + 1).padStart(2, '0')}-${TOPICS[i]}.json`);
    }
  });

  it.each(topicFiles)(
    'have both languages and valid sources for every claim in %s',
    async (name) => {
      const file = topicFileSchema.parse(await read(name));
      const rowIds = file.rows.map((row) => row.id);
      expect(new Set(rowIds).size).toBe(rowIds.length);
      for (const row of file.rows) {
        for (const system of COMPARED_SYSTEMS) {
          const { sources: cited } = row[system];
          const unknown = cited.filter(({ source }) => !Object.hasOwn(sources, source));
          expect(unknown, `${file.id}/${row.id}/${system}`).toEqual([]);
          const twice = cited.map(({ source, section }) => `${source}#${section}`);
          expect(new Set(twice).size).toBe(twice.length);
        }
      }
    },
  );

  it('use full-width punctuation in Chinese, and no Chinese in English texts', async () => {
    for (const topic of await loadTopics(FOLDER, silentLogger)) {
      const texts = [topic.title, topic.summary, ...claimsOf(topic).map(({ claim }) => claim)];
      for (const text of texts) {
        expect(text.zh, text.en).not.toMatch(/\p{Script=Han}[,;:?!]/u);
        expect(text.zh, text.en).toMatch(/[\p{Script=Han}A-Z]/u);
        expect(text.en).not.toMatch(/\p{Script=Han}/u);
      }
    }
  });

  it('offer an experiment for each claim about etcd, or explain why there is none', async () => {
    const topics = await loadTopics(FOLDER, silentLogger);
    const claims = topics.flatMap((topic) => topic.rows.map((row) => row.etcd));
    expect(
      claims.filter(({ tryIt, noTry }) => (tryIt === undefined) === (noTry === undefined)),
    ).toEqual([]);
    const offered = claims.flatMap(({ tryIt }) => (tryIt === undefined ? [] : [tryIt.id]));
    expect([...new Set(offered)].sort()).toEqual([...EXPERIMENT_IDS].sort());
  });

  it('show each recorded test at its row, with the version and date of the run', async () => {
    const rows = (await loadTopics(FOLDER, silentLogger)).flatMap((topic) => topic.rows);
    expect(rows.filter(({ test }) => test !== undefined)).toHaveLength(CLAIM_IDS.length);
    expect(rows.find(({ id }) => id === 'missed')?.test?.zookeeper).toEqual({
      en: 'The client saw 2 of 5 values.',
      zh: '客户端看到了 5 个值中的 2 个。',
      version: expect.stringMatching(/^3\.\d+\.\d+$/),
      date: expect.stringMatching(/^\d{4}-\d\d-\d\d$/),
    });
  });

  it('cite every source that is listed, and list each page once', async () => {
    const topics = await loadTopics(FOLDER, silentLogger);
    const cited = new Set(
      topics.flatMap((topic) =>
        claimsOf(topic).flatMap(({ claim }) => claim.sources.map((source) => source.url)),
      ),
    );
    const listed = Object.values(sources).map((source) => source.url);
    expect([...cited].sort()).toEqual([...listed].sort());
    expect(new Set(listed).size).toBe(listed.length);
  });

  it('back each claim with a source from that system, its tools or a known comparison', async () => {
    const hosts = {
      etcd: /etcd|raft\.github\.io|k3s/,
      zookeeper: /zookeeper|curator|etcd|confd/,
      consul: /hashicorp|raft\.github\.io|etcd\.io/,
    };
    for (const topic of await loadTopics(FOLDER, silentLogger)) {
      for (const { row, system, claim } of claimsOf(topic)) {
        const fits = claim.sources.some(({ url }) => hosts[system].test(url));
        expect(fits, `${topic.id}/${row.id}/${system}`).toBe(true);
      }
    }
  });
});

describe('loadTopics', () => {
  let dir: string;
  beforeEach(async () => {
    dir = await mkdtemp(join(tmpdir(), 'raftdeck-notes-'));
    const page = { title: 'A page', url: 'https://etcd.io/docs/' };
    await writeFile(join(dir, SOURCES_FILE), JSON.stringify({ page }));
  });
  afterEach(() => rm(dir, { recursive: true, force: true }));

  const text = { en: 'a', zh: '甲' };
  const verdict = { mark: 'yes', en: 'b', zh: '乙' };
  const claim = { ...text, verdict, sources: [{ source: 'page', section: 'Watch' }] };
  const etcdClaim = { ...claim, noTry: text };
  const row = { id: 'one', label: text, etcd: etcdClaim, zookeeper: claim, consul: claim };
  const topic = { id: 'consensus', title: text, summary: text, rows: [row] };
  const withEtcd = (etcd: unknown) => ({ ...topic, rows: [{ ...row, etcd }] });
  const warned = () => {
    const warnings: unknown[] = [];
    const warn = (_: string, fields?: unknown) => warnings.push(fields);
    return { warnings, logger: { ...silentLogger, warn } };
  };

  it('loads topics in order, and resolves their source references', async () => {
    await writeFile(join(dir, '02.json'), JSON.stringify({ ...topic, id: 'two' }));
    const etcd = { ...claim, tryIt: 'cas-loses' };
    await writeFile(join(dir, '01.json'), JSON.stringify(withEtcd(etcd)));
    await writeFile(join(dir, 'README.md'), 'no note');
    const topics = await loadTopics(dir, silentLogger);
    expect(topics.map((note) => note.id)).toEqual(['consensus', 'two']);
    expect(topics[0]?.rows[0]?.etcd).toEqual({
      ...text,
      verdict,
      sources: [{ title: 'A page', url: 'https://etcd.io/docs/', section: 'Watch' }],
      tryIt: { id: 'cas-loses', about: expect.anything(), isAlone: false },
    });
  });

  it.each([
    ['invalid JSON', '{'],
    ['no source', withEtcd({ ...etcdClaim, sources: [] })],
    ['an unknown source', withEtcd({ ...etcdClaim, sources: [{ source: 'other', section: 'x' }] })],
    ['a source without a section', withEtcd({ ...etcdClaim, sources: [{ source: 'page' }] })],
    ['a missing translation', withEtcd({ ...etcdClaim, zh: undefined })],
    ['no verdict', withEtcd({ ...etcdClaim, verdict: undefined })],
    ['an unknown mark', withEtcd({ ...etcdClaim, verdict: { ...verdict, mark: 'maybe' } })],
    ['an empty text', withEtcd({ ...etcdClaim, zh: ' ' })],
    ['neither tryIt nor noTry', withEtcd(claim)],
    ['both tryIt and noTry', withEtcd({ ...etcdClaim, tryIt: 'cas-loses' })],
    ['an unknown experiment', withEtcd({ ...claim, tryIt: 'no-such' })],
    ['no rows', { ...topic, rows: [] }],
  ])('skips a file with %s, and logs a warning', async (_, content) => {
    const written = typeof content === 'string' ? content : JSON.stringify(content);
    await writeFile(join(dir, '01.json'), written);
    await writeFile(join(dir, '02.json'), JSON.stringify({ ...topic, id: 'two' }));
    const { logger, warnings } = warned();
    expect((await loadTopics(dir, logger)).map((note) => note.id)).toEqual(['two']);
    expect(warnings).toMatchObject([{ file: '01.json' }]);
  });

  it('rejects an experiment on a claim about another system than etcd', async () => {
    const wrong = { ...row, consul: { ...claim, tryIt: 'cas-loses' } };
    await writeFile(join(dir, '01.json'), JSON.stringify({ ...topic, rows: [wrong] }));
    expect(await loadTopics(dir, silentLogger)).toEqual([]);
  });

  it('rejects a source URL with plain HTTP', async () => {
    const page = { title: 'A page', url: 'http://etcd.io/docs/' };
    await writeFile(join(dir, SOURCES_FILE), JSON.stringify({ page }));
    await writeFile(join(dir, '01.json'), JSON.stringify(topic));
    const { logger, warnings } = warned();
    expect(await loadTopics(dir, logger)).toEqual([]);
    expect(warnings).toMatchObject([{ file: SOURCES_FILE }]);
  });

  it('returns no topics if the folder is missing', async () => {
    expect(await loadTopics(join(dir, 'none'), silentLogger)).toEqual([]);
  });
});
