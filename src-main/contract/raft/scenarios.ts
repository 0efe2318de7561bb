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
  /** The minimum number of members. */
  members: number;
  steps: {
    /** Explains the step. `{name}` placeholders are filled from `ScenarioProgress.words`. */
    say: LocalText;
    /** The condition that the step waits for. */
    lookFor: LocalText | null;
  }[];
}

export type ScenarioStepState = 'waiting' | 'doing' | 'watching' | 'seen' | 'missed';

export interface ScenarioProgress {
  id: string;
  /** healing: the injected faults are being cleared and the scenario's keys deleted. */
  state: 'playing' | 'healing' | 'done' | 'failed';
  /** Values for the placeholders in the texts: member names by their role in the scenario, and results. */
  words: Record<string, string>;
  steps: { state: ScenarioStepState; tookMs: number | null }[];
  /** Why the scenario or its cleanup failed. */
  error: string | null;
}

export const SCENARIO_CALLS = {
  'scenarios.list': {
    input: none,
    output: gives<ScenarioInfo[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const SCENARIO_STREAMS = {
  /** Plays a scenario on a local cluster until it finishes or the stream is closed. */
  'scenarios.play': {
    input: inCluster({
      scenario: z.string().max(64),
      /** The pause after each step, so that the user can follow. */
      pauseMs: z.number().int().min(0).max(10_000).default(0),
    }),
    output: gives<ScenarioProgress>(),
    effect: 'destroy',
  },
} as const satisfies Calls;
