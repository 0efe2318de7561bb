/** Calls for the comparison of etcd, ZooKeeper and Consul, and for the user's own notes on it. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { none } from '../fields.ts';

export const NOTE_SYSTEMS = ['etcd', 'zookeeper', 'consul'] as const;
export type NoteSystem = (typeof NOTE_SYSTEMS)[number];

/** A text in both languages. */
export interface NoteText {
  en: string;
  zh: string;
}

/** The source of a claim. */
export interface NoteSource {
  title: string;
  url: string;
  /** The heading of the relevant section. */
  section: string;
}

export const NOTE_MARKS = ['yes', 'partly', 'no', 'none'] as const;
export type NoteMark = (typeof NOTE_MARKS)[number];

/** A claim in a few words. It states nothing that the claim's text does not. */
export interface NoteVerdict extends NoteText {
  /**
   * Whether the system offers what the row's label names. A marked row's label names a benefit, so `yes` is never a
   * drawback. A row of neutral facts or figures has `none` for all three systems.
   */
  mark: NoteMark;
}

/** A statement about one system, with at least one source. */
export interface NoteClaim extends NoteText {
  verdict: NoteVerdict;
  sources: NoteSource[];
  /** An experiment that demonstrates the claim on a local cluster; etcd claims only. */
  tryIt?: NoteExperiment;
  /** Why no experiment can demonstrate the claim; etcd claims only. */
  noTry?: NoteText;
}

export interface NoteExperiment {
  id: string;
  /** The question that the experiment tests. */
  about: NoteText;
  /** The experiment starts its own cluster, because it would disrupt one that is in use. */
  isAlone: boolean;
}

/** What a test observed on one real server. */
export interface NoteTestResult extends NoteText {
  version: string;
  /** The day of the run, as YYYY-MM-DD. */
  date: string;
}

/** A recorded test of a row on all three servers. */
export interface NoteTest extends Record<NoteSystem, NoteTestResult> {
  title: NoteText;
  method: NoteText;
}

export interface NoteRow {
  /** Unique within its topic. It must not change, because the user's notes refer to it. */
  id: string;
  label: NoteText;
  /** Additional search terms that the row's text does not contain. */
  words?: NoteText | undefined;
  etcd: NoteClaim;
  zookeeper: NoteClaim;
  consul: NoteClaim;
  test?: NoteTest;
}

export interface NoteTopic {
  id: string;
  title: NoteText;
  summary: NoteText;
  rows: NoteRow[];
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
export const noteId = z.string().regex(/^[a-z0-9-]{1,64}$/);

export const NOTE_CALLS = {
  'notes.list': {
    input: none,
    output: gives<NoteTopic[]>(),
    effect: 'app',
  },
  /** Replaces the note on a row, or deletes it if the text is empty. Returns all notes. */
  'notes.setOwn': {
    input: z.strictObject({
      topicId: noteId,
      rowId: noteId,
      text: z.string().max(MAX_OWN_NOTE_CHARS),
    }),
    output: gives<OwnNote[]>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const NOTE_STREAMS = {
  /** The user's own notes, immediately and after every change. */
  'notes.followOwn': {
    input: none,
    output: gives<OwnNote[]>(),
    effect: 'app',
  },
} as const satisfies Calls;
