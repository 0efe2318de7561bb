import { expect, test } from 'vitest';
import { doublingHistogram } from './latency-histogram.ts';
import { MetricsText } from './text.ts';

test('writes a histogram in seconds, with cumulative buckets', () => {
  const times = doublingHistogram(1, 3);
  for (const ms of [0.5, 1, 3, 500]) times.observe(ms);
  const text = new MetricsText();
  text.addTimes('sync_seconds', 'Syncs.', [[{ To: 'a' }, times]]);
  expect(text.toString().split('\n')).toEqual([
    '# HELP sync_seconds Syncs.',
    '# TYPE sync_seconds histogram',
    'sync_seconds_bucket{To="a",le="0.001"} 2',
    'sync_seconds_bucket{To="a",le="0.002"} 2',
    'sync_seconds_bucket{To="a",le="0.004"} 3',
    'sync_seconds_bucket{To="a",le="+Inf"} 4',
    'sync_seconds_sum{To="a"} 0.5045',
    'sync_seconds_count{To="a"} 4',
    '',
  ]);
});
