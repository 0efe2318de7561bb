/** Formats a diagnosis for a terminal and as JSON. `again` has the flags that select the cluster in another command. */
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import {
  type CheckId,
  countChecksRun,
  type Finding,
  isProblem,
  withSymptoms,
} from '#contract/diagnosis/findings.ts';
import { shownName } from '#contract/escapes.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { shellQuote } from '../environment.ts';

export function diagnosisJson({ cluster, diagnosis }: ClusterOverview, again: string) {
  const findingJson = (finding: Finding): object => {
    const { id, severity, member, peers, title, evidence, consequence, nextStep } = finding;
    return {
      id,
      severity,
      member,
      peers,
      title: title.text,
      evidence: { ...evidence, summary: evidence.summary.text },
      consequence: consequence.text,
      nextStep: { advice: nextStep.advice.text, command: commandLine(finding, cluster, again) },
      symptoms: finding.symptoms.map(findingJson),
    };
  };
  const { findings, checks } = diagnosis;
  return {
    findings: findings.map(findingJson),
    skipped: checks.flatMap(({ id, gaps }) =>
      gaps.map(({ member, reason }) => ({ id, member, reason: reason.text })),
    ),
    checks: checks.map(({ id, result }) => ({ id, result })),
  };
}

export function checksText({ diagnosis }: ClusterOverview): string {
  return `${countChecksRun(diagnosis)} of ${diagnosis.checks.length} checks ran`;
}

export function verdictText(overview: ClusterOverview): string {
  const n = overview.diagnosis.findings.filter(isProblem).length;
  const verdict = n === 0 ? 'healthy' : `${n} ${n === 1 ? 'problem' : 'problems'}`;
  return `${shownName(overview.cluster.name)}: ${verdict}; ${checksText(overview)}\n`;
}

/** The members that have the same finding share its consequence and advice. */
export function findingsText({ cluster, diagnosis }: ClusterOverview, again: string): string {
  const groups = groupBy(diagnosis.findings, (finding) =>
    JSON.stringify([finding.severity, finding.title, finding.nextStep]),
  );
  const blocks = groups.map((group) => {
    const [first] = group;
    const { id, severity, title, consequence, nextStep } = first;
    const command = commandLine(first, cluster, again);
    return [
      `${severity.toUpperCase()}: ${title.text} (${id})`,
      ...group.flatMap((finding) => [
        `  ${evidenceLine(finding)}`,
        ...withSymptoms(finding.symptoms).map(
          (one) => `    Symptom (${one.id}): ${evidenceLine(one)}`,
        ),
      ]),
      `  ${consequence.text}`,
      `  Next step: ${nextStep.advice.text}`,
      ...(command === null ? [] : [`    ${command}`]),
    ];
  });
  return blocks.map((lines) => `\n${printable(lines)}\n`).join('');
}

function evidenceLine({ member, evidence }: Finding): string {
  return member === null ? evidence.summary.text : `${member}: ${evidence.summary.text}`;
}

export function skippedText({ diagnosis }: ClusterOverview): string {
  const gaps = diagnosis.checks.flatMap(({ id, gaps }) => gaps.map((gap) => ({ id, ...gap })));
  if (gaps.length === 0) return '';
  const lines = groupBy(gaps, ({ reason }) => reason.text).map((group) => {
    const ids = new Set<CheckId>(group.map(({ id }) => id));
    const members = new Set(group.flatMap(({ member }) => member ?? []));
    const where = members.size === 0 ? '' : ` on ${[...members].join(', ')}`;
    return `  ${[...ids].join(', ')}${where}: ${group[0].reason.text}`;
  });
  if (gaps.some(({ needs }) => needs === 'metrics')) {
    lines.push('  If the metrics have their own port, such as 2381, add --metrics-endpoints.');
  }
  return `\nNot checked:\n${printable(lines)}\n`;
}

/** Escapes the control characters that a server may have put into a name or an error. */
function printable(lines: readonly string[]): string {
  return lines.map((line) => line.replace(/\S.*/s, shownName)).join('\n');
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return [...groups.values()];
}

function commandLine({ nextStep }: Finding, cluster: ClusterSummary, again: string): string | null {
  const [program, ...args] = nextStep.command ?? [];
  if (program === undefined) return null;
  const flags = program === 'etcdctl' ? etcdctlFlags(cluster) : [];
  const line = [program, ...flags, ...args].map(shellQuote).join(' ');
  return program === 'raftdeck' ? line + again : line;
}

function etcdctlFlags({ endpoints, tls, user }: ClusterSummary): string[] {
  const files = { cacert: tls?.ca, cert: tls?.cert, key: tls?.key };
  return [
    '--endpoints',
    endpoints.join(','),
    ...Object.entries(files).flatMap(([flag, pem]) =>
      pem?.kind === 'file' ? [`--${flag}`, pem.path] : [],
    ),
    ...(user === undefined ? [] : ['--user', user]),
  ];
}
