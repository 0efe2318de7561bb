/** Groups findings and gaps that differ only in their member, so that each text is shown once. */

import { localize } from '#api/client.ts';
import type { Check, Finding, Gap, Phrase } from '#contract/diagnosis/findings.ts';

export interface FindingGroup extends Pick<Finding, 'id' | 'severity' | 'title'> {
  /** Unique among the groups of one list. */
  key: string;
  findings: Finding[];
  members: string[];
  consequences: Phrase[];
  symptoms: FindingGroup[];
}

/** A text, and the members to which it applies. They are empty if it applies to the cluster. */
export interface MembersPhrase {
  members: string[];
  phrase: Phrase;
}

export function phraseText({ text, ref }: Phrase): string {
  return localize(text, ref);
}

/** Keeps the order of the findings. A different title, as for a full and a nearly full database, starts a new group. */
export function groupFindings(all: readonly Finding[]): FindingGroup[] {
  const groups = Map.groupBy(all, ({ id, severity, title }) => `${id} ${severity} ${title.text}`);
  return [...groups].map(([key, group]) => {
    const findings = group as [Finding, ...Finding[]];
    const [{ id, severity, title }] = findings;
    return {
      key,
      id,
      severity,
      title,
      findings,
      members: membersOf(findings),
      consequences: distinct(findings.map(({ consequence }) => consequence)),
      symptoms: groupFindings(findings.flatMap(({ symptoms }) => symptoms)),
    };
  });
}

export function evidenceOf({ findings }: FindingGroup): MembersPhrase[] {
  return byPhrase(findings, ({ evidence }) => evidence.summary);
}

export function reasonsOf({ gaps }: Check): MembersPhrase[] {
  return byPhrase(gaps, ({ reason }) => reason);
}

/** Returns the gaps that this remedy would close. */
export function gapsNeeding(checks: readonly Check[], needs: Gap['needs']): Gap[] {
  return checks.flatMap(({ gaps }) => gaps).filter((gap) => gap.needs === needs);
}

export function byPhrase<T extends { member: string | null }>(
  items: readonly T[],
  phraseOf: (item: T) => Phrase,
): MembersPhrase[] {
  const groups = Map.groupBy(items, (item) => phraseOf(item).text);
  return [...groups.values()].map((same) => ({
    members: membersOf(same),
    phrase: phraseOf(same[0] as T),
  }));
}

function membersOf(items: readonly { member: string | null }[]): string[] {
  return [...new Set(items.flatMap(({ member }) => member ?? []))];
}

function distinct(phrases: readonly Phrase[]): Phrase[] {
  return [...new Map(phrases.map((phrase) => [phrase.text, phrase])).values()];
}
