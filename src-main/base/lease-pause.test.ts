import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { followLeasePause, leasePauseFile, setLeaseExpiryPaused } from './lease-pause.ts';

it("reports the end of a pause by the node's clock, whatever the wall clock does afterwards", () => {
  const folder = mkdtempSync(join(tmpdir(), 'lease-pause-'));
  const wallClock = vi.spyOn(Date, 'now').mockReturnValue(1_000_000);
  onTestFinished(() => {
    wallClock.mockRestore();
    rmSync(folder, { recursive: true });
  });
  const file = leasePauseFile(folder);
  let nowMs = 50_000;
  const lastPausedMs = followLeasePause(file, { nowMs: () => nowMs, setTimer: () => () => {} });
  setLeaseExpiryPaused(file, false);
  expect(lastPausedMs()).toBe(Number.NEGATIVE_INFINITY);

  setLeaseExpiryPaused(file, true);
  expect(lastPausedMs()).toBe(50_000);

  setLeaseExpiryPaused(file, false);
  wallClock.mockReturnValue(1_003_000);
  nowMs = 60_000;
  expect(lastPausedMs()).toBe(57_000);
  wallClock.mockReturnValue(0);
  expect(lastPausedMs()).toBe(57_000);

  setLeaseExpiryPaused(file, true);
  lastPausedMs();
  rmSync(file);
  nowMs = 70_000;
  expect(lastPausedMs()).toBe(70_000);
});
