/** One run of an experiment, as it happens. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId } from '../fields.ts';
import { type NoteText, noteId } from './notes.ts';

/** Who makes a call. Members of a cluster go by their own names. */
export type ExperimentActor =
  | 'a'
  | 'b'
  | 'writer'
  | 'stream'
  | 'oneShot'
  | 'late'
  | 'observer'
  | { node: string };

/** For the places in a text that are named in braces. */
export type ExperimentParams = Record<string, string | number>;

/** Times are milliseconds since the run began. */
export type ExperimentItem =
  | { kind: 'begin'; cluster: string; prefix: string }
  /** What its result holds for: an etcd of this version; null: the app's own node. */
  | { kind: 'server'; etcd: string | null }
  /** What is going on, in between. */
  | { kind: 'say'; text: NoteText; params: ExperimentParams; atMs: number }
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
  /** What was looked at in the end. A claim was seen to hold when all of an experiment's checks did. */
  | { kind: 'check'; text: NoteText; params: ExperimentParams; held: boolean }
  /** What was removed again; `left` keys are still there, or null if `error` prevented the cleanup. */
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
   * Runs an experiment, ends with it, and removes all that it made. On the local cluster that is
   * named; those that have a cluster of their own need none.
   */
  'notes.try': {
    input: z.strictObject({ clusterId: clusterId.optional(), experiment: noteId }),
    output: gives<ExperimentItem>(),
    effect: 'destroy',
  },
} as const satisfies Calls;
