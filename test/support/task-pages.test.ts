/** Holds every page that teaches a task to one form: its purpose, numbered steps with a picture, and last its limits. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';

const ROOT = resolve(import.meta.dirname, '../..');
const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

/** Every other page of the manual is a task page, so a new page has to have the form or be listed here. */
const OTHER_PAGES = [
  'benchmarks.md',
  'command-line.md',
  'concepts.md',
  'contributing.md',
  'node.md',
  'shortcuts.md',
  'testing.md',
  'troubleshooting.md',
  'tutorial.md',
];
const TASK_PAGES = readdirSync(join(ROOT, 'docs')).filter(
  (name) => name.endsWith('.md') && !OTHER_PAGES.includes(name),
);
const LIMITS_HEADING = '\n## Limits\n\n';

describe.each(TASK_PAGES)('%s', (name) => {
  const text = read(`docs/${name}`);
  const [tasks = '', limits = ''] = text.split(LIMITS_HEADING);

  test('starts with a paragraph on its purpose', () => {
    const [title, purpose] = tasks.split('\n\n');
    expect(title).toMatch(/^# .+$/);
    expect(purpose).toMatch(/^[\w*`[].{60,}\.$/s);
    expect(purpose).not.toMatch(/^(\d+\.|Choose|Press|Open the) /);
  });

  test('has numbered steps', () => {
    expect(tasks).toMatch(/^1\. .+?^2\. /ms);
  });

  test('has a picture with a description', () => {
    expect(tasks).toMatch(/!\[[^\]]{20,}\]\(pictures\/[\w-]+\.webp\)/);
  });

  test('ends with one table of limits', () => {
    const [header, rule, ...rows] = limits.trimEnd().split('\n');
    expect([header, rule]).toEqual(['| subject | limit |', '| --- | --- |']);
    expect(rows.length).toBeGreaterThan(0);
    expect(rows.filter((row) => !/^\| .+ \| .+ \|$/.test(row))).toEqual([]);
    expect(tasks).not.toMatch(/^#+ .*limits|\| limit \|/im);
  });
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

  test.each([...TASK_PAGES, 'tutorial.md'])('in %s are texts of the app', (name) => {
    const isKnown = (control: string) =>
      otherNames.includes(control) || texts.some((text) => text.test(control));
    expect(controlsIn(read(`docs/${name}`)).filter((control) => !isKnown(control))).toEqual([]);
  });
});
