import { expect, test } from 'vitest';
import CallError from '#components/CallError.svelte';
import type { WriteOutcome } from '#contract/errors.ts';
import { renderInApp, settled } from '#testing/app.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { Call } from './call.svelte.ts';
import { ContractCallError } from './client.ts';
import { Task } from './task.svelte.ts';

const WRITE = { action: 'leases.revoke', clusterId: 'c1', subject: '7b' } as const;
const REPORT = 'Revoking the lease (7b) in dev failed. No leader.';

function failure(outcome: WriteOutcome = 'notApplied'): ContractCallError {
  return ContractCallError.from({ code: 'NoLeader', message: 'no leader', outcome });
}

function mounted() {
  const fake = new FakeClient();
  const call = new Call();
  const work = (signal?: AbortSignal) => fake.call('leases.revoke', {}, signal && { signal });
  const fail = (index: number, outcome?: WriteOutcome) => {
    fake.calls[index]?.reject(failure(outcome));
    return settled();
  };
  const write = () => call.write(WRITE, work);
  return { fake, call, work, write, fail, ...renderInApp(CallError, { call }) };
}

test('a failed write that is displayed causes no toast, even after its dialog closes', async () => {
  const { app, view, write, fail, close } = mounted();
  void write();
  await fail(0);
  expect(view.textContent.trim()).toBe('No leader.');
  close();
  await settled();
  expect(app.toasts.current).toBeNull();
});

test.each([
  ['notApplied', REPORT],
  ['applied', 'ended with an error. No leader. The change was applied.'],
  ['unknown', 'was not confirmed. No leader. The change may have been applied'],
] as const)(
  'a write that fails as %s after its dialog closed is reported once',
  async (outcome, text) => {
    const { app, call, write, fail, close } = mounted();
    void write();
    close();
    await fail(0, outcome);
    expect(app.toasts.current).toMatchObject({
      kind: 'failed',
      text: expect.stringContaining(text),
    });
    expect(call.error).toBeNull();
    app.toasts.close(app.toasts.current?.id ?? 0);
    expect(app.toasts.current).toBeNull();
  },
);

test('a second write and a read are skipped while a write is running', async () => {
  const { fake, call, work, write } = mounted();
  const first = write();
  expect([await write(), await call.read(work)]).toEqual(Array(2).fill({ ok: false, error: null }));
  expect([call.isRunning, fake.calls.length]).toEqual([true, 1]);
  fake.calls[0]?.resolve(5);
  expect([await first, call.isRunning]).toEqual([{ ok: true, value: 5 }, false]);
});

test('a write that started before a reset is reported, and does not affect the next one', async () => {
  const { app, call, write, fail } = mounted();
  void write();
  call.reset();
  void write();
  await fail(0);
  expect([app.toasts.current?.text, call.error, call.isRunning]).toEqual([REPORT, null, true]);
});

test('a failure that the next action clears before it is rendered is reported', async () => {
  const { app, call, work, write, fail } = mounted();
  void write().then(() => call.read(work));
  await fail(0);
  expect(app.toasts.current?.text).toBe(REPORT);
});

test('a newer read aborts the older one, and a failed read causes no toast', async () => {
  const { app, fake, call, work, fail, close } = mounted();
  const older = call.read(work);
  void call.read(work);
  expect(fake.calls.map(({ signal }) => signal?.aborted)).toEqual([true, false]);
  fake.calls[0]?.resolve(1);
  expect([await older, call.isRunning]).toEqual([{ ok: false, error: null }, true]);
  close();
  await fail(1, 'unknown');
  expect([call.errorText, app.toasts.current]).toEqual(['No leader.', null]);
});

test.each([true, false])(
  'a stream that writes is reported if its dialog is closed: %s',
  async (isClosed) => {
    const fake = new FakeClient();
    const task = new Task();
    const { app, close } = renderInApp(CallError, { call: task });
    task.run(fake.client, 'keys.resume', { clusterId: 'c1', id: 'b1' }, { write: WRITE });
    if (isClosed) {
      close();
      task.cancelUnlessWriting();
    }
    fake.lastStream('keys.resume').end(failure());
    await settled();
    expect(app.toasts.current?.text).toBe(isClosed ? REPORT : undefined);
    expect(task.errorText).toBe(isClosed ? '' : 'No leader.');
  },
);

test('an action replaces a poll, and a poll never replaces an action or its error', async () => {
  const fake = new FakeClient();
  const call = new Call();
  call.shown();
  const work = (signal?: AbortSignal) => fake.call('leases.revoke', {}, signal && { signal });
  const polled = call.poll(work);
  expect(call.isRunning).toBe(false);
  const written = call.write(WRITE, work);
  expect(await call.poll(work)).toEqual({ ok: false, error: null });
  expect(fake.calls).toHaveLength(2);
  fake.calls[0]?.reject(failure());
  expect(await polled).toEqual({ ok: false, error: null });
  fake.calls[1]?.reject(failure());
  await written;
  expect(await call.poll(async () => 1)).toEqual({ ok: true, value: 1 });
  expect(call.error?.code).toBe('NoLeader');
});

test('the error of a read stays until a poll has succeeded', async () => {
  const call = new Call();
  await call.read(() => Promise.reject(failure()));
  const polled = call.poll(async () => 1);
  expect(call.error?.code).toBe('NoLeader');
  await polled;
  expect(call.error).toBeNull();
});
