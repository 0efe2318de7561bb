// @module-tag integration
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Clock } from '#base/clock.ts';
import { has } from '#test/support/programs/find.ts';
import { AdoptedChild } from './adopted-child.ts';
import { processInfo } from './process-info.ts';

/** A clock whose timers fire immediately, to skip the 30 s wait. */
const hasty: Clock = {
  nowMs: () => performance.now(),
  setTimer(_, callback) {
    const timer = setImmediate(callback);
    return () => clearImmediate(timer);
  },
};

describe.runIf(has('ps'))('an adopted process on a system without /proc', () => {
  const ended = (child: AdoptedChild) => new Promise((resolve) => child.onExit(resolve));

  it('counts as exited if its pid belongs to another process', async () => {
    const child = new AdoptedChild(process.ppid, { startTime: 'before' }, hasty, 'darwin');
    await ended(child);
  });

  it('is signalled only if its start time still matches', async () => {
    const bystander = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
    onTestFinished(() => void bystander.kill('SIGKILL'));
    await once(bystander, 'spawn');
    const pid = bystander.pid ?? 0;
    const other = new AdoptedChild(pid, { startTime: 'before' }, hasty, 'darwin');
    other.kill();
    await ended(other);
    expect(bystander.signalCode).toBeNull();
    const startTime = (await processInfo(pid, 'darwin'))?.startTime ?? '';
    const same = new AdoptedChild(pid, { startTime }, hasty, 'darwin');
    const exit = once(bystander, 'exit');
    same.terminate();
    await ended(same);
    expect(await exit).toEqual([null, 'SIGTERM']);
  });
});
