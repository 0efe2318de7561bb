import { SAMPLE_CALLS, SAMPLE_STREAMS } from '#contract/sample/sample.ts';
import { done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { latest } from '../session/stream.ts';
import type { SampleApplications } from './applications.ts';

export function sampleHandlers(samples: SampleApplications): FeatureHandlers<`sample.${string}`> {
  return {
    declared: { ...SAMPLE_CALLS, ...SAMPLE_STREAMS },
    calls: {
      'sample.start': ({ clusterId }) => done(samples.of(clusterId).start()),
      'sample.stop': ({ clusterId }) => samples.of(clusterId).stop(),
    },
    streams: {
      'sample.follow': latest((_input, sink) => samples.follow((statuses) => sink.push(statuses))),
    },
  };
}
