import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { renderManual } from './manual.ts';

const html = renderManual();
const valuesOf = (name: string): string[] =>
  [...html.matchAll(new RegExp(`<\\w+ [^>]*?(?<= )${name}="([^"]*)"`, 'g'))].map(
    ([, value = '']) => value,
  );

test('the built manual has every page of docs', () => {
  const docs = join(import.meta.dirname, '..', '..', 'docs');
  const pages = readdirSync(docs, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name.replaceAll('\\', '/')}`);
  expect(valuesOf('id')).toEqual(expect.arrayContaining(pages));
});

test('the built manual needs only its styles, and each link leads to a heading or a website', () => {
  const anchors = new Set(valuesOf('id').map((id) => `#${id}`));
  const links = [...valuesOf('href'), ...valuesOf('src')];
  expect(links).toContain('#docs/remote-clusters.md:protect-a-cluster-from-mistakes');
  const files = links.filter((link) => !anchors.has(link) && !/^https?:/.test(link));
  expect(files).toEqual(['manual.css']);
});
