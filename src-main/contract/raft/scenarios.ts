/** Calls that list and play fault-injection scenarios. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, none } from '../fields.ts';

export interface LocalText {
  en: string;
  zh: string;
}

export interface ScenarioInfo {
  id: string;
  title: LocalText;
  summary: LocalText;
  /** The minimum number of voters. */
  members: number;
  steps: {
    /** Says what the step does. `{name}` placeholders are filled from `ScenarioProgress.words`. */
    say: LocalText;
    /** Explains the result that the step waits for. */
    lookFor: LocalText | null;
  }[];
}

/** An entry of the list that opens the experiment in a row of the store comparison. */
export interface ScenarioLink extends Pick<ScenarioInfo, 'id' | 'title' | 'summary'> {
  experiment: { topic: string; row: string };
}

export type ScenarioStepState = 'waiting' | 'doing' | 'watching' | 'seen' | 'missed';

export interface ScenarioProgress {
  id: string;
  /**
   * - healing: the injected faults are being cleared and the scenario's keys deleted.
   * - stopped: the cluster has been healed after `scenarios.stop`.
   */
  state: 'playing' | 'healing' | 'done' | 'stopped' | 'failed';
  /** Values for the placeholders in the texts: member names by their role in the scenario, and results. */
  words: Record<string, string>;
  steps: { state: ScenarioStepState; tookMs: number | null }[];
  /** The index of the step after which the scenario is waiting for `scenarios.next`, or null. */
  waitsAfter: number | null;
  /** Why the scenario or its cleanup failed. */
  error: string | null;
}

export const SCENARIO_CALLS = {
  'scenarios.list': {
    input: none,
    output: gives<(ScenarioInfo | ScenarioLink)[]>(),
    effect: 'app',
  },
  /** Continues a scenario that is waiting after this step. It does nothing otherwise, so a repeated call skips no step. */
  'scenarios.next': {
    input: inCluster({ after: z.number().int().min(0) }),
    output: gives<Record<string, never>>(),
    // A guarded cluster's name was confirmed for the whole scenario.
    effect: 'write',
  },
  /** Stops a scenario. Its stream then reports the healing. */
  'scenarios.stop': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    // Like healing, it must work on a read-only cluster.
    effect: 'app',
  },
} as const satisfies Calls;

export const SCENARIO_STREAMS = {
  /**
   * Plays a scenario on a local cluster until it finishes or the stream is closed. It waits for `scenarios.next` after
   * each step, with the faults still active. It fails if anything else changes the faults or the members.
   */
  'scenarios.play': {
    input: inCluster({ scenario: z.string().max(64) }),
    output: gives<ScenarioProgress>(),
    effect: 'destroy',
  },
} as const satisfies Calls;
