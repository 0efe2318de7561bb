import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ROOT } from './cluster.ts';
import { linksOf, textOf } from './markdown-links.ts';

const manual = findFiles('docs', '.md');
const pages = [
  ...readdirSync(ROOT).filter((name) => name.endsWith('.md')),
  ...manual,
  ...['src-main', 'src-renderer', 'test'].flatMap((folder) => findFiles(folder, '.md')),
];

function findFiles(folder: string, ending: string): string[] {
  const names = readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith(ending)).map((name) => join(folder, name));
}

/** Returns the heading anchors as GitHub generates them. */
function headingsOf(page: string): string[] {
  const headings = [...textOf(page).matchAll(/^#+ (.+)$/gm)].map(([, text = '']) => text);
  return headings.map((text) =>
    text
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function isBroken(link: string): boolean {
  const [file = '', heading] = link.split('#');
  if (!existsSync(join(ROOT, file))) return true;
  return heading !== undefined && !headingsOf(file).includes(heading);
}

describe('the documents', () => {
  test.each(pages)('%s has no broken links', (page) => {
    expect(linksOf(page).filter(isBroken)).toEqual([]);
  });

  test('the index links to every page of the manual', () => {
    const linked = ['docs/README.md', ...linksOf('docs/README.md')];
    expect(manual.filter((page) => !linked.includes(page))).toEqual([]);
  });

  test('reference every picture', () => {
    const shown = new Set(pages.flatMap(linksOf));
    expect(findFiles('docs/pictures', '').filter((picture) => !shown.has(picture))).toEqual([]);
  });
});
