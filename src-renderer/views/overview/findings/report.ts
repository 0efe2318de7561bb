/**
 * Writes the overview as Markdown for an incident ticket. It omits errors and exit reasons, because they can quote user
 * names, keys and the URLs of proxies and databases.
 */
import { fillTemplate, type MessageRef } from '#base/message.ts';
import { planMessages } from '#components/plan/messages.ts';
import { stepCommand } from '#components/plan/plan-steps.ts';
import { type Check, countChecksRun, type Phrase } from '#contract/diagnosis/findings.ts';
import type { ClusterEvent, ClusterOverview } from '#contract/overview/overview.ts';
import { clusterLabel } from '#lib/cluster-label.ts';
import { formatBytes, joinSentences } from '#lib/format.ts';
import type { I18n } from '#lib/i18n/i18n.svelte.ts';
import { TEMPLATES } from '#messages/index.ts';
import { eventText } from '../events/event-text.ts';
import { membersMessages } from '../members/messages.ts';
import { overviewMessages } from '../messages.ts';
import { stateText } from '../node-state.ts';
import { examinedText } from '../sentence.ts';
import { checkName, outcomeOf } from './check-outcome.ts';
import {
  evidenceOf,
  type FindingGroup,
  groupFindings,
  type MembersPhrase,
  reasonsOf,
} from './groups.ts';
import { codeSpan, escaped, table } from './markdown.ts';
import { findingsMessages } from './messages.ts';

const MAX_EVENTS = 30;
const PRIVATE_PARAMS = ['error', 'writtenKeys'];
/** The messages whose parameter is the name of a user. */
const NAMES_USER = ['diagnosis.certificate.client', 'diagnosis.part.user'];

/** `verdict` is the headline of the overview. */
export function reportOf(overview: ClusterOverview, verdict: string, i18n: I18n): string {
  const w = i18n.messages(findingsMessages);
  const { cluster, diagnosis, events } = overview;
  const n = diagnosis.checks.length;
  const checksRun = n === 0 ? '' : w('checksRun', { run: countChecksRun(diagnosis), n });
  const facts: [string, string | number | null][] = [
    [w('reportTime'), new Date(overview.atMs).toISOString()],
    [
      w('reportVerdict'),
      joinSentences(verdict, examinedText(overview, i18n.messages(overviewMessages)), checksRun),
    ],
    [w('reportCluster'), overview.clusterIdHex],
    [w('reportRevision'), overview.revision],
    [w('reportTerm'), overview.term],
  ];
  const section = (title: string, lines: readonly string[]): string =>
    `## ${title}\n\n${lines.join('\n').trim() || w('reportNone')}`;
  const parts = [
    `# ${escaped(w('reportTitle', { name: clusterLabel(cluster, i18n) }))}`,
    facts
      .flatMap(([label, value]) => (value === null ? [] : item(label, `${value}`, i18n)))
      .join('\n'),
    section(
      w('title'),
      groupFindings(diagnosis.findings).flatMap((group) => findingLines(group, i18n)),
    ),
    section(i18n.messages(planMessages)('title'), stepLines(overview, i18n)),
    section(i18n.messages(membersMessages)('title'), memberLines(overview, i18n)),
    section(
      w('reportGaps'),
      diagnosis.checks.flatMap((check) => gapLines(check, i18n)),
    ),
    section(
      w('reportEvents'),
      events.slice(0, MAX_EVENTS).map((event) => eventLine(event, i18n)),
    ),
  ];
  return `${parts.join('\n\n')}\n`;
}

function item(label: string, text: string, i18n: I18n): string {
  return `- ${escaped(prefixed([label], text, i18n))}`;
}

function prefixed(names: readonly string[], text: string, i18n: I18n): string {
  const w = i18n.messages(findingsMessages);
  return names.length === 0 ? text : w('prefix', { names: names.join(', ') }) + text;
}

function lineText({ members, phrase }: MembersPhrase, i18n: I18n): string {
  return prefixed(members, publicText(phrase.ref, i18n), i18n);
}

/** Returns the text of a message without errors from elsewhere, and without the names of users and keys. */
function publicText({ id, params = {} }: MessageRef, i18n: I18n): string {
  const omitted = i18n.messages(findingsMessages)('omitted');
  const template = /^(diagnosis|plan|deployment)\./.test(id)
    ? TEMPLATES[id]?.[i18n.language]
    : undefined;
  if (template === undefined) return omitted;
  return fillTemplate(template, (name) => {
    const value = params[name] ?? '';
    if (typeof value !== 'string') return publicText(value, i18n);
    return PRIVATE_PARAMS.includes(name) || NAMES_USER.includes(id) ? omitted : value;
  });
}

function findingLines(group: FindingGroup, i18n: I18n): string[] {
  const w = i18n.messages(findingsMessages);
  const text = ({ ref }: Phrase): string => publicText(ref, i18n);
  const title = prefixed([w(group.severity)], text(group.title), i18n);
  return [
    `### ${escaped(title)} (${codeSpan(group.id)})`,
    '',
    ...evidenceOf(group).map((line) => item(w('reportEvidence'), lineText(line, i18n), i18n)),
    ...symptomLines(group.symptoms, i18n),
    item(w('reportConsequence'), joinSentences(...group.consequences.map(text)), i18n),
    '',
  ];
}

/** The commands omit the paths of the program and the data folder, which usually contain the user's name. */
function stepLines({ cluster, diagnosis }: ClusterOverview, i18n: I18n): string[] {
  const w = i18n.messages(findingsMessages);
  return diagnosis.steps.flatMap(({ text, warning, command }, index) => {
    const marker = `${index + 1}. `;
    const line = command && stepCommand(command, cluster, null)('bash');
    const details = [
      ...(warning === null ? [] : [item(w('warning'), publicText(warning.ref, i18n), i18n)]),
      ...(line === null ? [] : [`- ${prefixed([w('reportCommand')], codeSpan(line), i18n)}`]),
    ];
    const indent = ' '.repeat(marker.length);
    return [marker + escaped(publicText(text.ref, i18n)), ...details.map((one) => indent + one)];
  });
}

function symptomLines(symptoms: readonly FindingGroup[], i18n: I18n): string[] {
  const label = i18n.messages(findingsMessages)('reportSymptom');
  return symptoms.flatMap((symptom) => [
    `${item(label, publicText(symptom.title.ref, i18n), i18n)} (${codeSpan(symptom.id)})`,
    ...evidenceOf(symptom).map((line) => `  - ${escaped(lineText(line, i18n))}`),
    ...symptomLines(symptom.symptoms, i18n).map((line) => `  ${line}`),
  ]);
}

function memberLines({ nodes, atMs }: ClusterOverview, i18n: I18n): string[] {
  const w = i18n.messages(membersMessages);
  const view = i18n.messages(overviewMessages);
  const applied = i18n.messages(findingsMessages)('reportApplied');
  const head = [w('colName'), w('colId'), w('colRole'), w('colState'), w('colAddress')];
  const rows = nodes.map((node) => [
    node.name,
    node.memberId ?? '',
    i18n.t(`role.${node.role}`),
    stateText(node, view, { nowMs: atMs, i18n }),
    node.clientUrl,
    node.version ?? '',
    node.dbSizeBytes === null ? '' : formatBytes(node.dbSizeBytes),
    `${node.appliedIndex ?? ''}`,
  ]);
  return table([...head, w('colVersion'), w('colSize'), applied], rows);
}

function gapLines(check: Check, i18n: I18n): string[] {
  if (check.gaps.length === 0) return [];
  const outcome = i18n.messages(findingsMessages)(outcomeOf(check));
  return [
    `${item(outcome, publicText(checkName(check.id).ref, i18n), i18n)} (${codeSpan(check.id)})`,
    ...reasonsOf(check).map((line) => `  - ${escaped(lineText(line, i18n))}`),
  ];
}

function eventLine(event: ClusterEvent, i18n: I18n): string {
  const omitted = i18n.messages(findingsMessages)('omitted');
  const detail = { ...event.detail, exit: omitted, error: omitted };
  const text = eventText({ ...event, detail, text: event.kind }, i18n);
  const line = prefixed(event.node === null ? [] : [event.node], text, i18n);
  return `- ${new Date(event.atMs).toISOString()} ${escaped(line)}`;
}
