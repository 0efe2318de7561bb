import { describe, expect, test } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { MAX_PUT_BYTES } from '#contract/keys/size.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { CreateForm } from './create-form.svelte.ts';
import { DeletePlan } from './delete-plan.svelte.ts';
import { OpenKey } from './detail/open-key.svelte.ts';

const utf8 = (text: string) => new TextEncoder().encode(text);

function row(key: string, lease: string | null = null): KeyRow {
  return {
    key: utf8(key),
    createRevision: 1,
    modRevision: 7,
    version: 1,
    lease,
    valueBytes: null,
  };
}

describe('a delete', () => {
  test('of one key is conditional on the displayed revision', async () => {
    const fake = new FakeClient();
    fake.answer('keys.delete', () => ({ deleted: 1, revision: 41 }));
    const plan = new DeletePlan(fake.client, 'c1', row('a'));
    expect(await plan.run()).toBe(41);
    const input = { clusterId: 'c1', keys: [utf8('a')], expectModRevision: 7 };
    expect(fake.calls).toMatchObject([{ name: 'keys.delete', input }]);
  });

  test('that fails reports the error and can be retried', async () => {
    const fake = new FakeClient();
    const failure = new Error('no leader');
    fake.answer('keys.delete', () => Promise.reject(failure));
    const plan = new DeletePlan(fake.client, 'c1', row('a'));
    expect(await plan.run()).toBeNull();
    expect([plan.call.isRunning, plan.call.error?.message]).toEqual([false, failure.message]);
    fake.answer('keys.delete', () => ({ deleted: 1, revision: 41 }));
    expect(await plan.run()).toBe(41);
    expect(plan.call.error).toBeNull();
  });
});

describe('a new key', () => {
  test('is not sent while its name, value or lease is invalid', async () => {
    const fake = new FakeClient();
    fake.answer('keys.put', () => ({ revision: 1 }));
    const form = new CreateForm(fake.client, 'c1');
    expect(await form.submit()).toBe('refused');
    expect(form.problem('key')?.kind).toBe('empty');
    form.key = 'a';
    form.value = 'x'.repeat(MAX_PUT_BYTES + 1);
    form.lease = 'nope';
    expect(await form.submit()).toBe('refused');
    expect(form.problem('value')?.kind).toBe('tooLarge');
    expect(form.problem('lease')?.kind).toBe('notHex');
    expect(fake.calls).toEqual([]);
    form.value = 'v';
    form.lease = '0xAB';
    expect(await form.submit()).toBe('created');
    // The key must not exist yet.
    const input = {
      key: utf8('a'),
      value: utf8('v'),
      expectModRevision: 0,
      lease: 'ab',
      undoable: true,
    };
    expect(fake.lastCall('keys.put').input).toEqual({ clusterId: 'c1', ...input });
  });

  test('does not overwrite an existing key, and reports that key', async () => {
    const conflict = new ContractCallError('Conflict', 'exists');
    let failure: Error = conflict;
    const fake = new FakeClient();
    fake.answer('keys.put', () => Promise.reject(failure));
    const form = new CreateForm(fake.client, 'c1', '/a');
    expect(await form.submit()).toBe('exists');
    expect(form.existing).toEqual(utf8('/a'));
    failure = new Error('no leader');
    expect(await form.submit()).toBe('failed');
    expect([form.existing, form.call.error?.message]).toEqual([null, 'no leader']);
  });

  test.each([
    ['', 'created', undefined],
    ['3,600', 'created', 3600],
    ['0', 'refused', null],
    ['1.5', 'refused', null],
    ['9000000001', 'refused', null],
  ])('with the TTL "%s" is %s', async (ttl, outcome, sent) => {
    const fake = new FakeClient();
    fake.answer('keys.put', () => ({ revision: 10 }));
    const form = new CreateForm(fake.client, 'c1', '/a');
    form.ttl = ttl;
    expect(await form.submit()).toBe(outcome);
    expect(fake.calls.map(({ input }) => input)).toMatchObject(
      sent === null ? [] : [{ ttl: sent }],
    );
  });

  test('that already exists can be attached to the lease with its current value', async () => {
    const fake = new FakeClient();
    const answers = [
      () => Promise.reject(new ContractCallError('Conflict', 'exists')),
      () => Promise.resolve({ revision: 10 }),
    ];
    fake.answer('keys.put', () => (answers.shift() as () => Promise<{ revision: number }>)());
    const there = { ...row('/a'), valueBytes: 1, revision: 9 };
    fake.answer('keys.get', () => ({ ...there, value: utf8('old') }));
    const form = new CreateForm(fake.client, 'c1', '/a', 'ab');
    expect(form.isUnfinished).toBe(false);
    form.value = 'new';
    expect(await form.submit()).toBe('exists');
    expect(await form.attach()).toBe(true);
    expect(fake.lastCall('keys.put').input).toMatchObject({
      key: utf8('/a'),
      value: utf8('old'),
      expectValue: utf8('old'),
      lease: 'ab',
      expectModRevision: there.modRevision,
    });
    expect([form.existing, form.isUnfinished]).toEqual([null, false]);
  });

  test('that already exists is not attached once the form names another key', async () => {
    const fake = new FakeClient();
    fake.answer('keys.put', () => Promise.reject(new ContractCallError('Conflict', 'exists')));
    const there = { ...row('/a'), valueBytes: 1, revision: 9 };
    fake.answer('keys.get', () => ({ ...there, value: utf8('old') }));
    const form = new CreateForm(fake.client, 'c1', '/a', 'ab');
    expect(await form.submit()).toBe('exists');
    form.key = '/b';
    expect(form.existing).toBeNull();
    expect(await form.attach()).toBe(false);
    expect(fake.calls).toHaveLength(1);
  });
});

test('OpenKey ignores a late response for an earlier key, and detects a deleted key', async () => {
  const { client, calls } = new FakeClient();
  const open = new OpenKey(client, 'c1');
  const first = open.open(utf8('a'));
  const second = open.open(utf8('b'));
  const detail: KeyDetail = {
    ...row('b'),
    value: utf8('v'),
    valueBytes: 1,
    revision: 9,
  };
  calls[1]?.resolve(detail);
  calls[0]?.resolve(null);
  await Promise.all([first, second]);
  expect(open.state).toEqual({ kind: 'ready', detail });
  const again = open.reload();
  expect(open.detail).toBe(detail);
  calls[2]?.resolve(null);
  await again;
  expect(open.state).toEqual({ kind: 'gone', isDeleted: true });
});
