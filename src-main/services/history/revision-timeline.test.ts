import { describe, expect, it } from 'vitest';
import { RevisionTimeline } from './revision-timeline.ts';

describe('the timeline of revisions', () => {
  it('restarts if the revision decreases', () => {
    const timeline = new RevisionTimeline();
    for (const [hour, revision] of [2, 90, 5].entries())
      timeline.record(hour * 3_600_000, revision);
    expect(timeline.entries()).toEqual([{ atMs: 7_200_000, revision: 5 }]);
  });

  it('keeps recent entries at a fine resolution, and older ones at a coarse one', () => {
    const timeline = new RevisionTimeline();
    for (let second = 0; second <= 3_600; second++) timeline.record(second * 1_000, second);
    const entries = timeline.entries();
    expect(entries[0]).toEqual({ atMs: 0, revision: 0 });
    expect(entries.at(-1)).toEqual({ atMs: 3_600_000, revision: 3_600 });
    expect(entries.map(({ atMs }) => atMs)).toEqual(
      entries.map(({ atMs }) => atMs).sort((a, b) => a - b),
    );
    // 50 minutes at one entry per minute, and 10 minutes at one entry every two seconds.
    expect(entries.length).toBeGreaterThan(340);
    expect(entries.length).toBeLessThan(360);
  });
});
