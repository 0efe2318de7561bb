import { setImmediate as nextTick } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { finishBeforeSignalExit } from './shutdown.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const listeners = new Map(SIGNALS.map((signal) => [signal, process.listeners(signal)]));

function removeListeners() {
  for (const signal of SIGNALS) process.removeAllListeners(signal);
}

beforeEach(removeListeners);
afterEach(() => {
  vi.restoreAllMocks();
  removeListeners();
  for (const [signal, ofRunner] of listeners) {
    for (const listener of ofRunner) process.on(signal, listener);
  }
});

/** Returns work that delays an exit, and a function that presses Ctrl-C at a given time. */
function withPendingWork() {
  const kill = vi.spyOn(process, 'kill').mockReturnValue(true);
  const now = vi.spyOn(performance, 'now');
  let complete = () => {};
  const finish = vi.fn(() => new Promise<void>((resolve) => (complete = resolve)));
  finishBeforeSignalExit(finish);
  const interrupt = (atMs: number) => {
    now.mockReturnValue(atMs);
    process.emit('SIGINT', 'SIGINT');
    return nextTick();
  };
  return { kill, finish, interrupt, complete: () => complete() };
}

it('exits by the signal once the work is complete, also if npm has forwarded it again', async () => {
  const { kill, finish, interrupt, complete } = withPendingWork();
  await interrupt(0);
  await interrupt(499);
  expect(finish).toHaveBeenCalledOnce();
  expect(kill).not.toHaveBeenCalled();
  complete();
  await nextTick();
  expect(kill.mock.calls).toEqual([[process.pid, 'SIGINT']]);
  expect(process.listenerCount('SIGINT')).toBe(0);
});

it('exits at the second Ctrl-C without waiting for the work', async () => {
  const { kill, interrupt } = withPendingWork();
  await interrupt(0);
  await interrupt(500);
  expect(kill.mock.calls).toEqual([[process.pid, 'SIGINT']]);
  expect(process.listenerCount('SIGINT')).toBe(0);
});

it('leaves the signals to a command that handles them itself', async () => {
  process.on('SIGINT', () => {});
  const { kill, finish, interrupt } = withPendingWork();
  await interrupt(0);
  await interrupt(500);
  expect(finish).not.toHaveBeenCalled();
  expect(kill).not.toHaveBeenCalled();
});
