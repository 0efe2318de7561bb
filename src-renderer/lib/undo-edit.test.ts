import { expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import type { AppContext } from './context.ts';
import { undoAction } from './undo-edit.ts';

it.each([
  [{ ended: 'failed', changed: 0, uncertain: 0 }, 'undoFailed'],
  [{ ended: 'failed', changed: 0, uncertain: 2 }, 'unconfirmed'],
  [{ ended: 'failed', changed: 128, uncertain: 0 }, 'unconfirmed'],
  [{ ended: null, changed: 0, uncertain: 0 }, 'unconfirmed'],
])('reports an error after the progress %o as %s', (progress, message) => {
  const fake = new FakeClient();
  const failed = vi.fn();
  const i18n = { messages: () => (id: string) => id };
  const app = { toasts: { failed }, i18n } as unknown as AppContext;
  undoAction(app, fake.client, summary(), { key: new Uint8Array([1]), undoId: '1' })?.run();
  const stream = fake.lastStream('keys.bulkUndo');
  stream.push(progress);
  stream.end(new ContractCallError('Unavailable', 'lost'));
  expect(failed.mock.calls.map(([text]) => text)).toEqual([message]);
});

it('names the cluster of the edit, even after a switch to another one', () => {
  const fake = new FakeClient();
  const done = vi.fn();
  const i18n = { messages: () => (_id: string, params?: object) => params };
  const app = { toasts: { done }, i18n, cluster: summary({ id: 'dev', name: 'dev' }) };
  const edit = { key: new Uint8Array([1]), undoId: '1' };
  const action = undoAction(
    app as unknown as AppContext,
    fake.client,
    summary({ id: 'r-1', name: 'prod' }),
    edit,
  );
  action?.run();
  const stream = fake.lastStream('keys.bulkUndo');
  stream.push({ changed: 1, conflicts: 0, leaseEnded: 0, revision: 5 });
  stream.end(null);
  expect(done.mock.calls[0]?.[0]).toEqual({ cluster: 'prod', revision: 5 });
});

it.each([
  ['Cancelled', 'notApplied', []],
  ['Cancelled', 'unknown', [['unconfirmed']]],
  ['Unavailable', 'notApplied', [['undoFailed']]],
  ['Unavailable', 'unknown', [['unconfirmed']]],
] as const)('reports %s as %s before any progress', (code, outcome, toasts) => {
  const fake = new FakeClient();
  const failed = vi.fn();
  const app = { toasts: { failed }, i18n: { messages: () => (id: string) => id } };
  const edit = { key: new Uint8Array([1]), undoId: '1' };
  undoAction(app as unknown as AppContext, fake.client, summary(), edit)?.run();
  fake.lastStream('keys.bulkUndo').end(ContractCallError.from({ code, message: 'no', outcome }));
  expect(failed.mock.calls.map(([text]) => [text])).toEqual(toasts);
});

it('skips an expensive check for later deletions, and reports that', () => {
  const fake = new FakeClient();
  const done = vi.fn();
  const app = { toasts: { done }, i18n: { messages: () => String } } as unknown as AppContext;
  undoAction(app, fake.client, summary(), { key: new Uint8Array([1]), undoId: '1' })?.run();
  const stream = fake.lastStream('keys.bulkUndo');
  expect(stream.input).toMatchObject({ id: '1', ifExpensive: 'skip' });
  stream.push({ changed: 1, conflicts: 0, leaseEnded: 0, mayRestoreDeleted: true });
  stream.end(null);
  expect(done.mock.calls[0]?.[0]).toBe('unchecked');
});
