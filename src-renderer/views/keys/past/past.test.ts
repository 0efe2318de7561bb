import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { PastModel } from './past-model.svelte.ts';
import { RestorePlan } from './restore-plan.svelte.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const detail = (value: string, modRevision: number): KeyDetail => ({
  key: bytes('/k'),
  createRevision: 2,
  modRevision,
  version: 1,
  lease: null,
  valueBytes: value.length,
  value: bytes(value),
  revision: modRevision,
});

describe('PastModel', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  function setup(bounds: () => Promise<{ compactedAt: number; newest: number }>) {
    const went: number[] = [];
    const fake = new FakeClient();
    fake.answer('keys.bounds', bounds);
    fake.answer('history.revisions', () => [60, 60, 40, null]);
    const below = () => bytes('/');
    return { model: new PastModel(fake.client, 'c1', below, (to) => went.push(to)), went };
  }

  it('clamps the revision to the readable range, and debounces changes', async () => {
    const { model, went } = setup(async () => ({ compactedAt: 30, newest: 70 }));
    await model.startAt(65);
    expect([model.oldest, model.newest, model.wanted]).toEqual([30, 70, 65]);
    model.selectRevision(50, 100);
    model.selectRevision(3, 100);
    expect(model.wanted).toBe(30);
    model.selectRevision(Number.NaN, 0);
    vi.advanceTimersByTime(100);
    expect(went).toEqual([30]);
    model.selectRevision(99, 0);
    expect(model.wanted).toBe(70);
  });

  it('offers only recorded times whose revision is not compacted', async () => {
    const { model } = setup(async () => ({ compactedAt: 50, newest: 70 }));
    await model.startAt(65);
    // A minute ago revision 60 was current; 15 minutes ago 40, which is compacted.
    expect(await model.times(2_070_000)).toEqual([{ ageMs: 60_000, revision: 60 }]);
  });

  it('offers revisions from 1 if the bounds cannot be read', async () => {
    const { model } = setup(() => Promise.reject(new Error('gone')));
    await model.startAt(65);
    expect([model.oldest, model.newest]).toEqual([1, 65]);
  });
});

describe('restoring a past value', () => {
  it.for([
    { isLive: true, current: null, needsConsent: false, lease: '7' },
    { isLive: true, current: '7', needsConsent: false, lease: undefined },
    { isLive: true, current: '8', needsConsent: true, lease: undefined },
    { isLive: false, current: null, needsConsent: true, lease: undefined },
  ])('writes a value that had a lease: %o', async ({ isLive, current, needsConsent, lease }) => {
    const leases: unknown[] = [];
    const fake = new FakeClient();
    fake.answer('leases.ttl', () => (isLive ? { ttl: 5, grantedTtl: 10 } : null));
    fake.answer('keys.get', () =>
      current === null ? null : { ...detail('new', 9), lease: current },
    );
    fake.answer('keys.put', (input) => ({ revision: leases.push(input.lease) }));
    const plan = new RestorePlan(fake.client, 'c1', { ...detail('old', 4), lease: '7' }, 5);
    await plan.version.read();
    await expect.poll(() => plan.written).toBeDefined();
    expect(plan.canRun).toBe(!needsConsent);
    plan.rules = { includesLeased: needsConsent };
    await plan.run();
    expect(leases).toEqual([lease]);
  });

  it('overwrites only the displayed version, and shows the newer one on a conflict', async () => {
    let now: KeyDetail | null = detail('new\n', 9);
    const puts: unknown[][] = [];
    const fake = new FakeClient();
    fake.answer('keys.get', () => now);
    fake.answer('keys.put', ({ value, expectModRevision: expected }) => {
      puts.push([new TextDecoder().decode(value), expected]);
      if (expected !== (now?.modRevision ?? 0)) throw new ContractCallError('Conflict', 'is 11');
      return { revision: 12 };
    });
    const plan = new RestorePlan(fake.client, 'c1', detail('old\n', 4), 5);
    expect(await plan.run()).toBe(false);
    await plan.version.read();
    now = detail('newer\n', 11);
    expect(await plan.run()).toBe(false);
    await expect.poll(() => plan.version.hasChanged).toBe(true);
    now = detail('newest\n', 12);
    expect(await plan.run('newest')).toBe(true);
    expect(puts).toEqual([
      ['old\n', 9],
      ['old\n', 11],
      ['old\n', 12],
    ]);
    now = null;
    await plan.version.read();
    await plan.run('newest');
    expect(puts.at(-1)).toEqual(['old\n', 0]);
    now = detail('old\n', 13);
    await plan.version.read();
    expect([plan.isSame, plan.canRun]).toEqual([true, false]);
  });
});
