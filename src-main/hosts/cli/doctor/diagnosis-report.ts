/** Formats a diagnosis for a terminal and as JSON. */

import { areAlarmsHidden } from '#common/overview/alarms.ts';
import {
  type CheckId,
  countChecksRun,
  type Finding,
  isProblem,
  type NextStep,
  withSymptoms,
} from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { wrapProse } from '../output/wrap.ts';
import { healthOf } from '../status/health.ts';
import type { Route } from '../target/route.ts';
import { commandLineFor, connectionNotes } from './plan-commands.ts';
import { deploymentText, printable, stepsJson, stepsText } from './steps-report.ts';

const HASH_LIMITS = [diagnosisMessage('reason.hashTooLarge'), diagnosisMessage('reason.hashLate')];

export function diagnosisJson(overview: ClusterOverview, route: Route) {
  const { findings, steps, checks, members } = overview.diagnosis;
  const commandLine = commandLineFor(overview, route);
  const commandOf = ({ command }: NextStep) => {
    const args = command?.slice(1).join('\0');
    const same = steps.find((step) => step.command && step.command.args.join('\0') === args);
    return same?.command ? commandLine(same.command) : null;
  };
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
      nextStep: { advice: nextStep.advice.text, command: commandOf(nextStep) },
      symptoms: finding.symptoms.map(findingJson),
    };
  };
  return {
    examined: members,
    findings: findings.map(findingJson),
    steps: stepsJson(steps, commandLine),
    deployment: overview.diagnosis.deployment ?? null,
    notes: connectionNotes(overview, route),
    skipped: checks.flatMap(({ id, gaps }) =>
      gaps.map(({ member, reason }) => ({ id, member, reason: reason.text })),
    ),
    checks: checks.map(({ id, result }) => ({ id, result })),
  };
}

export function checksText({ diagnosis }: ClusterOverview): string {
  return `${countChecksRun(diagnosis)} of ${diagnosis.checks.length} checks ran`;
}

/** Calls the cluster healthy only if its data and its alarms were examined too. */
export function verdictText(overview: ClusterOverview): string {
  const unknown = [
    ...(isDataUnknown(overview) ? ['data not compared'] : []),
    ...(areAlarmsHidden(overview.nodes) ? ['alarms not read'] : []),
  ];
  const n = groupFindings(overview.diagnosis.findings.filter(isProblem)).length;
  const none = `No problem found${unknown.length === 0 ? '' : `, but ${unknown.join(' and ')}`}`;
  const found = n === 0 ? none : `${n} ${n === 1 ? 'problem' : 'problems'} found`;
  return wrapProse(
    `${healthOf(overview, unknown.length > 0).sentence}\n${found}; ${checksText(overview)}.\n`,
    process.stdout,
  );
}

/** Returns whether a voter's data was not compared. etcd returns no hash for a learner. */
function isDataUnknown({ diagnosis, nodes }: ClusterOverview): boolean {
  const gaps = diagnosis.checks.find(({ id }) => id === 'diverged')?.gaps ?? [];
  return gaps.some(({ member }) => !nodes.some((node) => node.name === member && node.isLearner));
}

/** Returns the findings and their plan. The members that have the same finding share its consequence. */
export function findingsText(overview: ClusterOverview, route: Route): string {
  const { diagnosis } = overview;
  const blocks = groupFindings(diagnosis.findings).map((group) => {
    const [first] = group;
    const { id, severity, title, consequence } = first;
    return [
      `${severity.toUpperCase()}: ${title.text} (${id})`,
      ...group.flatMap((finding) => [
        `  ${evidenceLine(finding)}`,
        ...withSymptoms(finding.symptoms).map(
          (one) => `    Symptom (${one.id}): ${evidenceLine(one)}`,
        ),
      ]),
      `  ${consequence.text}`,
    ];
  });
  return [
    ...blocks.map((lines) => `\n${printable(lines)}\n`),
    ...connectionNotes(overview, route).map((note) =>
      wrapProse(`\nNote: ${note}\n`, process.stdout),
    ),
    stepsText(diagnosis.steps, commandLineFor(overview, route)),
    deploymentText(diagnosis.steps, diagnosis.deployment),
  ].join('');
}

function groupFindings(findings: readonly Finding[]): [Finding, ...Finding[]][] {
  const groups = Map.groupBy(findings, ({ severity, title, consequence }) =>
    JSON.stringify([severity, title, consequence]),
  );
  return [...groups.values()] as [Finding, ...Finding[]][];
}

function evidenceLine({ member, evidence }: Finding): string {
  return member === null ? evidence.summary.text : `${member}: ${evidence.summary.text}`;
}

export function skippedText({ diagnosis }: ClusterOverview): string {
  const gaps = diagnosis.checks.flatMap(({ id, gaps }) => gaps.map((gap) => ({ id, ...gap })));
  if (gaps.length === 0) return '';
  if (diagnosis.findings.some(({ id }) => id === 'no-quorum')) {
    const n = new Set(gaps.map(({ id }) => id)).size;
    return wrapProse(
      `\nWithout a quorum, ${n} of the checks could not examine everything. --json lists them.\n`,
      process.stdout,
    );
  }
  const lines = [...Map.groupBy(gaps, ({ reason }) => reason.text)].map(([reason, group]) => {
    const ids = new Set<CheckId>(group.map(({ id }) => id));
    const members = new Set(group.flatMap(({ member }) => member ?? []));
    const where = members.size === 0 ? '' : ` on ${[...members].join(', ')}`;
    return `  ${[...ids].join(', ')}${where}: ${reason}`;
  });
  if (gaps.some(({ needs }) => needs === 'metrics')) {
    lines.push('  If the metrics have their own port, such as 2381, add --metrics-endpoints.');
  }
  if (gaps.some(({ reason }) => HASH_LIMITS.some(({ text }) => reason.text.includes(text)))) {
    lines.push('  To compare the data without a limit of size or time, add --hash.');
  }
  return `\nNot checked:\n${printable(lines)}\n`;
}
