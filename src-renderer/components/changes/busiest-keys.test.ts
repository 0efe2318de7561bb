import { expect, it } from 'vitest';
import type { KeyChange } from '#contract/history/history.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { findBusiest } from './busiest-keys.ts';

let revision = 0;

function writes(
  count: number,
  name: (i: number) => string,
  kind: KeyChange['kind'] = 'changed',
): KeyChange[] {
  return Array.from({ length: count }, (_, i) => ({
    key: utf8Encode(name(i)),
    kind,
    revision: ++revision,
  }));
}

const SETTING = writes(1, () => '/app/config/timeout');
const offered = (...changes: KeyChange[][]) =>
  findBusiest(changes.flat())
    .map(({ hidden }) => hidden.label)
    .sort();

it.each([
  [100, 600],
  [2_000, 600],
  [2_000, 60],
])(
  'offers the folders of %i heartbeats on %i keys, but not the setting beside them',
  (count, keys) => {
    const beats = writes(count, (i) => `/app/${'abc'[i % 3]}/${i % keys}/ttl`);
    expect(offered(beats, SETTING)).toEqual(['/app/a/*', '/app/b/*', '/app/c/*']);
  },
);

it('offers a busy key instead of its folder, and ignores an import', () => {
  const imported = writes(80, (i) => `/app/config/${i}`, 'created');
  expect(
    offered(
      writes(9, () => '/app/config/beat'),
      imported,
      SETTING,
    ),
  ).toEqual(['/app/config/beat']);
});

it.each([9, 5_000])('does not offer %i keys that one revision deleted', (count) => {
  const deleted = writes(count, (i) => `/shop/staging/${i % 3}/${i}`, 'deleted');
  const deletion = deleted.map((change) => ({ ...change, revision: 0 }));
  const beats = writes(20, () => '/shop/beat');
  expect(offered(deletion, beats)).toEqual(['/shop/beat']);
  expect(offered(deletion)).toEqual([]);
});

it('ignores a key that was busy only before the newest 2,000 revisions', () => {
  const earlier = writes(500, () => '/earlier');
  const beats = writes(2_000, () => '/beat');
  expect(offered(beats, earlier)).toEqual(['/beat']);
});

it('offers new keys if nothing else is busy, and nothing for a single change', () => {
  expect(
    offered(
      writes(9, (i) => `jobs:${i}`, 'created'),
      SETTING,
    ),
  ).toEqual(['jobs:*']);
  expect(offered(SETTING)).toEqual([]);
});
