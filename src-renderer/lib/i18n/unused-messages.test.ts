/** Finds unused messages, which should be deleted. */
import { expect, it } from 'vitest';
import { readSources } from '#testing/sources.ts';
import { en } from './en.ts';

const catalogues = import.meta.glob<Record<string, { en: object }>>(
  '../../{app,views}/**/*messages.ts',
  {
    eager: true,
  },
);
const NOT_A_USE = /messages\.ts$|\.test\.ts$|^lib\/i18n\/(en|zh)\.ts$/;
const sources = readSources('src-renderer', /\.(ts|svelte)$/).filter(
  ({ path }) => !NOT_A_USE.test(path),
);

/** A value sent by the main process can also be a message key. */
const contract = readSources('src-main', /^(common|contract)\/.*\.ts$/);

/** Returns a check for whether a source under this folder uses a message key, as 'kind_a' or `kind_${kind}`. */
function usedBelow(folder: string): (word: string) => boolean {
  const below = sources.filter(({ path }) => path.startsWith(folder));
  const text = [...below, ...contract].map((source) => source.text).join('\n');
  // Matches quoted names, and the keys of numeric tables.
  const literals = new Set(
    [...text.matchAll(/'([\w.-]+)'|\b\w+(?=: (?:\d|null))/g)].map(([all, word]) => word ?? all),
  );
  const patterns = [...text.matchAll(/`([\w.]*\$\{[^`]+)`/g)]
    .map(([, template = '']) => template.split(/\$\{[^}]*\}/))
    .filter((parts) => parts.join('').length > 1 && parts.every((part) => /^[\w.]*$/.test(part)))
    .map((parts) => new RegExp(`^${parts.map((part) => part.replaceAll('.', '\\.')).join('.+')}$`));
  return (word) => literals.has(word) || patterns.some((pattern) => pattern.test(word));
}

const all: [catalogue: string, folder: string, words: object][] = [['the app', '', en]];
for (const [path, module] of Object.entries(catalogues)) {
  // A view's messages may be used anywhere in that view, and dialog messages anywhere in the app.
  const folder = /^(?:..\/){2}(app\/|views\/\w+\/)/.exec(path)?.[1] ?? '';
  for (const [name, words] of Object.entries(module)) all.push([name, folder, words.en]);
}

const folders = new Set(all.map(([, folder]) => folder));
const checks = new Map([...folders].map((folder) => [folder, usedBelow(folder)]));

it.each(all)('every message of %s is used', (_, folder, words) => {
  const isUsed = checks.get(folder) ?? expect.unreachable();
  expect(Object.keys(words).filter((word) => !isUsed(word))).toEqual([]);
});
