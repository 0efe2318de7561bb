/** What a rule returns, and functions that build it. */
import type { Message } from '#base/message.ts';
import { phrase } from '#common/diagnosis/step.ts';
import type { Facts } from '#contract/diagnosis/facts.ts';
import type { CheckId, Detection, Evidence, Gap, Severity } from '#contract/diagnosis/findings.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import type { Observations } from './observations.ts';

/** The result of one check for one member, or for the cluster. With neither a finding nor a gap, the check passed. */
export interface Verdict {
  finding?: Detection;
  gap?: Gap;
  /** `sampling`: there are too few samples. `suspect`: the samples so far suggest that the result will change. */
  waits?: 'sampling' | 'suspect';
}

/** Returns no verdicts if the check does not apply to this cluster. */
export type Rule = (seen: Observations) => Verdict[];

export const PASSED: Verdict = {};

export interface FindingParts {
  severity: Severity;
  member: string | null;
  peers?: string[];
  measured: number;
  threshold: number;
  unit: Evidence['unit'];
  summary: Message;
  /** These two default to the messages of the check. */
  title?: Message;
  consequence?: Message;
  facts?: Facts | undefined;
}

export function failed(id: CheckId, parts: FindingParts): Verdict {
  const { severity, member, peers, measured, threshold, unit } = parts;
  const finding: Detection = {
    id,
    severity,
    member,
    title: phrase(parts.title ?? diagnosisMessage(`title.${id}`)),
    evidence: { measured: Math.round(measured), threshold, unit, summary: phrase(parts.summary) },
    consequence: phrase(parts.consequence ?? diagnosisMessage(`consequence.${id}`)),
    symptoms: [],
  };
  if (peers !== undefined) finding.peers = peers;
  if (parts.facts !== undefined) finding.facts = parts.facts;
  return { finding };
}

export function skipped(member: string | null, reason: Message, needs?: Gap['needs']): Verdict {
  const gap: Gap = { member, reason: phrase(reason) };
  if (needs !== undefined) gap.needs = needs;
  return { gap };
}

export function sampling(member: string | null): Verdict {
  return { ...skipped(member, diagnosisMessage('gap.sampling')), waits: 'sampling' };
}

export function suspect(member: string | null): Verdict {
  return { ...skipped(member, diagnosisMessage('gap.unconfirmed')), waits: 'suspect' };
}

/** Joins the parts of a sentence, each of which is translated. There must be at least one. */
export function listOf(parts: readonly Message[]): Message {
  return parts.reduce((first, second) => diagnosisMessage('part.list', { first, second }));
}

/** Created on first use, because loading the locale data takes about 25 ms of a command's start. */
let integers: Intl.NumberFormat | undefined;

export function formatCount(value: number): string {
  integers ??= new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
  return integers.format(value);
}
