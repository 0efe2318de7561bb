import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { PlanPreview } from '#contract/keys/plan.ts';
import { NO_COUNTS } from '#contract/keys/plan-counts.ts';
import { commonFolder } from '#lib/common-folder.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { type BulkKind, BulkModel } from './bulk-model.svelte.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const CHECK: PlanPreview = {
  ...NO_COUNTS,
  scanned: 10,
  total: 10,
  revision: 7,
  writes: 10,
  sample: [],
  isDone: true,
};
const PROGRESS: BulkProgress = {
  id: 'b1',
  changed: 0,
  conflicts: 0,
  conflictSample: [],
  transactions: 0,
  revision: 0,
  ended: null,
  uncertain: 0,
  canUndo: false,
  leaseEnded: 0,
};

const BROKE = new ContractCallError('Unavailable', 'broke');

function setup(kind: BulkKind) {
  const fake = new FakeClient();
  const scope = { kind: 'prefix' as const, prefix: bytes('/a/') };
  const model = new BulkModel(fake.client, 'c1', { scope, kind, from: '/a/' });
  return { fake, model, asked: () => fake.streams.map(({ name }) => name) };
}

function checked(fake: FakeClient): void {
  fake.lastStream('keys.bulkCheck').push(CHECK);
  fake.lastStream('keys.bulkCheck').end(null);
}

/** Sends progress on the latest run or undo stream, and closes it. */
function wrote(
  fake: FakeClient,
  change: Partial<BulkProgress>,
  error: ContractCallError | null = null,
): void {
  fake.streams.at(-1)?.push({ ...PROGRESS, canUndo: true, ...change });
  fake.streams.at(-1)?.end(error);
}

describe('a bulk operation', () => {
  it('runs at the checked revision, and can be cancelled and undone', () => {
    const { fake, model, asked } = setup('delete');
    model.run();
    expect(asked()).toEqual([]);
    model.startCheck();
    fake.lastStream('keys.bulkCheck').push({ ...CHECK, scanned: 5, isDone: false });
    expect([model.phase, model.share]).toEqual(['checking', 0.5]);
    checked(fake);
    expect(model.phase).toBe('checked');
    model.run();
    fake.lastStream('keys.bulkRun').push(PROGRESS);
    expect([model.phase, model.hasWritten]).toEqual(['running', false]);
    model.cancel();
    wrote(fake, { changed: 5, ended: 'cancelled' });
    expect([model.phase, model.hasWritten, model.share]).toEqual(['ended', true, 0.5]);
    model.undo();
    wrote(fake, { id: 'b2', changed: 5, ended: 'done' });
    expect(model.phase).toBe('undone');
    const [clusterId, { scope }] = ['c1', model];
    const action = { kind: 'delete' };
    expect(fake.streams).toMatchObject([
      { name: 'keys.bulkCheck', input: { clusterId, scope, action } },
      { name: 'keys.bulkRun', input: { clusterId, scope, action, revision: 7, stays: true } },
      { name: 'keys.bulkUndo', input: { clusterId, id: 'b1', stays: true } },
    ]);
    expect(fake.calls).toMatchObject([{ name: 'keys.bulkCancel', input: { clusterId, id: 'b1' } }]);
  });

  it('requests a new lease for a TTL, and never detaches the keys for an invalid one', () => {
    const { model, asked } = setup('lease');
    for (const ttl of ['0', 'soon', '1.5']) {
      model.ttl = ttl;
      model.startCheck();
    }
    expect([model.problem, asked()]).toEqual(['ttlInvalid', []]);
    model.ttl = '90';
    expect([model.problem, model.action]).toEqual([null, { kind: 'lease', lease: null, ttl: 90 }]);
  });

  it('must be checked again after the form changes', () => {
    const { fake, model, asked } = setup('move');
    expect(model.problem).toBe('sameName');
    model.startCheck();
    expect(asked()).toEqual([]);
    model.to = '/b/';
    model.startCheck();
    checked(fake);
    model.editRules({ overwrite: true });
    expect([model.phase, model.check]).toEqual(['form', null]);
    model.run();
    expect(asked()).toEqual(['keys.bulkCheck']);
    model.startCheck();
    const action = { kind: 'move', from: bytes('/a/'), to: bytes('/b/') };
    expect(fake.streams[1]?.input).toMatchObject({ action, rules: { overwrite: true } });
    model.cancel();
    expect([model.phase, fake.streams[1]?.closed]).toEqual(['form', true]);
  });

  it('accepts a hexadecimal lease ID, or no lease', () => {
    const { fake, model } = setup('lease');
    model.lease = 'xyz';
    expect(model.problem).toBe('leaseNotHex');
    model.lease = ' 0x1F ';
    model.startCheck();
    fake.lastStream('keys.bulkCheck').end(null);
    model.lease = '';
    model.edited();
    model.startCheck();
    expect(fake.streams).toMatchObject([
      { input: { action: { kind: 'lease', lease: '1f' } } },
      { input: { action: { kind: 'lease', lease: null } } },
    ]);
  });

  it('shows the preview of a forbidden change, but does not run it', () => {
    const { fake, model } = setup('delete');
    model.startCheck();
    const error = { code: 'PermissionDenied', message: 'may not change /a' } as const;
    fake.lastStream('keys.bulkCheck').push({ ...CHECK, denial: { error, isReviewer: false } });
    fake.lastStream('keys.bulkCheck').end(null);
    expect([model.phase, model.canRun, model.denial?.message]).toEqual([
      'checked',
      false,
      error.message,
    ]);
  });

  it('reports a failure, and can be retried if it was rejected before it started', () => {
    const { fake, model } = setup('delete');
    model.startCheck();
    const noLeader = new ContractCallError('NoLeader', 'no leader');
    fake.lastStream('keys.bulkCheck').end(noLeader);
    expect([model.phase, model.error]).toEqual(['form', noLeader]);
    model.startCheck();
    checked(fake);
    model.run();
    fake.lastStream('keys.bulkRun').end(new ContractCallError('Conflict', 'another one runs'));
    expect([model.phase, model.isRefused]).toEqual(['checked', true]);
    model.run();
    wrote(fake, { changed: 3, ended: 'failed', uncertain: 2 }, BROKE);
    expect([model.phase, model.progress?.uncertain]).toEqual(['ended', 2]);
  });
});

describe('an undo', () => {
  const ran = () => {
    const { fake, model } = setup('delete');
    model.startCheck();
    checked(fake);
    model.run();
    wrote(fake, { changed: 10, ended: 'done' });
    return { fake, model };
  };

  it('that stopped early is resumed for the same operation until no keys remain', () => {
    const { fake, model } = ran();
    expect(model.undoAction).toBe('undo');
    model.undo();
    wrote(fake, { id: 'b2', ended: 'failed', left: 10 }, BROKE);
    expect([model.phase, model.undoAction]).toEqual(['undone', 'undoRest']);
    model.undo();
    wrote(fake, { id: 'b2', changed: 4, ended: 'cancelled', left: 6 });
    model.undo();
    wrote(fake, { id: 'b2', changed: 10, ended: 'done', left: 0 });
    expect(model.undoAction).toBe(null);
    model.undo();
    const undoing = { name: 'keys.bulkUndo', input: { id: 'b1' } };
    expect(fake.streams.slice(2)).toMatchObject([undoing, undoing, undoing]);
  });

  it('is marked as lost and not offered again if its stream fails while it runs', () => {
    const { fake, model } = ran();
    model.undo();
    wrote(fake, { id: 'b2', changed: 4 }, BROKE);
    expect([model.isLost, model.undoAction]).toEqual([true, null]);
  });

  it('that was rejected before it started is offered again', () => {
    const { fake, model } = ran();
    model.undo();
    fake.lastStream('keys.bulkUndo').end(new ContractCallError('Conflict', 'another one runs'));
    expect([model.phase, model.undoAction, model.progress?.changed]).toEqual(['ended', 'undo', 10]);
  });
});

describe('commonFolder', () => {
  it('returns the common prefix up to its last separator', () => {
    const folder = (separator: string, ...keys: string[]) =>
      new TextDecoder().decode(commonFolder(keys.map(bytes), bytes(separator)));
    expect(folder('/', '/a/bc', '/a/bd')).toBe('/a/');
    expect(folder('/', '/a/b/x')).toBe('/a/b/');
    expect(folder('::', 'a::b', 'a::c')).toBe('a::');
    expect(folder('/', 'ab', 'ac')).toBe('');
    expect(folder('', 'ab', 'ac')).toBe('');
  });
});
