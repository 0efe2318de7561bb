import { expect, test, vi } from 'vitest';
import { frameSchedule } from './frame-schedule.ts';

test('a single event is drawn after the next frame, and later draws are throttled', () => {
  vi.useFakeTimers();
  vi.stubGlobal('requestAnimationFrame', (run: () => void) => setTimeout(run, 16));
  vi.stubGlobal('cancelAnimationFrame', (id: ReturnType<typeof setTimeout>) => clearTimeout(id));
  try {
    const schedule = frameSchedule();
    const draw = vi.fn();
    schedule(draw);
    vi.advanceTimersByTime(18);
    expect(draw).toHaveBeenCalledTimes(1);
    schedule(draw);
    vi.advanceTimersByTime(50);
    expect(draw).toHaveBeenCalledTimes(1);
    vi.advanceTimersByTime(100);
    expect(draw).toHaveBeenCalledTimes(2);
    schedule(draw)();
    vi.advanceTimersByTime(1_000);
    expect(draw).toHaveBeenCalledTimes(2);
  } finally {
    vi.useRealTimers();
    vi.unstubAllGlobals();
  }
});
