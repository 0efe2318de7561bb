import { expect, test } from 'vitest';
import { fakeApp } from '#testing/app.ts';
import { LeaseTable } from './lease-table.svelte.ts';
import { leasesMessages } from './messages.ts';
import { leasesSummary } from './summary.ts';
import { leaseChange, leaseRow } from './testing/rows.ts';

test('shows the progress of the first load and of a large backlog, but not of one new lease', () => {
  const w = fakeApp().i18n.messages(leasesMessages);
  const table = new LeaseTable();
  const progressAfter = (change: Parameters<typeof leaseChange>[0]) => {
    table.applyChanges([leaseChange(change)], 0);
    return leasesSummary(table, w).find(({ text }) => text.startsWith('Loading'))?.text;
  };
  const first = { reset: true, added: 'a b', rows: [leaseRow('a', 60)], total: 2 };
  expect(progressAfter(first)).toBe('Loading: 1 of 2.');
  expect(progressAfter({ rows: [leaseRow('b', 60)], total: 2 })).toBeUndefined();
  expect(progressAfter({ added: 'c', total: 3 })).toBeUndefined();
  const added = Array.from({ length: 60 }, (_, i) => `f${i}`).join(' ');
  expect(progressAfter({ added, total: 63 })).toBe('Loading: 2 of 63.');
});

test('keeps the folder of a lease while only its time is read', () => {
  const table = new LeaseTable();
  const folder = Buffer.from('/registry/events/');
  const shared = { ...leaseRow('1', 60), keyCount: 2, folder };
  table.applyChanges([leaseChange({ reset: true, added: '1', rows: [shared], total: 1 })], 0);
  const timeOnly = { ...leaseRow('1', 50), keyCount: null };
  table.applyChanges([leaseChange({ rows: [timeOnly], total: 1 })], 0);
  expect(table.items[0]?.row).toMatchObject({ ttl: 50, keyCount: 2, folder });
});

test('mentions expiring leases, but not those that Kubernetes never renews', () => {
  const table = new LeaseTable();
  table.stores = ['/registry/'];
  const rows = ['/registry/events/', '/services/'].map((folder, i) => ({
    ...leaseRow(`${i + 1}`, 60),
    state: 'neverRenewed' as const,
    isLate: true as const,
    keyCount: 2,
    folder: Buffer.from(folder),
  }));
  table.applyChanges([leaseChange({ reset: true, added: '1 2', rows, total: 2 })], 0);
  const sentences = leasesSummary(table, fakeApp().i18n.messages(leasesMessages));
  expect(sentences[1]).toEqual({ text: '1 is expiring.', tone: 'warn' });
});
