/** The stream of a running experiment. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId } from '../fields.ts';
import { type ComparisonText, comparisonId } from './topics.ts';

/** The client that makes a request. Cluster members appear under their own names. */
export type ExperimentActor =
  'a' | 'b' | 'writer' | 'stream' | 'late' | 'observer' | { node: string };

/** Values for the `{name}` placeholders in a text. */
export type ExperimentParams = Record<string, string | number>;

/** Times are in milliseconds since the start of the run. */
export type ExperimentItem =
  | { kind: 'begin'; cluster: string; prefix: string }
  /** The server that the result applies to: this etcd version, or null for the bundled node. */
  | { kind: 'server'; etcd: string | null }
  /** Commentary between the requests. */
  | { kind: 'say'; text: ComparisonText; params: ExperimentParams; atMs: number }
  | {
      kind: 'sent';
      call: number;
      who: ExperimentActor;
      method: string;
      request: string;
      atMs: number;
    }
  | { kind: 'answer'; call: number; ok: boolean; response: string; atMs: number }
  | { kind: 'event'; who: ExperimentActor; text: string; atMs: number }
  /** One assertion. A claim is confirmed if all checks of its experiment pass. */
  | { kind: 'check'; text: ComparisonText; params: ExperimentParams; held: boolean }
  /** What the cleanup removed. `left` counts the remaining keys, and is null if `error` prevented the cleanup. */
  | {
      kind: 'cleanup';
      keys: number;
      leases: number;
      left: number | null;
      cluster: string | null;
      error?: string;
    }
  | { kind: 'verdict'; held: boolean };

export const EXPERIMENT_STREAMS = {
  /**
   * Runs an experiment on the given local cluster, then removes everything that it created. Experiments that start
   * their own cluster need no `clusterId`.
   */
  'storeComparison.runExperiment': {
    input: z.strictObject({ clusterId: clusterId.optional(), experiment: comparisonId }),
    output: gives<ExperimentItem>(),
    effect: 'destroy',
  },
} as const satisfies Calls;
