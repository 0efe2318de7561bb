import { describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { keysOperationsMessages } from './messages.ts';
import { operationTitle } from './operation-title.ts';
import { OperationsModel } from './operations-model.svelte.ts';
import { SkippedKeys } from './skipped-keys.svelte.ts';

const PROGRESS: BulkProgress = {
  id: 'b1',
  changed: 5_000,
  conflicts: 0,
  conflictSample: [],
  transactions: 40,
  revision: 50,
  ended: 'done',
  uncertain: 0,
  canUndo: true,
  leaseEnded: 0,
};

function operation(
  id: string,
  ended: BulkProgress['ended'] = 'done',
  change: Partial<KeyOperation> = {},
): KeyOperation {
  return {
    id,
    state: ended === 'done' || ended === 'cancelled' ? ended : 'interrupted',
    kind: 'delete',
    action: { kind: 'delete' },
    targets: [{ key: utf8Encode('/a/'), isPrefix: true }],
    targetCount: 1,
    undoes: null,
    startedAtMs: 0,
    scanned: 5_000,
    total: 5_000,
    progress: { ...PROGRESS, id, ended },
    writesPerKey: 1,
    isRunning: false,
    canResume: ended !== 'done',
    error: null,
    ...change,
  };
}

const undoing = (id: string, undoes: string, ended: BulkProgress['ended'] = 'done') =>
  operation(id, ended, { kind: 'undo', action: null, targets: [], targetCount: 0, undoes });

function setup(...all: KeyOperation[]) {
  const fake = new FakeClient();
  const onended = vi.fn();
  const model = new OperationsModel(fake.client, 'c1', onended);
  const push = (...all: KeyOperation[]) => fake.lastStream('keys.operations').push(all);
  push(...all);
  return { fake, model, tell: push, onended };
}

describe('bulk operations', () => {
  it('are announced while running or interrupted, but not when done or cancelled', () => {
    const { model, tell } = setup(operation('b3'), operation('b2', 'cancelled'), operation('b1'));
    expect(model.announced).toBeNull();
    tell(operation('b4'), operation('b3', 'failed'), operation('b2', null));
    expect(model.announced?.id).toBe('b3');
    tell(operation('b4'), operation('b3', 'failed'), operation('b2', null, { isRunning: true }));
    expect(model.announced?.id).toBe('b2');
    tell(undoing('b4', 'b3'), operation('b3', 'failed', { state: 'undone' }));
    expect(model.announced).toBeNull();
    // Nothing was changed, and the caller has already received the error.
    tell(operation('b4', 'failed', { progress: { ...PROGRESS, ended: 'failed', canUndo: false } }));
    expect(model.announced).toBeNull();
  });

  it('notify once when an operation ends, even if another client started it', () => {
    const running = operation('b1', null, { isRunning: true });
    const { tell, onended } = setup(running);
    tell(running);
    expect(onended).not.toHaveBeenCalled();
    tell(operation('b1'));
    tell(operation('b1'));
    expect(onended).toHaveBeenCalledOnce();
  });

  it('count a moved key once, although it takes two writes', () => {
    const [from, to] = [utf8Encode('/m/'), utf8Encode('/n/')];
    const move = operation('b1', 'done', { action: { kind: 'move', from, to } });
    const undo = {
      ...undoing('b2', 'b1'),
      scanned: 4_000,
      total: 10_000,
      writesPerKey: 2 as const,
    };
    const { model } = setup(undo, move);
    expect(model.progressOf(move)).toEqual({ scanned: 5_000, total: 5_000 });
    expect(model.progressOf(undo)).toEqual({ scanned: 2_000, total: 5_000 });
  });

  it('are resumed so that they outlive the UI', () => {
    const { fake, model } = setup(operation('b2'), operation('b1', 'failed'));
    model.resume('b1');
    expect(fake.lastStream('keys.resume').input).toEqual({
      clusterId: 'c1',
      id: 'b1',
      stays: true,
      ifExpensive: 'skip',
    });
    fake.lastStream('keys.resume').push({ ...PROGRESS, id: 'b1' });
    // A later failure is reported through the operation list.
    fake.lastStream('keys.resume').end(new ContractCallError('NoLeader', 'no leader'));
    expect(model.actionError).toBeNull();
  });

  it('report a failed start, unless the user cancelled it', async () => {
    const { fake, model } = setup(operation('b1', 'failed'));
    const busy = new ContractCallError('FailedPrecondition', 'another one runs');
    model.resume('b1');
    fake.lastStream('keys.resume').end(busy);
    expect(model.actionError).toBe(busy);
    model.resume('b1');
    fake
      .lastStream('keys.resume')
      .end(new ContractCallError('Cancelled', 'not confirmed', null, { outcome: 'notApplied' }));
    expect(model.actionError).toBeNull();
    const away = model.forget('b1');
    fake.lastCall('keys.forget').reject(busy);
    await away;
    expect(model.actionError).toBe(busy);
  });
});

it('the title of an operation names its action and its keys', () => {
  const w = new I18n().messages(keysOperationsMessages);
  const title = (one: KeyOperation, ...others: KeyOperation[]) =>
    operationTitle(w, one, [one, ...others], 12);
  const [from, to] = [utf8Encode('/m/'), utf8Encode('/a/very/long/folder/')];
  const move = operation('b1', 'done', { action: { kind: 'move', from, to } });
  expect(title(operation('b1'))).toBe('Delete 5,000 keys under /a/');
  expect(title(operation('b1', null, { total: 0 }))).toBe('Delete keys under /a/');
  expect(title(move)).toBe('Move /m/ → …/folder/');
  expect(title(undoing('b2', 'b1'), move)).toBe('Undo: Move /m/ → …/folder/');
  expect(
    title({ ...undoing('b3', 'b2'), isRedo: true }, undoing('b2', 'b1'), operation('b1')),
  ).toMatch(/^Redo: Delete/);
  expect(title(undoing('b2', 'b1'))).toBe('Undo an operation that was removed from the list');
  const targets = [
    { key: from, isPrefix: false },
    { key: to, isPrefix: false },
  ];
  const off = { targets, targetCount: 5, action: { kind: 'lease', lease: null } } as const;
  expect(title(operation('b1', 'done', off))).toBe('Detach /m/ and 4 more from their leases');
});

it('copies the names of all skipped keys verbatim', () => {
  const fake = new FakeClient();
  const left = new SkippedKeys(fake.client, 'c1', 'b1');
  const one = (key: Uint8Array) => ({ key, why: 'changed', expectModRevision: 1, modRevision: 2 });
  fake.lastStream('keys.skipped').push([one(utf8Encode('C:\\a'))], [one(utf8Encode('/a\nb'))]);
  expect([left.count, left.toText()]).toEqual([2, 'C:\\a\n/a\\x0ab\n']);
  left.cancel();
  expect(fake.lastStream('keys.skipped').closed).toBe(true);
});
