import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { KeysModel, RETRY_MS } from './keys-model.svelte.ts';

const row = (key: string): KeyRow => ({
  key: utf8Encode(key),
  createRevision: 1,
  modRevision: 5,
  version: 1,
  lease: null,
  valueBytes: null,
});

/** A cluster that has the keys /a/1 and /a/2 at revision 10. */
function setup(cluster: Partial<ClusterSummary> = {}) {
  const fake = new FakeClient();
  const rows = [row('/a/1'), row('/a/2')];
  fake.answer('keys.list', () => ({ rows, count: 2, revision: 10, next: null }));
  fake.answer('keys.get', () => null);
  const model = new KeysModel(fake.client, () => summary(cluster));
  const listed = () =>
    fake.calls.flatMap(({ name, input }) => (name === 'keys.list' ? [input] : []));
  return { fake, model, listed };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test('a route lists a prefix, opens a key, or both', async () => {
  const { model, listed } = setup();
  await model.applyParams({});
  expect(listed()).toMatchObject([{ prefix: utf8Encode('') }]);
  await model.applyParams({ key: '/a/1' });
  expect([model.browser.opened.key, listed().length]).toEqual([utf8Encode('/a/1'), 1]);
  await model.applyParams({ prefix: '/b/', key: '/b/\\x00' });
  expect(listed()[1]).toMatchObject({ prefix: utf8Encode('/b/') });
  expect(model.browser.opened.key).toEqual(utf8Encode('/b/\0'));
});

test('a bulk action uses the prefix that was just typed, not the one still listed', async () => {
  const { model } = setup();
  await model.applyParams({});
  model.browser.search.type('/old/');
  expect(model.currentScope).toEqual({ kind: 'prefix', prefix: utf8Encode('/old/') });
});

test.each([
  [{ health: 'stopped' }, 'stopped', 'stopped'],
  [{ health: 'noQuorum', upCount: 1 }, 'stale', 'noQuorum'],
  [{ health: 'noQuorum', upCount: 0 }, 'gone', 'noQuorum'],
  [{ health: 'unreachable' }, 'gone', 'unreachable'],
  [{ readOnly: true }, null, 'readOnly'],
  [{}, null, null],
] as const)(
  'a cluster with %j has the outage %s and the write refusal %s',
  (cluster, ...expected) => {
    const { model } = setup(cluster);
    expect([model.outage, model.refusal]).toEqual(expected);
    model.create();
    model.import();
    const scope = { kind: 'prefix', prefix: utf8Encode('') } as const;
    model.change('move', scope);
    expect(model.dialog === null).toBe(expected[1] !== null);
    model.export(scope);
    expect(model.dialog?.kind).toBe('export');
  },
);

test('deleting one key opens the delete dialog, and several open the bulk dialog with their folder', async () => {
  const { model } = setup();
  await model.applyParams({});
  const [first, second] = [row('/a/1').key, row('/a/2').key];
  model.change('delete', { kind: 'keys', keys: [first] });
  expect(model.dialog).toMatchObject({ kind: 'delete', plan: { row: { key: first } } });
  model.change('delete', { kind: 'keys', keys: [first, second] });
  expect(model.dialog).toMatchObject({ kind: 'bulk', model: { kind: 'delete', from: '/a/' } });
});

test('the past revision and transaction modes replace each other', async () => {
  const { model, listed } = setup();
  await model.applyParams({});
  model.openPast();
  expect([model.browser.past, model.refusal]).toEqual([10, 'past']);
  model.openTxn();
  expect([model.past, model.browser.past]).toEqual([null, null]);
  expect([model.panel, model.txnDraft.compare.length]).toEqual(['txn', 1]);
  const before = listed().length;
  model.returnToList();
  expect([model.panel, listed().length]).toEqual(['list', before + 1]);
  model.openPast();
  model.returnToList();
  expect([model.past, model.browser.past]).toEqual([null, null]);
});

test('a list that failed with NoLeader is reloaded as soon as the quorum is reported lost', async () => {
  const { fake, model, listed } = setup();
  await model.applyParams({});
  model.reloadOnRecovery(null);
  model.reloadOnRecovery('stale');
  expect(listed()).toHaveLength(1);
  model.reloadOnRecovery(null);
  fake.answer('keys.list', () => Promise.reject(new ContractCallError('NoLeader', 'no leader')));
  await model.applyParams({ prefix: '/other' });
  const asked = listed().length;
  model.reloadOnRecovery('stale');
  expect(listed()).toHaveLength(asked + 1);
});

test('a list is reloaded when the cluster recovers and after a transient error', async () => {
  const { fake, model, listed } = setup();
  await model.applyParams({});
  model.reloadOnRecovery(null);
  model.reloadOnRecovery('gone');
  expect(listed()).toHaveLength(1);
  model.reloadOnRecovery(null);
  expect(listed()).toHaveLength(2);
  for (const [code, isPassing] of [
    ['NoLeader', true],
    ['PermissionDenied', false],
  ] as const) {
    fake.answer('keys.list', () => Promise.reject(new ContractCallError(code, code)));
    await model.browser.refresh();
    const asked = listed().length;
    const stop = model.retryLater();
    vi.advanceTimersByTime(RETRY_MS);
    expect(listed()).toHaveLength(asked + (isPassing ? 1 : 0));
    stop?.();
  }
});

test('an open key that failed to load is retried', async () => {
  const { fake, model } = setup();
  await model.applyParams({});
  expect(model.retryLater()).toBeUndefined();
  fake.answer('keys.get', () => Promise.reject(new ContractCallError('Unavailable', 'refused')));
  model.browser.openKey(utf8Encode('/a/1'));
  await expect.poll(() => model.browser.opened.state.kind).toBe('failed');
  fake.answer('keys.get', () => null);
  const stop = model.retryLater();
  vi.advanceTimersByTime(RETRY_MS);
  await expect.poll(() => model.browser.opened.state.kind).toBe('gone');
  stop?.();
});

test('the route parameters lead back to the search, the key and the panel', async () => {
  const params = { search: 'a.*', regex: '1', values: '1', key: '/a/\\x00', panel: 'txn' };
  const { model } = setup();
  await model.applyParams(params);
  expect(model.params).toEqual(params);
  await model.applyParams({});
  expect(model.params).toEqual({});
});

test('a chosen key is a step in the history, but a key from the route or the cursor is not', async () => {
  const { model } = setup();
  await model.applyParams({ key: '/a/2' });
  expect(model.isStepFrom({})).toBe(false);
  model.browser.moveTo(0);
  await vi.runAllTimersAsync();
  expect([model.params.key, model.isStepFrom({ key: '/a/2' })]).toEqual(['/a/1', false]);
  model.browser.moveTo(1, true);
  expect(model.isStepFrom({ key: '/a/1' })).toBe(true);
});

test('returning to the view reads the keys again, and keeps the selection', async () => {
  const { model, listed } = setup();
  await model.activateView({ prefix: '/a/' });
  model.browser.selection.toggleRow(model.browser.results.row(1) as KeyRow);
  model.deactivateView();
  await model.activateView(model.params);
  expect([listed().length, model.browser.selection.count]).toEqual([2, 1]);
});

test('kept rows keep their time if the user leaves again before they have been read', async () => {
  const { model } = setup();
  await model.activateView({});
  model.deactivateView();
  const { leftAtMs } = model;
  vi.setSystemTime(Date.now() + 3_600_000);
  const activating = model.activateView(model.params);
  model.deactivateView();
  expect(model.leftAtMs).toBe(leftAtMs);
  await activating;
  expect(model.leftAtMs).toBe(leftAtMs);
});

test('kept rows keep their time if reading them again has failed', async () => {
  const { fake, model } = setup();
  await model.activateView({});
  model.deactivateView();
  const { leftAtMs } = model;
  vi.setSystemTime(Date.now() + 3_600_000);
  fake.answer('keys.list', () => Promise.reject(new ContractCallError('Timeout', 'timed out')));
  await model.activateView(model.params);
  model.deactivateView();
  expect(model.leftAtMs).toBe(leftAtMs);
});
