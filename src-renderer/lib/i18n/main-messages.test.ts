import { describe, expect, it } from 'vitest';
import { defineMessages, fillTemplate, formsOf } from '#base/message.ts';
import { TEMPLATES } from '#messages/index.ts';
import { refInChinese, textInChinese } from './main-messages.ts';

const entries = Object.entries(TEMPLATES).flatMap(([id, templates]) =>
  formsOf(templates.en).flatMap((en) =>
    formsOf(templates.zh).map((zh) => [id, { en, zh }] as const),
  ),
);
const namesIn = (template: string) => [...new Set(template.match(/\{\w+\}/g))].sort();

describe('messages of the main process', () => {
  it('have the same parameters in both languages', () => {
    const wrong = entries.filter(([, { en, zh }]) => namesIn(en).join() !== namesIn(zh).join());
    expect(wrong).toEqual([]);
  });

  it('get the same translation with and without their id', () => {
    const wrong = entries.filter(([id, { en }]) => {
      const params = Object.fromEntries(namesIn(en).map((name) => [name.slice(1, -1), '7']));
      return textInChinese(fillTemplate(en, () => '7')) !== refInChinese({ id, params });
    });
    expect(wrong).toEqual([]);
  });

  it('carry the IDs of nested messages, and do not expand braces in values', () => {
    const message = defineMessages('test', {
      inner: { en: 'key {key} is missing', zh: '键 {key} 不存在' },
      outer: { en: 'step {n} failed: {cause}', zh: '第 {n} 步失败：{cause}' },
    });
    const outer = message('outer', { n: 2, cause: message('inner', { key: '{n}' }) });
    expect(`${outer}`).toBe('step 2 failed: key {n} is missing');
    expect(outer.ref).toEqual({
      id: 'test.outer',
      params: { n: '2', cause: { id: 'test.inner', params: { key: '{n}' } } },
    });
  });

  it('select the singular or the plural by n, under one id', () => {
    const message = defineMessages('test', {
      keys: { en: { one: '{n} key', other: '{n} keys' }, zh: '{n} 个键' },
    });
    const texts = [0, 1, 1n, 1000].map((n) => message('keys', { n }).text);
    expect(texts).toEqual(['0 keys', '1 key', '1 key', '1000 keys']);
    expect(message('keys', { n: 1 }).ref).toEqual({ id: 'test.keys', params: { n: '1' } });
  });

  it("leave etcd's own errors and unknown ids untranslated", () => {
    expect(textInChinese('etcdserver: role name not found')).toBe(
      'etcdserver: role name not found',
    );
    expect(refInChinese({ id: 'newer.message' })).toBeUndefined();
  });
});

it("translates a database error in a node's last output", () => {
  const output =
    'exited with code 1: raftdeck node: the database contains tables of another application: log\n' +
    '  Create a dedicated database for the nodes, and pass it in --database-url.';
  expect(textInChinese(output)).toBe(
    '退出码 1：raftdeck node：数据库中存在其他应用的表：log。请为节点创建专用数据库，并通过 --database-url 指定。',
  );
});
