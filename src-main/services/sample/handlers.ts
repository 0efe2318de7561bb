import { done, type FeatureHandlers } from '../session/feature-handlers.ts';
import type { SampleApplications } from './applications.ts';

export function sampleHandlers(samples: SampleApplications): FeatureHandlers<`sample.${string}`> {
  return {
    calls: {
      'sample.start': ({ clusterId }) => done(samples.of(clusterId).start()),
      'sample.stop': ({ clusterId }) => samples.of(clusterId).stop(),
    },
    streams: {
      'sample.follow': {
        mode: 'latest',
        open: (_input, sink) => samples.follow((statuses) => sink.push(statuses)),
      },
    },
  };
}
