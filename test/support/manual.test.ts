/** Checks that everything the manual names exists. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CONTRACT_ERROR_CODES } from '../../src-main/contract/errors.ts';
import { FLAGS } from '../../src-main/node/config/flags.ts';
import { parseNodeFlags } from '../../src-main/node/config.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const page = (name: string) => readFileSync(join(ROOT, 'docs', name), 'utf8');
const PAGES = readdirSync(join(ROOT, 'docs')).filter((name) => name.endsWith('.md'));

/** Returns the text of all inline code spans. */
function codeSpans(text: string): string[] {
  return [...text.matchAll(/`([^`\n]+)`/g)].map((match) => match[1] as string);
}

/** Returns the heading anchors as GitHub generates them. */
function anchorsOf(markdown: string): string[] {
  return [...markdown.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

describe.each(PAGES)('%s', (name) => {
  const text = page(name);

  test('links to files and headings that are there', () => {
    for (const [, link = ''] of text.matchAll(/\]\(([^)]+)\)/g)) {
      if (/^https?:/.test(link)) continue;
      const [path = '', anchor] = link.split('#');
      const file = path === '' ? join(ROOT, 'docs', name) : join(ROOT, 'docs', path);
      expect(existsSync(file), link).toBe(true);
      if (anchor !== undefined) expect(anchorsOf(readFileSync(file, 'utf8'))).toContain(anchor);
    }
  });

  test('names scripts that package.json has', () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    const named = [...text.matchAll(/npm run ([\w:]+)/g)].map((match) => match[1] as string);
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining(named));
  });
});

describe('troubleshooting.md', () => {
  const text = page('troubleshooting.md');

  test('has every error code of the contract', () => {
    expect(codeSpans(text)).toEqual(expect.arrayContaining([...CONTRACT_ERROR_CODES]));
  });

  test('quotes what the program says', () => {
    const sources = ['bin', 'src-main', 'src-renderer'].map(allText).join('\n');
    const [errors = ''] = text.split('\n## Logs and diagnostics');
    const quotes = [...errors.matchAll(/^\| (`.+?) \|/gm)].flatMap(([, cell = '']) =>
      codeSpans(cell),
    );
    const parts = quotes.flatMap((quote) => quote.split('…')).map((part) => part.trim());
    expect(quotes.length).toBeGreaterThan(50);
    expect(parts.filter((part) => !sources.includes(part))).toEqual([]);
  });
});

function allText(folder: string): string {
  const files = readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true });
  return files
    .filter((file) => file.isFile() && !file.name.endsWith('.test.ts'))
    .map((file) => readFileSync(join(file.parentPath, file.name), 'utf8'))
    .join('\n');
}

describe('node.md', () => {
  const [taken = '', refused = ''] = page('node.md').split('These flags of etcd are rejected');
  const flagsIn = (text: string) =>
    codeSpans(text).flatMap((span) => /^--([a-z0-9-]+)(?: |$)/.exec(span)?.[1] ?? []);

  test('has every flag of a node', () => {
    expect(flagsIn(taken)).toEqual(expect.arrayContaining(Object.keys(FLAGS)));
  });

  test.each(flagsIn(refused.split('\n##')[0] ?? ''))('is right that --%s is rejected', (name) => {
    expect(() => parseNodeFlags([`--${name}=true`])).toThrow(`--${name} is not supported`);
  });
});
