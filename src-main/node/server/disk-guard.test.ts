import { expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { DiskSpace } from '../io.ts';
import { DiskGuard } from './disk-guard.ts';

const MIB = 1024 * 1024;

function setup(disk: DiskSpace) {
  let nowMs = 0;
  const clock = { nowMs: () => nowMs, setTimer: () => () => {} };
  const logged: string[] = [];
  const log = (msg: string) => void logged.push(msg);
  const logger = { debug: log, info: log, warn: log, error: log };
  const room = new DiskGuard({ clock, logger, space: () => disk });
  const admits = (bytes = 1) => {
    nowMs += 1_000;
    return room.admits(bytes);
  };
  return { room, logged, admits };
}

it('admits writes on a file system that reports no size', () => {
  const { logged, admits } = setup({ freeBytes: 0, totalBytes: 0 });
  expect([admits(MIB), logged]).toEqual([true, []]);
});

it('rejects writes before the disk is full, logs once, and recovers when space is freed', () => {
  const disk = { freeBytes: 10_000 * MIB, totalBytes: 100_000 * MIB };
  const { logged, admits } = setup(disk);
  expect(admits()).toBe(true);
  disk.freeBytes = 300 * MIB;
  expect(admits()).toBe(true);
  disk.freeBytes = 60 * MIB;
  expect(admits()).toBe(false);
  expect(admits()).toBe(false);
  disk.freeBytes = 600 * MIB;
  expect(admits()).toBe(true);
  expect(logged).toEqual([
    'the disk is nearly full',
    'the disk is full: writes are rejected until space is freed',
    'the disk has free space again',
  ]);
});

it('counts writes since the last poll, and keeps small disks usable', () => {
  const { room, admits } = setup({ freeBytes: 30 * MIB, totalBytes: 60 * MIB });
  expect(admits(MIB)).toBe(true);
  expect(room.admits(4 * MIB)).toBe(false);
});

it('admits all writes if the free space is unknown', () => {
  const clock = new FakeClock();
  const space = () => {
    throw new Error('unknown');
  };
  const room = new DiskGuard({ clock, logger: silentLogger, space });
  expect(room.admits(MIB)).toBe(true);
});
