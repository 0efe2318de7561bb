import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, onTestFinished } from 'vitest';
import { THRESHOLD_CHANNEL, type ThresholdSide } from '../threshold.ts';

/** Fails the current test unless, from now on, code in this thread runs beyond each of these thresholds. */
export function expectToCross(...names: string[]): void {
  const pending = new Set(names);
  const onSide = (side: unknown): void => {
    const { name, isBeyond } = side as ThresholdSide;
    if (isBeyond) pending.delete(name);
  };
  subscribe(THRESHOLD_CHANNEL, onSide);
  onTestFinished(({ task }) => {
    unsubscribe(THRESHOLD_CHANNEL, onSide);
    if (task.result?.state === 'skip') return;
    expect([...pending], 'thresholds that the test did not cross').toEqual([]);
  });
}
