// @module-tag integration
// Svelte throws if two items of a keyed list have the same key, and any two texts can be equal in some language or data.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AST, parse } from 'svelte/compiler';
import { expect, test } from 'vitest';

const RENDERER = join(import.meta.dirname, '..');
/** Line numbers, process IDs and endpoints look like IDs, but can repeat as texts do. */
const TEXT_FIELD = /\b(?:label|text|title|message|pid|endpoint)\b|\.(?:line|firstLine)\b/;

function* listNodes(node: unknown): Generator<AST.SvelteNode> {
  if (typeof node !== 'object' || node === null) return;
  if ('type' in node) yield node as AST.SvelteNode;
  for (const child of Object.values(node)) yield* listNodes(child);
}

/** Returns the keys that are named like a text, or are the item itself while the list prints that item. */
function findTextKeys(source: string): string[] {
  const sourceOf = (node: unknown): string => {
    const { start, end } = node as AST.BaseNode;
    return source.slice(start, end);
  };
  return [...listNodes(parse(source, { modern: true }).fragment)].flatMap((block) => {
    if (block.type !== 'EachBlock' || !block.key || !block.context) return [];
    const key = sourceOf(block.key);
    const printed = [...listNodes(block.body)]
      .flatMap((node) => (node.type === 'Fragment' ? node.nodes : []))
      .flatMap((node) => (node.type === 'ExpressionTag' ? [sourceOf(node.expression)] : []));
    const isPrintedItem = key === sourceOf(block.context) && printed.includes(key);
    return TEXT_FIELD.test(key) || isPrintedItem ? [key] : [];
  });
}

test('recognises a key that is display text', () => {
  expect(findTextKeys('{#each rows as row (row.label)}<Row {row} />{/each}')).toEqual([
    'row.label',
  ]);
  expect(findTextKeys('{#each notes as note (note)}<p>{note}</p>{/each}')).toEqual(['note']);
  expect(findTextKeys('{#each ids as id (id)}<Row {id} />{/each}')).toEqual([]);
});

test('no list is keyed by its display text', () => {
  const found = readdirSync(RENDERER, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.svelte'))
    .flatMap((file) => {
      const source = readFileSync(join(RENDERER, file), 'utf8');
      // Parsing only the markup of the files with lists keeps the test quick.
      const markup = source.replace(/<(script|style)\b.*?<\/\1>/gs, '');
      if (!markup.includes('{#each')) return [];
      return findTextKeys(`<script lang="ts"></script>${markup}`).map((key) => `${file}: ${key}`);
    });
  expect(found, 'Key these lists by an ID, or remove the key').toEqual([]);
});
