/** The sentence in the overview's header. It words the cluster's health and findings, and decides neither. */

import { areAlarmsHidden } from '#common/overview/alarms.ts';
import { isServed } from '#common/overview/served.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { formatClock, formatDuration, joinSentences, type Language } from '#lib/format.ts';
import type { Sentence } from '#lib/view.ts';
import { groupFindings } from './findings/groups.ts';
import { isUp, type OverviewLookup, refusalOf, upNodes } from './overview-model.ts';

/** More members than this are counted instead of named. */
const MAX_NAMES = 3;

export interface SentenceContext {
  cluster: ClusterSummary;
  overview: ClusterOverview;
  w: OverviewLookup;
  nowMs: number;
  language: Language;
}

export function sentenceOf(context: SentenceContext): Sentence {
  const { cluster, w } = context;
  if (cluster.needsLogin) return { tone: 'warn', lead: w('leadLogin'), rest: '' };
  switch (cluster.health) {
    case 'stopped': {
      const rest = w(can(cluster, 'database') ? 'dbStopped' : 'summaryStopped');
      return { tone: 'plain', lead: w('leadStopped'), rest };
    }
    case 'starting':
      return starting(context);
    case 'healthy':
      return healthy(context);
    case 'unreachable':
      return explained(context) ?? unreachable(context);
    default:
      return explained(context) ?? unexplained(context);
  }
}

/** Calls the cluster healthy only if every member has reported its status, which has the alarms. */
function healthy(context: SentenceContext): Sentence {
  const { cluster, overview, w } = context;
  const isComplete =
    cluster.isMemberListKnown && overview.nodes.every(({ reach }) => reach === 'answers');
  return {
    tone: 'plain',
    lead: w(isComplete ? 'leadHealthy' : 'leadNoProblem'),
    rest: joinSentences(
      service(context),
      areAlarmsHidden(overview.nodes) ? w('summaryAlarmsHidden') : '',
    ),
  };
}

/** Describes the effect of the problems, and leaves their names to the findings. Returns null if there are none. */
function explained(context: SentenceContext): Sentence | null {
  const { cluster, overview, w } = context;
  const problems = overview.diagnosis.findings.filter(isProblem);
  if (problems.length === 0) return null;
  const count = w('leadProblems', { n: groupFindings(problems).length });
  if (cluster.health === 'unreachable') {
    return { tone: 'danger', lead: w('leadUnreachable'), rest: count };
  }
  if (cluster.health !== 'degraded') {
    const lead = w(cluster.isLeaderUnknown ? 'leadNotResponding' : 'leadOutage');
    return { tone: 'danger', lead, rest: service(context) };
  }
  const isCritical = problems.some(({ severity }) => severity === 'critical');
  return { tone: isCritical ? 'danger' : 'warn', lead: count, rest: service(context) };
}

function namesOf(names: readonly string[], w: OverviewLookup): string {
  return names.length > MAX_NAMES ? w('memberCount', { n: names.length }) : names.join(', ');
}

function starting({ cluster, overview, w }: SentenceContext): Sentence {
  const rest = w('summaryStarting', { up: upNodes(overview).length, n: overview.nodes.length });
  if (isServed(overview)) return { tone: 'plain', lead: w('leadChecking'), rest };
  const lead = w(can(cluster, 'processes') ? 'leadStarting' : 'leadConnecting');
  return { tone: 'plain', lead, rest };
}

/** Describes what was observed while no finding names the cause. */
function unexplained(context: SentenceContext): Sentence {
  const { cluster, overview, w } = context;
  const tone = cluster.health === 'degraded' ? 'warn' : 'danger';
  const sampling = overview.diagnosis.isSampling ? w('summarySampling') : '';
  const rest = joinSentences(defragmenting(context) || sampling, service(context));
  if (overview.noLeaderSinceMs !== null || cluster.health !== 'degraded') {
    const isLeaderless = can(cluster, 'raft') && !cluster.isLeaderUnknown && !isServed(overview);
    return { tone, lead: w(isLeaderless ? 'leadNoLeader' : 'leadNotResponding'), rest };
  }
  const names = overview.nodes.filter((node) => node.isWorking === false).map(({ name }) => name);
  if (names.length === 0) return { tone, lead: w('leadDegraded'), rest };
  return { tone, lead: w('leadNoProgress', { n: names.length, names: namesOf(names, w) }), rest };
}

function unreachable(context: SentenceContext): Sentence {
  const { cluster, overview, w } = context;
  const danger = (lead: string, rest: string): Sentence => ({ tone: 'danger', lead, rest });
  const blocked = defragmenting(context);
  if (blocked !== '') return { tone: 'warn', lead: w('leadNotResponding'), rest: blocked };
  if (cluster.missingKey !== undefined) {
    const why = cluster.missingKey === 'locked' ? 'summaryKeyLocked' : 'summaryKeyLost';
    return danger(w('leadUnreachable'), w(why));
  }
  const refusal = refusalOf(overview);
  if (refusal !== null) return danger(w('leadRefused'), refusal);
  const { nodes } = overview;
  if (nodes.some(({ role }) => role === 'learner')) {
    return danger(w('leadLearner'), w('summaryLearner'));
  }
  const why = nodes.length === 0 ? 'summaryUnreachableNone' : 'summaryUnreachable';
  return danger(w('leadUnreachable'), w(why));
}

function defragmenting({ overview, w }: SentenceContext): string {
  const node = overview.nodes.find(({ isDefragmenting }) => isDefragmenting)?.name;
  return node === undefined ? '' : w('summaryDefragmenting', { node });
}

/** Describes which requests the cluster does not serve, or else how many failures it can tolerate. */
function service(context: SentenceContext): string {
  const { cluster, overview, w, nowMs, language } = context;
  const sinceMs = overview.noLeaderSinceMs;
  if (sinceMs !== null) {
    const since = { since: formatClock(sinceMs), for: formatDuration(nowMs - sinceMs, language) };
    return joinSentences(w('summaryReadsFailing', since), visibility(context));
  }
  if (cluster.health !== 'healthy' && cluster.health !== 'degraded') return visibility(context);
  if (cluster.alarms.length > 0) return joinSentences(w('summaryFull'), visibility(context));
  if (!can(cluster, 'database')) {
    return joinSentences(
      visibility(context),
      cluster.isMemberListKnown ? tolerance(overview, w) : '',
    );
  }
  const { up, unseen } = overview.voting;
  if (cluster.health === 'degraded') return up > 0 ? w('dbOnline') : '';
  return w(up === 1 && unseen === 0 ? 'dbServesAlone' : 'dbServes');
}

/** Describes how many members the verdict is based on. Returns an empty string if the diagnosis has examined none. */
export function examinedText({ diagnosis }: ClusterOverview, w: OverviewLookup): string {
  const { examined = 0, total = null } = diagnosis.members ?? {};
  if (examined === 0) return '';
  return total === null
    ? w('examinedSome', { n: examined })
    : w('examined', { examined, n: total });
}

function visibility({ cluster, overview, w }: SentenceContext): string {
  const isProxied = !cluster.isMemberListKnown && overview.nodes.some(isUp);
  return joinSentences(examinedText(overview, w), isProxied ? w('summaryUnlisted') : '');
}

function tolerance({ voting, nodes }: ClusterOverview, w: OverviewLookup): string {
  if (voting.unseen > 0 || voting.spare < 0) return '';
  if (nodes.length === 1) return w('sparesSingle');
  return voting.spare > 0 ? w('spares', { n: voting.spare }) : w('sparesNone');
}
