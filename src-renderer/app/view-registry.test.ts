import { describe, expect, it } from 'vitest';
import { parseRoute } from '#stores/router.svelte.ts';
import { VIEW_NAMES, VIEWS } from './view-registry.ts';

const sources = import.meta.glob<string>('../views/*/view.ts', {
  query: '?raw',
  import: 'default',
  eager: true,
});

it('has an entry for every folder of views/', () => {
  const paths = Object.keys(import.meta.glob('../views/*/index.svelte'));
  const folders = paths.map((path) => path.split('/')[2] ?? '');
  // The overview of a snapshot has no route of its own.
  const missing = folders.filter((name) => name !== 'snapshot' && !VIEW_NAMES.includes(name));
  expect(missing, 'folders without a view.ts').toEqual([]);
});

describe.each(VIEWS)('the view $name', ({ name, group, order }) => {
  it('has a name of lowercase letters and hyphens, which a route can contain', () => {
    expect(parseRoute(`#/c/dev/${name}`, VIEW_NAMES)).toMatchObject({ view: name });
  });

  it('has an order that is unique in its group', () => {
    const same = VIEWS.filter((other) => other.group === group && other.order === order);
    expect(same.map((view) => view.name)).toEqual([name]);
  });

  it('imports only types in its entry, so that its code is loaded on demand', () => {
    expect(sources[`../views/${name}/view.ts`]).not.toMatch(/^import (?!type )/m);
  });
});
