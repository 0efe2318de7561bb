/** Checks that everything the manual names exists. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CONTRACT_ERROR_CODES } from '#contract/errors.ts';
import { FLAGS } from '#node/config/flags.ts';
import { parseNodeFlags } from '#node/config.ts';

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

function expectValidLinks(document: string): void {
  for (const [, link = ''] of readFileSync(document, 'utf8').matchAll(/\]\(([^)]+)\)/g)) {
    if (/^https?:/.test(link)) continue;
    const [path = '', anchor] = link.split('#');
    const file = path === '' ? document : join(dirname(document), path);
    expect(existsSync(file), link).toBe(true);
    if (anchor !== undefined) expect(anchorsOf(readFileSync(file, 'utf8'))).toContain(anchor);
  }
}

test('README.md links to every page of the manual', () => {
  const readme = readFileSync(join(ROOT, 'README.md'), 'utf8');
  expect(PAGES.filter((name) => !readme.includes(`](docs/${name})`))).toEqual([]);
});

const FILES = ['src-main', 'src-renderer', 'test', 'resources'].flatMap((folder) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map(
    (path) => `${folder}/${path.replaceAll('\\', '/')}`,
  ),
);
const CODE_GUIDES = [
  'ARCHITECTURE.md',
  ...FILES.filter((file) => /^src-.*\/README\.md$/.test(file)),
];

describe.each(CODE_GUIDES)('%s', (guide) => {
  test('links only to existing files and headings', () => {
    expectValidLinks(join(ROOT, guide));
  });

  test('names only existing source files', () => {
    const named = codeSpans(readFileSync(join(ROOT, guide), 'utf8'))
      .filter((span) => /^[\w./-]+\.(ts|svelte)$/.test(span))
      .map((span) => span.replaceAll('../', ''));
    const exists = (path: string) => FILES.some((file) => `/${file}`.endsWith(`/${path}`));
    expect(named.filter((path) => !exists(path))).toEqual([]);
  });
});

describe.each(PAGES)('%s', (name) => {
  const text = page(name);

  test('links only to existing files and headings', () => {
    expectValidLinks(join(ROOT, 'docs', name));
  });

  test('names only scripts that package.json defines', () => {
    const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    const named = [...text.matchAll(/npm run ([\w:]+)/g)].map((match) => match[1] as string);
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining(named));
  });
});

describe('troubleshooting.md', () => {
  const text = page('troubleshooting.md');

  test('lists every error code of the contract', () => {
    expect(codeSpans(text)).toEqual(expect.arrayContaining([...CONTRACT_ERROR_CODES]));
  });

  test('quotes only messages that occur in the source', () => {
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
    .filter((file) => file.isFile() && !/\.(test\.ts|md)$/.test(file.name))
    .map((file) => readFileSync(join(file.parentPath, file.name), 'utf8'))
    .join('\n');
}

describe('node.md', () => {
  const [taken = '', refused = ''] = page('node.md').split('These flags of etcd are rejected');
  const flagsIn = (text: string) =>
    codeSpans(text).flatMap((span) => /^--([a-z0-9-]+)(?: |$)/.exec(span)?.[1] ?? []);

  test('lists every flag of the node', () => {
    expect(flagsIn(taken)).toEqual(expect.arrayContaining(Object.keys(FLAGS)));
  });

  test.each(flagsIn(refused.split('\n##')[0] ?? ''))(
    'lists --%s as rejected, and the node rejects it',
    (name) => {
      expect(() => parseNodeFlags([`--${name}=true`])).toThrow(`--${name} is not supported`);
    },
  );
});
