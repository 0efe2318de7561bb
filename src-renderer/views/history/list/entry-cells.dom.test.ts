import { expect, test } from 'vitest';
import type { OperationsModel } from '#components/operations/operations-model.svelte.ts';
import type { HistoryEntry } from '#contract/history/history.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { renderInApp, until } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import EntryCells from './EntryCells.svelte';
import { labelOf } from './row-label.ts';
import { eventRow } from './rows.ts';

test.each([
  [128, 0, 1, '128 keys deleted'],
  [128, 72, 1, '128 to 200 keys'],
  [0, 20, 1, '0 to 20 keys'],
  [128, 72, 2, '64 to 100 keys'],
])(
  'a row with %i confirmed and %i uncertain writes, at %i per key, reads "%s"',
  (changed, uncertain, writesPerKey, text) => {
    const counts = { created: 0, changed: 0, deleted: changed };
    const entry: HistoryEntry = { revision: 4, counts, changes: [], summary: null, atMs: null };
    const progress = { changed, uncertain };
    const operation = {
      kind: 'delete',
      startedAtMs: 0,
      state: 'interrupted',
      writesPerKey,
      progress,
    };
    const row = { entry: changed > 0 ? entry : null, operation: operation as KeyOperation };
    renderInApp(EntryCells, {
      row: { ...row, id: 'b1', spans: [] },
      label: { title: 'Delete', key: '', others: [], more: 0 },
      words: [],
      client: new FakeClient().client,
      clusterId: 'c',
      operations: {} as OperationsModel,
    });
    expect(document.querySelectorAll('[role=gridcell]')[3]?.textContent).toContain(text);
  },
);

test.each([
  [2_000, /^[\d-]* ?[\d:]+$/, /^About /],
  [56_000, /^by /, /^Between .+ and /],
])('a change between samples that are %i ms apart has the time %s', (gapMs, text, title) => {
  const counts = { created: 0, changed: 0, deleted: 2 };
  const times = { afterMs: 1_000, atMs: 1_000 + gapMs };
  const entry: HistoryEntry = { revision: 4, counts, changes: [], summary: null, ...times };
  renderInApp(EntryCells, {
    row: { entry, operation: null, id: '4', spans: [] },
    label: { title: '', key: '', others: [], more: 0 },
    words: [],
    client: new FakeClient().client,
    clusterId: 'c',
    operations: {} as OperationsModel,
  });
  const cell = document.querySelector<HTMLElement>('[role=gridcell]');
  expect(cell?.textContent.trim()).toMatch(text);
  expect(cell?.title).toMatch(title);
});

test('a failover names its keys and their lease, and claims no expiry without evidence', async () => {
  const fake = new FakeClient();
  const lease = { id: '7a26', state: 'ended', hasOutlivedKey: false, renewedAtMs: null } as const;
  fake.answer('leases.ofDeletions', ({ deletions }) => deletions.map(() => lease));
  const row = eventRow({
    revision: 4,
    counts: { created: 0, changed: 0, deleted: 2 },
    changes: ['/db/leader', '/db/members/pg1'].map((name) => ({
      key: utf8Encode(name),
      kind: 'deleted',
      revision: 4,
    })),
    summary: null,
    atMs: null,
  });
  const { view } = renderInApp(EntryCells, {
    row,
    label: labelOf(() => '', row, []),
    words: [],
    client: fake.client,
    clusterId: 'c',
    operations: {} as OperationsModel,
  });
  await until(() => view.querySelector('[data-testid=row-lease]'));
  expect(view.textContent.replace(/\s+/g, ' ')).toMatch(
    /\/db\/leader and members\/pg1 2 keys deleted all had lease 0*7a26 ended/,
  );
});
