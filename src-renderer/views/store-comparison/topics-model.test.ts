// @module-tag integration
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ComparisonTopic, VerdictMark } from '#contract/store-comparison/topics.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { KEY_ROWS } from './key-differences.ts';
import { OwnNotesModel } from './own-notes.svelte.ts';
import { SYSTEMS, TopicsModel } from './topics-model.svelte.ts';

const text = (en: string, zh: string) => ({ en, zh });
const claim = (en: string, zh: string) => ({
  ...text(en, zh),
  verdict: { ...text('-', '-'), mark: 'none' as const },
  sources: [],
});
const row = (id: string, etcd: string, zookeeper: string) => ({
  id,
  label: text(`About ${id}`, `关于 ${id}`),
  etcd: claim(etcd, `甲 ${etcd}`),
  zookeeper: claim(zookeeper, '领导者'),
  consul: claim('none', '无'),
});
const ownTopics: ComparisonTopic[] = [
  {
    id: 'consensus',
    title: text('Consensus', '共识'),
    summary: text('-', '-'),
    rows: [row('who', 'leader', 'leader'), row('how', 'Raft', 'Zab')],
  },
  {
    id: 'limits',
    title: text('Limits', '限制'),
    summary: text('-', '-'),
    rows: [row('size', 'none', 'jute.maxbuffer')],
  },
];

/** Loads the shipped topics for the tests of the search and the key differences. */
function shippedTopics(): ComparisonTopic[] {
  const folder = join(import.meta.dirname, '../../../resources/store-comparison');
  const names = readdirSync(folder).filter((name) => /^\d/.test(name));
  return names.map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
}

async function loaded(topics: ComparisonTopic[] = ownTopics) {
  const fake = new FakeClient();
  const own = new OwnNotesModel(fake.client);
  const model = new TopicsModel(fake.client, own);
  const done = model.load();
  fake.lastCall('storeComparison.topics').resolve(topics);
  await done;
  const keys = (language: 'en' | 'zh' = 'en') =>
    model.groups(language).flatMap(({ rows }) => rows.map(({ key }) => key));
  return { model, own, keys };
}

describe('TopicsModel', () => {
  it('shows every row under its topic, with the summaries unless the user searches', async () => {
    const { model, keys } = await loaded();
    model.setScope('all');
    expect(keys()).toEqual(['consensus/who', 'consensus/how', 'limits/size']);
    expect(model.groups('zh')).toMatchObject([
      { title: '共识', summary: '-' },
      { title: '限制', summary: '-' },
    ]);
    model.query = 'jute';
    expect(model.groups('en')).toMatchObject([{ title: 'Limits', summary: null }]);
  });

  it('matches all words of a query, in the current language or in English', async () => {
    const { model, keys } = await loaded();
    model.query = ' JUTE maxbuffer ';
    expect([keys(), keys('zh')]).toEqual([['limits/size'], ['limits/size']]);
    model.query = '领导者';
    expect(keys('zh')).toHaveLength(3);
    expect(keys('en')).toEqual([]);
    model.query = 'consensus zab';
    expect(keys()).toEqual(['consensus/how']);
    model.query = 'zab jute';
    expect(keys()).toEqual([]);
  });

  it.each([
    ['performance', 'operations/speed', '性能'],
    ['upgrade', 'operations/upgrade', '升级'],
    ['managed', 'ecosystem/managed', '托管'],
    ['cloud', 'ecosystem/managed', '云服务'],
    ['failover', 'locks/takeover', '故障转移'],
    ['partition', 'api/cut-off', '网络分区'],
    ['distributed lock', 'locks/where', '分布式锁'],
    ['monitoring', 'operations/metrics', '监控'],
    ['python', 'locks/languages', 'python'],
    ['nomad', 'ecosystem/users', 'nomad'],
    ['kubernetes', 'choosing/kubernetes', 'kubernetes'],
    ['backup', 'operations/backup', '备份'],
    ['service mesh', 'discovery/mesh', '服务网格'],
    // Only the verdict has these words.
    ['barely documented', 'operations/upgrade', '文档很少'],
  ])('finds “%s” in the row %s, in both languages', async (en, key, zh) => {
    const { model, keys } = await loaded(shippedTopics());
    model.query = en;
    expect(keys()).toContain(key);
    model.query = zh;
    expect(keys('zh')).toContain(key);
  });

  it.each([
    ['分片', 'limits/total'],
    ['扩容', 'membership/change'],
    ['半数', 'consensus/commit'],
    ['CAD', 'transactions/cas'],
    ['Dubbo', 'discovery/register'],
  ])('finds a row for %s in Chinese', async (search, key) => {
    const { model } = await loaded(shippedTopics());
    model.applyParams({ page: 'table', search });
    expect(model.groups('zh').flatMap(({ rows }) => rows.map((one) => one.key))).toContain(key);
  });

  it('searches only the text of the selected system', async () => {
    const { model, keys } = await loaded();
    model.query = 'jute';
    model.system = 'etcd';
    expect([keys(), model.systems]).toEqual([[], ['etcd']]);
    model.system = 'zookeeper';
    expect(keys()).toEqual(['limits/size']);
  });

  it('filters by topic and by personal notes', async () => {
    const { model, own, keys } = await loaded();
    model.topicId = 'limits';
    expect(keys()).toEqual(['limits/size']);
    model.clearFilters();
    model.setScope('own');
    expect(keys()).toEqual([]);
    own.write('limits/size', 'our values are small');
    expect(keys()).toEqual(['limits/size']);
    model.setScope('all');
    model.query = 'values';
    expect(keys()).toEqual(['limits/size']);
    model.clearFilters();
    expect([keys().length, model.isFiltered]).toEqual([3, false]);
  });

  it('keeps the open row among the personal notes while its note is empty', async () => {
    const { model, own, keys } = await loaded();
    own.write('limits/size', 'our values are small');
    model.setScope('own');
    model.open('limits/size');
    own.write('limits/size', '');
    expect(keys()).toEqual(['limits/size']);
    model.open(null);
    expect(keys()).toEqual([]);
  });

  it('reports the error if the topics cannot be loaded', async () => {
    const fake = new FakeClient();
    const model = new TopicsModel(fake.client, new OwnNotesModel(fake.client));
    const done = model.load();
    fake.lastCall('storeComparison.topics').reject(new ContractCallError('Unavailable', 'lost'));
    await done;
    expect([model.loading.errorText, model.loaded]).toEqual(['lost.', false]);
  });
});

describe('the key differences', () => {
  it('are at most 20 rows, which the view opens on', async () => {
    const { model, keys } = await loaded(shippedTopics());
    model.applyParams({});
    expect([model.page, model.scope, model.openKey]).toEqual(['table', 'key', null]);
    expect(keys()).toEqual([...new Set(KEY_ROWS)]);
    expect(keys().length).toBeLessThanOrEqual(20);
  });

  it.each(SYSTEMS)('include three, or all, rows in which only %s is the best', async (system) => {
    const { model } = await loaded(shippedTopics());
    const ranks: Record<VerdictMark, number> = { yes: 2, partly: 1, no: 0, none: 0 };
    const won = model.rows.filter(({ row }) => {
      const rivals = SYSTEMS.filter((other) => other !== system);
      const best = Math.max(...rivals.map((rival) => ranks[row[rival].verdict.mark]));
      return ranks[row[system].verdict.mark] > best;
    });
    const included = won.filter(({ key }) => KEY_ROWS.includes(key));
    expect(won.length).toBeGreaterThan(1);
    expect(included.length).toBeGreaterThanOrEqual(Math.min(3, won.length));
  });

  it('give way to all rows during a search, and return after it', async () => {
    const { model, keys } = await loaded(shippedTopics());
    model.query = 'zetcd';
    expect([model.scope, keys()]).toEqual(['all', ['migration/proxy']]);
    model.query = '';
    expect([model.scope, keys()]).toEqual(['key', KEY_ROWS]);
  });

  it('do not return if the user has opened another row from the search', async () => {
    const { model, keys } = await loaded(shippedTopics());
    model.query = 'zetcd';
    model.open('migration/proxy');
    model.query = '';
    expect(keys()).toContain('migration/proxy');
  });
});

describe('the routes of the comparison', () => {
  it.each([
    [{ page: 'table' }, 98, null],
    [{ page: 'table', open: 'history/space' }, 98, 'history/space'],
    [{ page: 'table', search: 'zetcd', system: 'zookeeper' }, 1, null],
    [{ page: 'table', show: 'own' }, 0, null],
    [{ topic: 'history' }, 4, null],
    [{ topic: 'history', row: 'space' }, 4, 'history/space'],
    [{ open: 'history/space' }, 98, 'history/space'],
    [{ open: 'watch/missed' }, KEY_ROWS.length, 'watch/missed'],
  ])('%j shows %i rows and opens %s, also after a reload', async (params, count, openKey) => {
    const { model, keys } = await loaded(shippedTopics());
    model.applyParams(params);
    expect([keys().length, model.openKey]).toEqual([count, openKey]);

    const reported = Object.entries(model.routeState()).flatMap(([name, value]) =>
      value ? [[name, value]] : [],
    );
    const again = await loaded(shippedTopics());
    again.model.applyParams(Object.fromEntries(reported));
    expect([again.keys(), again.model.openKey]).toEqual([keys(), openKey]);
  });

  it('names the questionnaire', async () => {
    const { model } = await loaded();
    model.applyParams({ page: 'fit' });
    expect([model.page, model.routeState()]).toEqual(['fit', { page: 'fit' }]);
  });
});
