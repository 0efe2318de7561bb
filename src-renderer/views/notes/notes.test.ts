import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { NoteTopic } from '#contract/notes/notes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { NotesModel } from './notes-model.svelte.ts';
import { OwnNotesModel } from './own-notes.svelte.ts';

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
const ownTopics: NoteTopic[] = [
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

/** Loads the shipped topics for the search tests. */
function shippedTopics(): NoteTopic[] {
  const folder = join(import.meta.dirname, '../../../resources/notes');
  const names = readdirSync(folder).filter((name) => /^\d/.test(name));
  return names.map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')));
}

async function loaded(topics: NoteTopic[] = ownTopics) {
  const fake = new FakeClient();
  const own = new OwnNotesModel(fake.client);
  const model = new NotesModel(fake.client, own);
  const done = model.load();
  fake.lastCall('notes.list').resolve(topics);
  await done;
  const keys = (language: 'en' | 'zh' = 'en') => model.shown(language).map(({ key }) => key);
  return { model, own, keys };
}

describe('NotesModel', () => {
  it('shows every row of every topic, and opens the first by default', async () => {
    const { model, keys } = await loaded();
    expect(keys()).toEqual(['consensus/who', 'consensus/how', 'limits/size']);
    expect([model.total, model.isFiltered]).toEqual([3, false]);
    expect(model.open(model.shown('en'))?.key).toBe('consensus/who');
    model.openKey = 'limits/size';
    expect(model.open(model.shown('en'))?.row.id).toBe('size');
    model.openKey = 'no/such';
    expect(model.open(model.shown('en'))?.key).toBe('consensus/who');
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
    expect(model.open(model.shown('en'))).toBeNull();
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
  ])('finds “%s” in the row %s, in both languages', async (en, key, zh) => {
    const { model, keys } = await loaded(shippedTopics());
    model.query = en;
    expect(keys()).toContain(key);
    model.query = zh;
    expect(keys('zh')).toContain(key);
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
    model.show = 'own';
    expect(keys()).toEqual([]);
    own.write('limits/size', 'our values are small');
    expect(keys()).toEqual(['limits/size']);
    model.show = 'all';
    model.query = 'values';
    expect(keys()).toEqual(['limits/size']);
    model.clearFilters();
    expect([keys().length, model.isFiltered]).toEqual([3, false]);
  });

  it('steps through the rows and stops at either end', async () => {
    const { model } = await loaded();
    const shown = model.shown('en');
    expect(model.step(shown, 1)?.key).toBe('consensus/how');
    expect(model.step(shown, 99)?.key).toBe('limits/size');
    expect(model.step(shown, 1)?.key).toBe('limits/size');
    expect(model.step(shown, -99)?.key).toBe('consensus/who');
    expect(model.step([], 1)).toBeNull();
  });

  it('reports the error if the notes cannot be loaded', async () => {
    const fake = new FakeClient();
    const model = new NotesModel(fake.client, new OwnNotesModel(fake.client));
    const done = model.load();
    fake.lastCall('notes.list').reject(new ContractCallError('Unavailable', 'lost'));
    await done;
    expect([model.loading.errorText, model.loaded]).toEqual(['lost.', false]);
  });
});
