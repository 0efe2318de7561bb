/** Checks that the files, commands, controls and messages that the manual names exist. doc-links.test.ts checks its links. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { buildProgram } from '#hosts/cli/program.ts';
import { parseNodeFlags } from '#node/config.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const page = (name: string) => read(`docs/${name}`);
const PAGES = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).filter(
  (name) => name.endsWith('.md'),
);

/** Returns the text of all inline code spans. */
function codeSpans(text: string): string[] {
  return [...text.matchAll(/`([^`\n]+)`/g)].map((match) => match[1] as string);
}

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
  test('names only existing source files', () => {
    const named = codeSpans(read(guide))
      .filter((span) => /^[\w./-]+\.(ts|svelte)$/.test(span))
      .map((span) => span.replaceAll('../', ''));
    const exists = (path: string) => FILES.some((file) => `/${file}`.endsWith(`/${path}`));
    expect(named.filter((path) => !exists(path))).toEqual([]);
  });
});

describe.each(PAGES)('%s', (name) => {
  const text = page(name);

  test('names only scripts that package.json defines', () => {
    const { scripts } = JSON.parse(read('package.json'));
    const named = [...text.matchAll(/npm run ([\w:]+)/g)].map((match) => match[1] as string);
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining(named));
  });
});

test('command-line.md lists exactly the commands that exist', () => {
  const silent = { out() {}, err() {}, write: async () => true };
  const program = buildProgram([], silent, () => {});
  const names = program
    .createHelp()
    .visibleCommands(program)
    .map((command) => command.name());
  const [, section = ''] = page('reference/command-line.md').split('\n## Commands\n');
  const rows = (section.split('\n## ')[0] ?? '').matchAll(/^\| (.+?) \|/gm);
  const listed = [...rows].flatMap(([, cell = '']) => codeSpans(cell));
  expect([...listed, 'help'].sort()).toEqual(names.sort());
});

/**
 * Returns a pattern for each text in the message catalogues and the views' entries. A placeholder matches one word, and
 * may be omitted at the end.
 */
function uiTexts(): RegExp[] {
  const files = ['src-renderer', 'src-main/messages'].flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
      .map((path) => `${folder}/${path.replaceAll('\\', '/')}`)
      .filter((path) => /(messages(\/[\w-]+)?|i18n\/en|\/view)\.ts$/.test(path)),
  );
  const texts = files.flatMap((file) =>
    [...read(file).matchAll(/'([A-Z][^'\n]{0,60})'/g)].map(([, text = '']) => text),
  );
  return [...new Set(texts)].map((text) => {
    const parts = text.split(/\{\w+\}/).map((part) => part.replace(/[.*+?^$()|[\]\\{}]/g, '\\$&'));
    return new RegExp(`^${parts.join('\\S+').replace(/ \\S\+$/, '( \\S+)?')}$`);
  });
}

/** Returns the bold names of controls. Bold terms start in lower case, and emphasised clauses end with punctuation. */
function controlsIn(text: string): string[] {
  const bold = [...text.matchAll(/\*\*(.+?)\*\*/gs)].map(([, span = '']) => span);
  return bold
    .filter((span) => !/[.:,]$/.test(span))
    .flatMap((span) => span.replace(/\s+/g, ' ').split(' › '))
    .map((name) => name.replace(/^\[(.+)\]\(.+\)$/, '$1'))
    .filter((name) => /^[A-Z]/.test(name));
}

describe('the names of controls', () => {
  const texts = uiTexts();
  /** The buttons of macOS and Windows, and the lead of a paragraph. */
  const otherNames = ['Open Anyway', 'More info', 'Run anyway', 'A correct client'];

  test.each(PAGES)('in %s are texts of the app', (name) => {
    const isKnown = (control: string) =>
      otherNames.includes(control) || texts.some((text) => text.test(control));
    expect(controlsIn(page(name)).filter((control) => !isKnown(control))).toEqual([]);
  });
});

describe('troubleshooting.md', () => {
  const text = page('reference/troubleshooting.md');

  test('quotes only messages that occur in the source', () => {
    const sources = ['bin', 'src-main', 'src-renderer'].map(allText).join('\n');
    const [errors = ''] = text.split('\n## Logs and diagnostics');
    const quotes = [...errors.matchAll(/^\| (`.+?) \|/gm)].flatMap(([, cell = '']) =>
      codeSpans(cell),
    );
    const parts = quotes.flatMap((quote) => quote.split('…')).map((part) => part.trim());
    expect(quotes.length).toBeGreaterThan(40);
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
  const [, refused = ''] = page('reference/node.md').split('These flags of etcd are rejected');
  const flagsIn = (text: string) =>
    codeSpans(text).flatMap((span) => /^--([a-z0-9-]+)(?: |$)/.exec(span)?.[1] ?? []);

  test.each(flagsIn(refused.split('\n##')[0] ?? ''))(
    'lists --%s as rejected, and the node rejects it',
    (name) => {
      expect(() => parseNodeFlags([`--${name}=true`])).toThrow(`--${name} is not supported`);
    },
  );
});
