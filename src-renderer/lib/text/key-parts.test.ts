// @module-tag integration
import { describe, expect, test } from 'vitest';
import { type Random, seededRandom } from '#base/prng.ts';
import { percentDecoded } from '#common/keys/percent-escapes.ts';
import { providerKey } from '#testing/dubbo.ts';
import { foldersOf, lastSegmentStart, layoutKey, omittedLength } from './key-parts.ts';
import { cellsOf } from './key-width.ts';
import { wordSpans } from './search-words.ts';

/** Returns what is visible at a width, by the rules of KeyName's styles. */
function drawn(key: string, cells: number, others: readonly string[] = [], search = ''): string {
  return layoutKey(key, { others, marks: search === '' ? [] : wordSpans(key, [search], 0) })
    .map(({ from, to, minCells, gapCells }) => {
      if (cells >= minCells) return key.slice(from, to);
      return gapCells !== null && cells >= gapCells ? '…' : '';
    })
    .join('');
}

function widthOf(text: string): number {
  return cellsOf(text.replaceAll('…', '.'));
}

describe('a key without rivals', () => {
  const key = '/config/production/eu-west-1/checkout/logging.yaml';

  test.each([
    [50, key],
    [49, '/config/…/eu-west-1/checkout/logging.yaml'],
    [40, '/config/…/checkout/logging.yaml'],
    [30, '/config/…/logging.yaml'],
    [21, '/…/logging.yaml'],
  ])('loses whole folders from the middle at %i cells', (cells, expected) => {
    expect(drawn(key, cells)).toBe(expected);
  });

  test.each([
    ['app:sessions:eu-west-1:user:8f14e45fceea167a', 34, 'app:…:user:8f14e45fceea167a'],
    ['com.example.billing.invoices.retention.days', 30, 'com.….invoices.retention.days'],
    ['notification-dispatcher-d29bd05a1-56a49', 30, 'notification-…-d29bd05a1-56a49'],
    ['0123456789abcdefghijklmnopqrstuvwxyzABCD', 26, '01234567…opqrstuvwxyzABCD'],
    ['/配置/生产环境/华东一区/支付网关/日志级别', 30, '/配置/…/支付网关/日志级别'],
  ])('%s is cut once at %i cells', (name, cells, expected) => {
    expect(drawn(name, cells)).toBe(expected);
  });
});

describe('keys with the same ending', () => {
  const drawAll = (keys: string[], cells: number) => keys.map((key) => drawn(key, cells, keys));

  test('keep the folder in which they differ', () => {
    const keys = ['production', 'staging'].map(
      (stage) => `/config/${stage}/eu-west-1/checkout/level`,
    );
    expect(drawAll(keys, 28)).toEqual(['/config/production/…/level', '/config/staging/…/level']);
    const services = ['checkout', 'inventory'].map(
      (name) => `/config/production/eu-west-1/${name}/level`,
    );
    expect(drawAll(services, 26)).toEqual([
      '/config/…/checkout/level',
      '/config/…/inventory/level',
    ]);
  });

  test('shorten the folder in which they differ before they get a second cut', () => {
    const keys = ['118f5049-40f0-4a5b-1143c3e6dd10', '11b4a353-6e90-f869-e1e7e503f84d'].map(
      (tenant) => `${tenant}/entitlements/checkout/limits.json`,
    );
    expect(drawAll(keys, 38)).toEqual([
      '118f5049-40f0-4a5b-…/limits.json',
      '11b4a353-6e90-f869-…/limits.json',
    ]);
  });

  test('shorten a UUID before they lose a named folder', () => {
    const ids = ['3f2a9c1e-77b0-4757-d785-0c1d2e3f4a5b', '9b41d07c-12aa-4c3e-8f10-5e6f7a8b9c0d'];
    const keys = ids.map((id) => `/jobs/billing/${id}/state`);
    expect(drawAll(keys, 30)).toEqual([
      '/jobs/billing/3f2a9c1e-…/state',
      '/jobs/billing/9b41d07c-…/state',
    ]);
  });

  test.each([
    '/tenants/ID/entitlements/notification-dispatcher/request-limits.json',
    '/production/eu-west-1/notification-dispatcher/ID/state',
  ])('need only one cut around the UUID in %s', (pattern) => {
    const ids = ['3f2a9c1e-77b0-4757-d785-0c1d2e3f4a5b', '9b41d07c-12aa-4c3e-8f10-5e6f7a8b9c0d'];
    const keys = ids.map((id) => pattern.replace('ID', id));
    for (let cells = 40; cells < 85; cells++) {
      const texts = [...drawAll(keys, cells), drawn(keys[0] ?? '', cells)];
      expect(texts.filter((text) => text.split('…').length > 2)).toEqual([]);
      expect(texts[0]).not.toBe(texts[1]);
    }
  });

  test('get a second cut if they differ only in the middle of 1 KB', () => {
    const keys = ['A', 'B'].map((middle) => `${'x'.repeat(512)}${middle}${'y'.repeat(511)}`);
    for (const text of drawAll(keys, 40)) expect(text).toMatch(/^x+…[AB]y+…y+$/);
  });
});

describe('encoded URLs', () => {
  const nameOf = (key: string) => key.slice(lastSegmentStart(key));
  const drawAll = (keys: string[], cells: number, search = '') =>
    keys.map((key) => percentDecoded(drawn(key, cells, keys, search)));

  test('show their hosts in narrow and wide columns, and fit', () => {
    const hosts = ['192.168.1.7', '192.168.1.17', '10.0.0.7'];
    const keys = hosts.map((host, i) => providerKey(host, { timestamp: 1526645662711 + i }));
    for (const names of [keys, keys.map(nameOf), keys.map((key) => key.toLowerCase())]) {
      for (let cells = 26; cells < 300; cells += 7) {
        for (const [i, text] of drawAll(names, cells).entries()) {
          expect(text).toContain(`${hosts[i]}:20880`);
          expect(widthOf(text), text).toBeLessThanOrEqual(cells);
        }
      }
    }
  });

  test('on the same host show the parameter in which they first differ', () => {
    const keys = ['blue', 'green'].map((group, timestamp) =>
      nameOf(providerKey('10.0.0.7', { group, timestamp })),
    );
    expect(drawAll(keys, 38)).toEqual([
      'dubbo://10.0.0.7:20880/…&group=blue&…',
      'dubbo://10.0.0.7:20880/…&group=green&…',
    ]);
  });

  test('in different folders show the folder and the host', () => {
    const keys = ['org.example.Cart', 'org.example.Order'].map((service) =>
      providerKey('10.0.0.7', { service }),
    );
    const texts = drawAll(keys, 44);
    expect(texts[0]).toMatch(/Cart.*10.0.0.7:20880/);
    expect(texts[1]).toMatch(/Order.*10.0.0.7:20880/);
  });

  test('show the match of a search', () => {
    const [text] = drawAll([nameOf(providerKey('10.0.0.7'))], 42, 'side=provider');
    expect(text).toBe('dubbo://10.0.0.7:20880/…&side=provider&…');
  });
});

const WORDS = [
  ...[
    'config',
    'production',
    'staging',
    'eu-west-1',
    'eu-west-2',
    'recommendation-engine',
    'a',
    'b',
    'v1',
  ],
  ...[
    'logging.yaml',
    'notification-dispatcher-d29bd05a1-56a49',
    'two words',
    '支付网关',
    '生产环境',
    '😀😀',
  ],
  ...['\\xff\\xfe', 'line\\x0abreak', '0123456789abcdef'.repeat(3)],
];

/** Returns an unsorted list of keys that are variations of each other. */
function randomList(random: Random): string[] {
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const separator = pick(['/', '/', '/', ':', '.', '-', '']);
  const lead = separator === '/' ? pick(['/', '']) : '';
  const lists = [Array.from({ length: pick([2, 3, 4, 5, 6, 8, 80]) }, () => pick(WORDS))];
  while (lists.length < 10) {
    const words = pick(lists);
    lists.push(words.toSpliced(random.below(words.length), pick([1, 1, 1, 0]), pick(WORDS)));
  }
  return [...new Set(lists.map((words) => lead + words.join(separator)))];
}

describe.each([1, 2, 3])('random lists of seed %i', (seed) => {
  const random = seededRandom(seed);
  const lists = Array.from({ length: 25 }, () => randomList(random));
  const widths = [20, 35, 50, 70, 110];

  test('the runs cover each character once, and split no escape or surrogate pair', () => {
    for (const key of lists.flat()) {
      const texts = layoutKey(key).map(({ from, to }) => key.slice(from, to));
      expect(texts.join('')).toBe(key);
      expect(texts.filter((text) => /^[\uDC00-\uDFFF]|\\(x.?)?$/.test(text))).toEqual([]);
      expect(texts.length).toBeLessThan(60);
    }
  });

  test('a single key is complete if it fits, and otherwise is cut once and fits', () => {
    for (const [key = ''] of lists) {
      for (const cells of widths.slice(2)) {
        const text = drawn(key, cells);
        expect(text.split('…'), key).toHaveLength(cellsOf(key) <= cells ? 1 : 2);
        expect(widthOf(text), key).toBeLessThanOrEqual(cells);
        const last = key.slice(lastSegmentStart(key));
        if (cellsOf(last) <= 45) expect(text.endsWith(last), text).toBe(true);
      }
    }
  });

  test('two keys never look the same, and overflow only if nothing more can be hidden', () => {
    for (const keys of lists) {
      const shortest = keys.map((key) => drawn(key, 0, keys));
      for (const cells of widths) {
        const texts = keys.map((key) => drawn(key, cells, keys));
        expect(texts).toEqual([...new Set(texts)]);
        expect(texts.filter((text, i) => widthOf(text) > cells && text !== shortest[i])).toEqual(
          [],
        );
      }
    }
  });
});

test('dims the folder, except for matches', () => {
  const runs = layoutKey('/app/eu/b', { marks: [[5, 7]] });
  expect(runs.map(({ style, to }) => `${style} ${to}`)).toEqual([
    'dimmed 5',
    'marked 7',
    'dimmed 8',
    'plain 9',
  ]);
});

test.each([
  ['/app//db/host', ['/app//', 'db/']],
  ['app:db:host', ['app:', 'db:']],
  ['/host/', ['/']],
  ['host', []],
])('%s wraps after %j', (key, folders) => {
  expect(foldersOf(key).map((span) => key.slice(...span))).toEqual(folders);
});

test('omits the complete folders of a prefix, but never the entire key', () => {
  expect(omittedLength('/registry/pods/a', '/registry/po')).toBe(10);
  expect(omittedLength('/registry/pods/', '/registry/pods/')).toBe(0);
  expect(omittedLength('app.db.host', 'app.db.')).toBe(7);
  expect(omittedLength('/other/a', '/registry/')).toBe(0);
  expect(omittedLength('/a', '')).toBe(0);
  expect(omittedLength('/', '/')).toBe(0);
});
