/** Types and helpers shared by the health sentences. */
import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import type { ClusterOverview } from '../../../src-main/contract/overview/overview.ts';
import { asSentence } from '../../api/errors.ts';
import { formatClock, formatDuration, type Language } from '../../lib/format.ts';
import type { OverviewLookup } from './overview-model.ts';

export interface Sentence {
  tone: 'plain' | 'warn' | 'danger';
  lead: string;
  rest: string;
}

export interface SentenceContext {
  cluster: ClusterSummary;
  overview: ClusterOverview;
  w: OverviewLookup;
  nowMs: number;
  language: Language;
}

/** Returns the error with which the members reject this user, or null if none does. */
export function refusalOf({ nodes }: ClusterOverview): string | null {
  const error = nodes.find(({ reach }) => reach === 'refuses')?.error ?? null;
  return error && asSentence(error);
}

export function sinceWhen({ overview, nowMs, language }: SentenceContext) {
  const sinceMs = overview.noLeaderSinceMs ?? nowMs;
  return { since: formatClock(sinceMs), for: formatDuration(nowMs - sinceMs, language) };
}
