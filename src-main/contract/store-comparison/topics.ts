/** Calls for the comparison of etcd, ZooKeeper and Consul, and for the user's own notes on it. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { none } from '../fields.ts';

export const COMPARED_SYSTEMS = ['etcd', 'zookeeper', 'consul'] as const;
export type ComparedSystem = (typeof COMPARED_SYSTEMS)[number];

/** A text in both languages. */
export interface ComparisonText {
  en: string;
  zh: string;
}

/** The source of a claim. */
export interface ComparisonSource {
  title: string;
  url: string;
  /** The heading of the relevant section. */
  section: string;
}

export const VERDICT_MARKS = ['yes', 'partly', 'no', 'none'] as const;
export type VerdictMark = (typeof VERDICT_MARKS)[number];

/** A claim in a few words. It states nothing that the claim's text does not. */
export interface ComparisonVerdict extends ComparisonText {
  /**
   * Whether the system offers what the row's label names. A marked row's label names a benefit, so `yes` is never a
   * drawback. A row of neutral facts or figures has `none` for all three systems.
   */
  mark: VerdictMark;
}

/** A statement about one system, with at least one source. */
export interface ComparisonClaim extends ComparisonText {
  verdict: ComparisonVerdict;
  sources: ComparisonSource[];
  /** An experiment that demonstrates the claim on a local cluster; etcd claims only. */
  tryIt?: ComparisonExperiment;
  /** Why no experiment can demonstrate the claim; etcd claims only. */
  noTry?: ComparisonText;
}

export interface ComparisonExperiment {
  id: string;
  /** The question that the experiment tests. */
  about: ComparisonText;
  /** The experiment starts its own cluster, because it would disrupt one that is in use. */
  isAlone: boolean;
}

/** What a test observed on one real server. */
export interface ComparisonTestResult extends ComparisonText {
  version: string;
  /** The day of the run, as YYYY-MM-DD. */
  date: string;
}

/** A recorded test of a row on all three servers. */
export interface ComparisonTest extends Record<ComparedSystem, ComparisonTestResult> {
  title: ComparisonText;
  method: ComparisonText;
}

export interface ComparisonRow {
  /** Unique within its topic. It must not change, because the user's notes refer to it. */
  id: string;
  label: ComparisonText;
  /** Additional search terms that the row's text does not contain. */
  words?: ComparisonText | undefined;
  etcd: ComparisonClaim;
  zookeeper: ComparisonClaim;
  consul: ComparisonClaim;
  test?: ComparisonTest;
}

export interface ComparisonTopic {
  id: string;
  title: ComparisonText;
  summary: ComparisonText;
  rows: ComparisonRow[];
}

/** The user's note on one row. */
export interface OwnNote {
  topicId: string;
  rowId: string;
  text: string;
  updatedAtMs: number;
}

/** The maximum length of a user's note. */
export const MAX_OWN_NOTE_CHARS = 4_000;
export const comparisonId = z.string().regex(/^[a-z0-9-]{1,64}$/);

export const STORE_COMPARISON_CALLS = {
  'storeComparison.topics': {
    input: none,
    output: gives<ComparisonTopic[]>(),
    effect: 'app',
  },
  /** Replaces the note on a row, or deletes it if the text is empty. Returns all notes. */
  'storeComparison.setNote': {
    input: z.strictObject({
      topicId: comparisonId,
      rowId: comparisonId,
      text: z.string().max(MAX_OWN_NOTE_CHARS),
    }),
    output: gives<OwnNote[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const STORE_COMPARISON_STREAMS = {
  /** The user's own notes, immediately and after every change. */
  'storeComparison.followNotes': {
    input: none,
    output: gives<OwnNote[]>(),
    effect: 'app',
  },
} as const satisfies Calls;
