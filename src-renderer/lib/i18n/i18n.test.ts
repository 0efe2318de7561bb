import { describe, expect, it } from 'vitest';
import type { ViewEntry } from '#components/view-entry.ts';
import { fill, type Message } from './catalogue.ts';
import { en } from './en.ts';
import { I18n, resolveLanguage } from './i18n.svelte.ts';
import { zh } from './zh.ts';

type AnyCatalogue = Readonly<Record<string, Message>>;
const modules = import.meta.glob<Record<string, { en: AnyCatalogue; zh: AnyCatalogue }>>(
  '../../{app,views}/**/*messages.ts',
  { eager: true },
);
const catalogues: [string, AnyCatalogue, AnyCatalogue][] = [['app', en, zh]];
for (const [path, module] of Object.entries(modules)) {
  for (const words of Object.values(module)) catalogues.push([path, words.en, words.zh]);
}
const views = import.meta.glob<ViewEntry>('../../views/*/view.ts', {
  eager: true,
  import: 'default',
});
for (const [path, { text }] of Object.entries(views)) catalogues.push([path, text.en, text.zh]);

function texts(message: Message): string[] {
  return typeof message === 'string' ? [message] : [message.one, message.other];
}

function names(message: Message): string[] {
  const found = texts(message).flatMap((text) => text.match(/\{\w+\}/g) ?? []);
  return [...new Set(found)].sort();
}

describe.each(catalogues)('the catalogue %s', (_, english, chinese) => {
  it('has the same keys in both languages', () => {
    expect(Object.keys(chinese).sort()).toEqual(Object.keys(english).sort());
  });

  it('uses no parameter in Chinese that the English message lacks', () => {
    for (const [key, message] of Object.entries(chinese)) {
      const given = [...names(english[key] as Message), '{n}'];
      for (const name of names(message)) expect(given, key).toContain(name);
    }
  });

  it('has no English phrase as a Chinese message', () => {
    for (const text of Object.values(chinese).flatMap(texts)) {
      expect(text).not.toMatch(/^[A-Z][a-z]+ [a-z]{2}\P{Script=Han}*$/u);
    }
  });

  it('has no empty text, no exclamation mark and no half-width comma between Chinese words', () => {
    for (const message of [...Object.values(english), ...Object.values(chinese)]) {
      for (const text of texts(message)) {
        expect(text).not.toBe('');
        expect(text).not.toMatch(/[!！]/);
        expect(text).not.toMatch(/\p{Script=Han},/u);
      }
    }
  });
});

describe('fill', () => {
  it('substitutes parameters, with thousands separators for numbers only', () => {
    expect(fill('{a} of {b}', { a: 12_345, b: '2379' })).toBe('12,345 of 2379');
  });

  it('chooses the plural form by n', () => {
    const keys = { one: '{n} key', other: '{n} keys' };
    expect(fill(keys, { n: 1 })).toBe('1 key');
    expect(fill(keys, { n: 0 })).toBe('0 keys');
  });

  it('keeps the placeholder of a missing parameter', () => {
    expect(fill('{a}', {})).toBe('{a}');
  });
});

describe('I18n', () => {
  it('translates into the current language', () => {
    const i18n = new I18n('en');
    expect(i18n.t('settings.title')).toBe('Settings');
    i18n.language = 'zh';
    expect(i18n.t('settings.title')).toBe('设置');
    const w = i18n.messages({ en: { a: '{n} of {b}' }, zh: { a: '{b}: {n}' } } as const);
    expect(w('a', { n: 1_000, b: 'x' })).toBe('x: 1,000');
  });

  it('uses the system language unless a language is selected', () => {
    expect(resolveLanguage('system', ['zh-CN', 'en'])).toBe('zh');
    expect(resolveLanguage('system', ['de', 'zh'])).toBe('en');
    expect(resolveLanguage('system', [])).toBe('en');
    expect(resolveLanguage('en', ['zh-CN'])).toBe('en');
  });
});

it('separates Chinese from a Latin value with a space, but not from a Chinese one', () => {
  const labels = ['Raft', '租约'].map((view) => new I18n('zh').t('shortcuts.view', { view }));
  expect(labels).toEqual(['前往 Raft', '前往租约']);
  expect(fill('{a}失败：{b}', { a: 'put', b: 'x' })).toBe('put 失败：x');
});

it('escapes the invisible characters of a parameter once, and keeps its spaces and line breaks', () => {
  const text = fill('Deleted in {cluster} at 5.', { cluster: 'pr\u200bod\u202e' });
  expect(text).toBe('Deleted in pr\\xe2\\x80\\x8bod\\xe2\\x80\\xae at 5.');
  expect(fill('{text}', { text })).toBe(text);
  expect(fill('{time}', { time: '9:00\u202fPM\nC:\\data' })).toBe('9:00\u202fPM\nC:\\data');
});
