/** Presents the handlers of a test to the dispatcher as one feature that declares the entire contract. */
import { CALLS } from '#contract/calls.ts';
import { STREAMS } from '#contract/streams.ts';
import type { Features } from '../session/dispatcher.ts';
import type { FeatureHandlers } from '../session/feature-handlers.ts';

export type AllHandlers = FeatureHandlers<string>;

export function featureOf(calls: object, streams: object = {}): AllHandlers {
  return { declared: { ...CALLS, ...STREAMS }, calls, streams } as AllHandlers;
}

export function featuresOf(calls: object, streams: object = {}): Features {
  const feature = featureOf(calls, streams);
  return { find: async () => feature };
}
