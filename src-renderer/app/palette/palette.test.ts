import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient } from '#testing/fake-client.ts';
import {
  KeySearch,
  matchWords,
  type PaletteItem,
  scopeOf,
  search,
  withRecents,
} from './palette.svelte.ts';

function item(group: PaletteItem['group'], label: string): PaletteItem {
  return { id: `${group}-${label}`, group, label, icon: 'key', detail: '', run: () => {} };
}

const items = [
  item('actions', 'Restart n3'),
  item('actions', 'Start n1'),
  item('views', 'Go to Storage'),
  item('clusters', 'Switch to staging'),
  item('app', 'Theme: Dark'),
];
const labels = (query: string) => search(items, query).map((result) => result.item.label);

describe('search', () => {
  it('lists all items for an empty query', () => expect(labels('')).toHaveLength(5));

  it('lists a destructive action only if the query matches it, even if it was run recently', () => {
    const kill = { ...item('actions', 'Kill n1'), danger: true };
    const list = withRecents([kill, ...items], [kill.id]);
    for (const query of ['', '>', '> ']) {
      expect(search(list, query).map((result) => result.item.label)).not.toContain('Kill n1');
    }
    expect(search(list, 'kill')[0]?.item).toMatchObject({ label: 'Kill n1' });
  });

  it('lists recently run items first and then the views, without duplicates', () => {
    const recents = ['app-Theme: Dark', 'gone', 'actions-Start n1'];
    const list = search(withRecents(items, recents), '');
    expect(list.map(({ item: { label, group } }) => `${group} ${label}`)).toEqual([
      'recent Theme: Dark',
      'recent Start n1',
      'views Go to Storage',
      'actions Restart n3',
      'clusters Switch to staging',
    ]);
  });

  it('ranks matches at the start of a label first', () => {
    expect(labels('sta')).toEqual(['Start n1', 'Restart n3', 'Switch to staging']);
    expect(labels('st')).toEqual(['Start n1', 'Restart n3', 'Go to Storage', 'Switch to staging']);
  });

  it('lists key searches after matching commands, so that Enter runs the command', () => {
    const withKey = [item('keys', 'Show keys that start with sto'), ...items];
    const list = search(withKey, 'sto').map((result) => result.item.label);
    expect(list).toEqual(['Go to Storage', 'Show keys that start with sto']);
  });

  it('ranks a view whose description matches above a matching setting', () => {
    const storage = {
      ...item('views', 'Go to Storage'),
      detail: 'compact, restore',
      byDetail: true,
    };
    const list = [item('app', 'Use compact rows'), storage];
    expect(search(list, 'compact')[0]?.item).toBe(storage);
  });

  it('requires every word, in any order', () => {
    expect(labels('n1 start')).toEqual(['Start n1']);
    expect(labels('start nope')).toEqual([]);
  });

  it('restricts the scope if the query starts with @, > or /', () => {
    expect(labels('@')).toEqual(['Switch to staging']);
    expect(labels('>dark')).toEqual(['Theme: Dark']);
    expect(labels('/x')).toEqual([]);
    expect(scopeOf('/a')).toEqual({ scope: 'keys', text: '/a' });
  });

  it('returns the matched ranges without overlaps', () => {
    expect(matchWords('Start n1', 'n1 sta')).toEqual([
      [0, 3],
      [6, 8],
    ]);
    expect(matchWords('aaa', 'aa a')).toEqual([[0, 2]]);
  });
});

describe('KeySearch', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it('debounces requests and aborts a superseded one', async () => {
    const fake = new FakeClient();
    const keys = new KeySearch(fake.client);
    keys.request('c1', '/a');
    keys.request('c1', '/ab');
    await vi.advanceTimersByTimeAsync(500);
    expect(fake.calls).toHaveLength(1);
    const first = fake.lastCall('keys.list');
    expect(first.input).toMatchObject({ prefix: utf8Encode('/ab') });
    keys.request('c1', '/abc');
    expect(first.signal?.aborted).toBe(true);
    first.reject(new ContractCallError('Cancelled', 'cancelled'));
    await vi.advanceTimersByTimeAsync(500);
    fake.lastCall('keys.list').resolve({ rows: [{ key: utf8Encode('/abc') }] });
    await vi.advanceTimersByTimeAsync(0);
    expect(keys.keys.map((key) => key.name)).toEqual(['/abc']);
    expect(keys.call.error).toBeNull();
    keys.request('c1', '');
    expect(keys.keys).toEqual([]);
  });

  it('retries with a leading slash if no key has the prefix', async () => {
    const fake = new FakeClient();
    const keys = new KeySearch(fake.client);
    keys.request('c1', 'users');
    await vi.advanceTimersByTimeAsync(500);
    fake.lastCall('keys.list').resolve({ rows: [] });
    await vi.advanceTimersByTimeAsync(0);
    expect(fake.lastCall('keys.list').input).toMatchObject({ prefix: utf8Encode('/users') });
    fake.lastCall('keys.list').resolve({ rows: [{ key: utf8Encode('/users/1') }] });
    await vi.advanceTimersByTimeAsync(0);
    expect(keys).toMatchObject({ prefix: '/users', keys: [{ name: '/users/1' }] });
    keys.request('c1', 'userss');
    expect(keys.prefix).toBeNull();
  });

  it('reports the error if the listing fails', async () => {
    const fake = new FakeClient();
    const keys = new KeySearch(fake.client);
    keys.request('c1', '/a');
    await vi.advanceTimersByTimeAsync(500);
    fake.lastCall('keys.list').reject(new ContractCallError('NoLeader', 'no leader'));
    await vi.advanceTimersByTimeAsync(0);
    expect(keys.call.error?.message).toBe('no leader');
  });
});
