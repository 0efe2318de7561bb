import { EXPERIMENT_STREAMS } from '#contract/store-comparison/experiments.ts';
import {
  type ComparisonTopic,
  STORE_COMPARISON_CALLS,
  STORE_COMPARISON_STREAMS,
} from '#contract/store-comparison/topics.ts';
import type { FeatureHandlers } from '../session/feature-handlers.ts';
import { latest, queue, sizeOfSmall } from '../session/stream.ts';
import type { Experiments } from './experiments/service.ts';
import type { OwnNotes } from './own-notes.ts';

export interface StoreComparisonServices {
  topics: () => Promise<ComparisonTopic[]>;
  ownNotes: OwnNotes;
  experiments: Experiments;
}

export function storeComparisonHandlers({
  topics,
  ownNotes,
  experiments,
}: StoreComparisonServices): FeatureHandlers<`storeComparison.${string}`> {
  return {
    declared: { ...STORE_COMPARISON_CALLS, ...STORE_COMPARISON_STREAMS, ...EXPERIMENT_STREAMS },
    calls: {
      'storeComparison.topics': () => topics(),
      'storeComparison.setNote': (input) => ownNotes.set(input),
    },
    streams: {
      'storeComparison.followNotes': latest((_, sink) => ownNotes.follow((all) => sink.push(all))),
      'storeComparison.runExperiment': queue(sizeOfSmall, (input, sink) =>
        experiments.open(input, sink),
      ),
    },
  };
}
