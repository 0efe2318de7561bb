import { describe, expect, test } from 'vitest';
import type { LeaseRow } from '#contract/leases/leases.ts';
import { MANY_LEASES } from '#lib/limits.ts';
import { GrantForm } from './grant-form.svelte.ts';
import { FADE_MS, LeaseTable } from './lease-table.svelte.ts';
import {
  leaseChange as change,
  leaseRow as row,
  leaseList as whole,
  withKey,
} from './testing/rows.ts';

function table(rows: LeaseRow[], nowMs = 0): LeaseTable {
  const made = new LeaseTable();
  made.applyChanges([whole(rows)], nowMs);
  return made;
}

const shown = (of: LeaseTable) => of.visible.map((item) => item.row.id);

describe('LeaseTable', () => {
  test('finds a lease by the value that its row has shown', () => {
    const firstKey = Buffer.from('user.rpc/1');
    const leases = table([{ ...row('1', 60), keyCount: 1, firstKey }, row('2', 60)]);
    leases.rememberValue(firstKey, '10.0.0.2:8080');
    leases.query = '0.2:8080';
    expect(shown(leases)).toEqual(['1']);
  });

  test('reads only the visible leases of a large list, unless the sort or filter needs all', () => {
    const many = Array.from({ length: MANY_LEASES + 1 }, (_, i) => (i + 1).toString(16));
    const leases = new LeaseTable();
    expect([leases.sort, leases.read]).toEqual(['key', 'seen']);
    const { length: total } = many;
    leases.applyChanges([change({ reset: true, added: many.join(' '), total })], 0);
    expect([leases.sort, leases.read, leases.isPart]).toEqual(['id', 'seen', true]);
    leases.sortBy('ttl');
    expect([leases.sort, leases.read, leases.isPart]).toEqual(['ttl', 'all', false]);
    leases.sortBy('id');
    leases.filter = 'expiring';
    expect([leases.read, leases.withKeys]).toEqual(['all', true]);
    leases.filter = 'ended';
    expect([leases.read, leases.withKeys]).toEqual(['all', true]);
  });

  test('sorts by remaining time, ID or key count, and reverses the order', () => {
    const leases = table([
      row('ff', 30, { keyCount: 1 }),
      row('100', 10, { keyCount: 5 }),
      row('a', 20),
    ]);
    leases.sortBy('ttl');
    expect(shown(leases)).toEqual(['100', 'a', 'ff']);
    leases.sortBy('ttl');
    expect(shown(leases)).toEqual(['ff', 'a', '100']);
    leases.sortBy('id');
    expect(shown(leases)).toEqual(['a', 'ff', '100']);
    leases.sortBy('keyCount');
    expect(shown(leases)).toEqual(['100', 'ff', 'a']);
  });

  test('searches by id or first key, and filters', () => {
    const firstKey = new TextEncoder().encode('/app/Worker');
    const leases = table([row('694d9a', 3), row('694d9b', 30, { keyCount: 2, firstKey })]);
    leases.query = '0x694D9B';
    expect(shown(leases)).toEqual(['694d9b']);
    leases.query = 'worker 4d9 app/';
    expect(shown(leases)).toEqual(['694d9b']);
    leases.found = new Map([['694d9a', '/app/a-worker']]);
    expect(leases.visible.map(({ name }) => name)).toEqual(['/app/Worker', '/app/a-worker']);
    leases.query = '';
    leases.filter = 'expiring';
    expect(shown(leases)).toEqual(['694d9a']);
    leases.filter = 'noKeys';
    expect(shown(leases)).toEqual(['694d9a']);
    expect([leases.expiringCount, leases.counts.noKeys, leases.counts.keys]).toEqual([1, 1, 2]);
  });

  test('does not count leases as expiring that may have been renewed since they were read', () => {
    const leases = table([row('a', 10), row('b', 10), row('c', 60)]);
    // Only one of the leases that are about to expire is read again.
    leases.applyChanges([change({ rows: [row('b', 4)], total: 3 })], 6_000);
    leases.tick(6_100);
    leases.sortBy('ttl');
    expect(leases.expiringCount).toBe(1);
    expect(leases.visible.map((item) => leases.leftMs(item))).toEqual([4_000, 54_000, null]);
    expect(shown(leases)).toEqual(['b', 'c', 'a']);
    leases.filter = 'expiring';
    expect(shown(leases)).toEqual(['b']);
    leases.applyChanges([change({ rows: [row('a', 9)], total: 3 })], 7_000);
    expect(leases.expiringCount).toBe(1);
  });

  test('counts a stopped lease as expiring, but not one with a short TTL that is renewing', () => {
    const leases = table([row('a', 20, { state: 'stopped' }), row('b', 2, { state: 'renewing' })]);
    leases.filter = 'expiring';
    expect(shown(leases)).toEqual(['a']);
  });

  test('lists a lease whose renewal is late as expiring, even if its next reading is delayed', () => {
    const leases = table([row('a', 25, { isLate: true }), row('b', 25)]);
    leases.filter = 'expiring';
    expect(leases.visible.map((item) => leases.stateOf(item))).toEqual(['late']);
    leases.tick(22_000);
    expect(shown(leases)).toEqual(['a']);
  });

  test('counts down between readings', () => {
    const leases = table([row('a', 10)], 1_000);
    leases.tick(4_500);
    const item = leases.visible[0];
    expect(item && leases.leftMs(item)).toBe(7_000);
  });

  test('changes all countdowns at the same moment, once a second', () => {
    const leases = table([row('a', 90)], 1_200);
    leases.applyChanges([change({ added: 'b', rows: [row('b', 9)], total: 2 })], 1_700);
    const leftAt = (nowMs: number) => {
      leases.tick(nowMs);
      return leases.items.map((item) => leases.leftMs(item));
    };
    expect(leftAt(2_100)).toEqual([89_000, 9_000]);
    expect(leftAt(2_900)).toEqual([89_000, 9_000]);
    expect(leftAt(3_100)).toEqual([88_000, 8_000]);
  });

  test('fades out an expired lease, then removes it and its mark', () => {
    const leases = table([row('a', 1), row('b', 50)]);
    leases.toggle('a');
    leases.toggle('b');
    leases.applyChanges([whole([row('b', 49)])], 1_000);
    expect(leases.items.find((item) => item.row.id === 'a')?.goneAtMs).toBe(1_000);
    expect([...leases.marked]).toEqual(['b']);
    leases.tick(1_000 + FADE_MS - 1);
    expect(shown(leases)).toContain('a');
    leases.tick(1_000 + FADE_MS);
    expect(shown(leases)).toEqual(['b']);
  });

  test('removes a row without fading if it only dropped off a truncated list', () => {
    const leases = table([row('a', 500), row('b', 50)]);
    leases.applyChanges([whole([row('b', 49)], 9_000)], 1_000);
    expect(shown(leases)).toEqual(['b']);
    expect(leases.total).toBe(9_000);
  });

  test('marks and unmarks all displayed rows', () => {
    const leases = table([row('a1', 5), row('a2', 6), row('b', 7)]);
    leases.query = 'a';
    leases.toggleAll();
    expect([...leases.marked].sort()).toEqual(['a1', 'a2']);
    leases.toggleAll();
    expect(leases.marked.size).toBe(0);
  });

  test('sorts ten thousand leases by TTL', () => {
    const rows = Array.from({ length: 10_000 }, (_, i) => row((i + 1).toString(16), i % 977));
    const leases = table(rows);
    leases.sortBy('ttl');
    expect(leases.visible).toHaveLength(10_000);
    expect(leases.visible[0]?.row.ttl).toBe(0);
  });
});

describe('the order of the rows', () => {
  const ROWS = [
    row('1', 10, withKey('/svc/b/2')),
    row('2', 20, withKey('/svc/b/1')),
    row('3', 30, withKey('/svc/a')),
    row('4', 40),
  ];

  test('is by key with shared folders as groups, and renewals do not change it', () => {
    const leases = table(ROWS);
    const { groups } = leases.layout;
    expect(shown(leases)).toEqual(['3', '2', '1', '4']);
    expect(groups).toEqual([
      { folder: '/svc/', from: 0, to: 1, count: null },
      { folder: '/svc/b/', from: 1, to: 3, count: 2 },
    ]);
    leases.applyChanges([change({ rows: [row('1', 60, withKey('/svc/b/2'))], total: 4 })], 1_000);
    expect(shown(leases)).toEqual(['3', '2', '1', '4']);
    expect(leases.layout.groups).toBe(groups);
  });

  test.each([{ isPointed: true }, { isFocused: true }, { openId: '2' }])(
    'by time left holds still with %j, and catches up afterwards',
    (reading) => {
      const leases = table(ROWS);
      Object.assign(leases, reading);
      leases.sortBy('ttl');
      expect(shown(leases)).toEqual(['1', '2', '3', '4']);
      const rows = [row('1', 60), row('5', 9)];
      leases.applyChanges([change({ added: '5', removed: ['3'], rows, total: 4 })], 1_000);
      leases.tick(1_000 + FADE_MS);
      expect([shown(leases), leases.layout.isBehind]).toEqual([['1', '2', '3', '4', '5'], true]);
      expect(leases.visible[0]?.row.ttl).toBe(60);
      Object.assign(leases, { isPointed: false, isFocused: false, openId: null });
      leases.tick(1_000 + FADE_MS);
      expect(shown(leases)).toEqual(['5', '2', '4', '1']);
    },
  );

  test('gets no new heading above a held row, until the list is updated', () => {
    const leases = Object.assign(table(ROWS), { openId: '2' });
    const { groups } = leases.layout;
    const rows = [row('3', 30, withKey('/svc/a/1')), row('5', 9, withKey('/svc/a/2'))];
    leases.applyChanges([change({ added: '5', rows, total: 5 })], 1_000);
    expect([shown(leases), leases.layout.groups]).toEqual([['3', '2', '1', '4', '5'], groups]);
    leases.sortAgain();
    expect([shown(leases), leases.layout.groups.length]).toEqual([['3', '5', '2', '1', '4'], 2]);
  });

  test('is sorted once the keys arrive, although a link has opened a lease', () => {
    const unread = ROWS.map(({ id, ttl }) => row(id, ttl, { keyCount: null }));
    const leases = Object.assign(table(unread), { openId: '2' });
    expect(shown(leases)).toEqual(['1', '2', '3', '4']);
    leases.applyChanges([change({ rows: ROWS.slice(0, 1), total: 4 })], 50);
    expect(shown(leases)[0]).toBe('1');
    leases.applyChanges([change({ rows: ROWS, total: 4 })], 100);
    expect(shown(leases)).toEqual(['3', '2', '1', '4']);
    // A reopened stream starts without the keys again.
    leases.applyChanges([whole(unread)], 200);
    expect(leases.visible[0]?.name).toBe('/svc/a');
  });

  test('loses the leases that the user revokes immediately', () => {
    const leases = Object.assign(table(ROWS), { isPointed: true });
    expect(shown(leases)).toHaveLength(4);
    leases.removeRevoked(['2', '3']);
    expect([shown(leases), leases.total]).toEqual([['1', '4'], 2]);
  });
});

describe('an incrementally loaded lease list', () => {
  test('shows unread IDs immediately, below the leases that have been read', () => {
    const leases = new LeaseTable();
    leases.sortBy('ttl');
    const added = 'a b c';
    leases.applyChanges([change({ reset: true, added, rows: [row('b', 5)], total: 3 })], 0);
    expect(shown(leases)).toEqual(['b', 'a', 'c']);
    expect([leases.counts.living, leases.counts.read, leases.counts.keysRead]).toEqual([3, 1, 1]);
    leases.applyChanges([change({ rows: [row('c', 3, { keyCount: null })], total: 3 })], 0);
    expect(shown(leases)).toEqual(['c', 'b', 'a']);
    expect([leases.counts.read, leases.counts.keysRead, leases.counts.noKeys]).toEqual([2, 1, 1]);
    leases.filter = 'noKeys';
    expect(shown(leases)).toEqual(['b']);
  });

  test('fades out a removed lease, but keeps one that is granted again with the same ID', () => {
    const leases = table([row('a', 50), row('b', 60)]);
    leases.applyChanges([change({ removed: ['a', 'b'], total: 0 })], 1_000);
    expect([leases.counts.living, shown(leases)]).toEqual([0, ['a', 'b']]);
    leases.applyChanges([change({ added: 'b', rows: [row('b', 60)], total: 1 })], 1_200);
    leases.tick(1_000 + FADE_MS);
    expect(shown(leases)).toEqual(['b']);
  });

  test('ignores a row for a lease that is not listed', () => {
    const leases = table([row('a', 50)]);
    leases.applyChanges([change({ rows: [row('z', 1)], total: 1 })], 1_000);
    expect(shown(leases)).toEqual(['a']);
  });

  test('keeps the same items after an empty change', () => {
    const leases = table([row('a', 50)]);
    const before = leases.items;
    leases.applyChanges([change({ total: 1 })], 1_000);
    expect(leases.items).toBe(before);
    leases.applyChanges([change({ rows: [row('a', 20, { keepAlive: true })], total: 1 })], 1_000);
    expect(leases.visible[0]).toMatchObject({ endMs: 21_000, row: { keepAlive: true } });
  });
});

describe('the grant form', () => {
  test('validates the TTL and the lease ID', () => {
    const form = new GrantForm();
    expect(form.isValid).toBe(true);
    const ttls: [string, string | null][] = [
      ['', 'empty'],
      ['1.5', 'notWhole'],
      ['-1', 'notWhole'],
      ['0', 'range'],
      ['9,000,000,001', 'range'],
      ['3,600', null],
    ];
    for (const [text, problem] of ttls) {
      form.ttl = text;
      expect(form.ttlProblem).toBe(problem);
    }
    expect(form.ttlSeconds).toBe(3_600);
    const ids: [string, string | null][] = [
      ['', null],
      ['0x1F', null],
      ['xyz', 'notHex'],
      ['0', 'zero'],
      ['-000000000000005', null],
      ['9223372036854775808', 'notHex'],
      ['7fffffffffffffff', null],
    ];
    for (const [text, problem] of ids) {
      form.id = text;
      expect(form.idProblem).toBe(problem);
    }
  });
});
