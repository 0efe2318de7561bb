/** The health sentence in the overview header. It states only what the app has observed. */

import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterOverview } from '../../../src-main/contract/overview/overview.ts';
import { WARN_SHARE } from '../../../src-main/contract/storage/quota-warning.ts';
import { formatDuration, joinSentences } from '../../lib/format.ts';
import { databaseSentence } from './database-sentence.ts';
import { isUp, type OverviewLookup, upNodes } from './overview-model.ts';
import { refusalOf, type Sentence, type SentenceContext, sinceWhen } from './sentence-context.ts';

export function sentenceOf(context: SentenceContext): Sentence {
  const { cluster, overview, w } = context;
  const onDatabase = can(cluster, 'database') ? databaseSentence(context) : null;
  if (onDatabase !== null) return onDatabase;
  if (isOnlyUnresponsive(context)) return notResponding(context);
  const up = upNodes(overview).length;
  const n = overview.nodes.length;
  switch (cluster.health) {
    case 'stopped':
      return { tone: 'plain', lead: w('leadStopped'), rest: w('summaryStopped') };
    case 'starting': {
      const lead = can(cluster, 'processes') ? w('leadStarting') : w('leadConnecting');
      return { tone: 'warn', lead, rest: w('summaryStarting', { up, n }) };
    }
    case 'unreachable': {
      if (cluster.missingKey !== undefined) {
        const rest = w(cluster.missingKey === 'locked' ? 'summaryKeyLocked' : 'summaryKeyLost');
        return { tone: 'danger', lead: w('leadUnreachable'), rest };
      }
      const refusal = refusalOf(overview);
      if (refusal !== null) return { tone: 'danger', lead: w('leadRefused'), rest: refusal };
      const isLearner = overview.nodes.some(({ role }) => role === 'learner');
      if (isLearner) return { tone: 'danger', lead: w('leadLearner'), rest: w('summaryLearner') };
      const rest = n === 0 ? w('summaryUnreachableNone') : w('summaryUnreachable');
      return { tone: 'danger', lead: w('leadUnreachable'), rest };
    }
    case 'noQuorum':
      return can(cluster, 'processes') ? noQuorum(context) : readsFailing(context, 'danger');
    default:
      if (overview.leader !== null || cluster.health === 'healthy') return withLeader(context);
      if (cluster.isLeaderUnknown) return withLeader(context);
      return can(cluster, 'processes') ? electing(context) : readsFailing(context, 'warn');
  }
}

/** Returns whether requests time out although nothing shows that the cluster has lost its leader. */
function isOnlyUnresponsive({ cluster, overview }: SentenceContext): boolean {
  if (cluster.health === 'unreachable') return overview.nodes.some((node) => node.isDefragmenting);
  // A user who may not call Status sees no leader even while reads succeed.
  const isStatusHidden =
    overview.noLeaderSinceMs === null && overview.nodes.some(({ reach }) => reach === 'refuses');
  return cluster.isLeaderUnknown === true && !isStatusHidden;
}

function notResponding(context: SentenceContext): Sentence {
  const { cluster, overview, w } = context;
  const node = overview.nodes.find(({ isDefragmenting }) => isDefragmenting)?.name;
  const why = node === undefined ? w('summaryLeaderUnknown') : w('summaryDefragmenting', { node });
  const isTimed = !can(cluster, 'processes') && overview.noLeaderSinceMs !== null;
  const since = isTimed ? w('summaryReadsFailing', sinceWhen(context)) : '';
  const tone = cluster.health === 'degraded' || node !== undefined ? 'warn' : 'danger';
  return { tone, lead: w('leadNotResponding'), rest: joinSentences(since, why) };
}

function noQuorum(context: SentenceContext): Sentence {
  const { overview, w } = context;
  const { quorum, nodes } = overview;
  const up = upNodes(overview).length;
  const why =
    up >= quorum
      ? w('summaryNoLeaderUp', { up, n: nodes.length })
      : w('summaryNoQuorum', { n: up, total: nodes.length, quorum });
  const since = overview.noLeaderSinceMs === null ? '' : w('summarySince', sinceWhen(context));
  return { tone: 'danger', lead: w('leadNoQuorum'), rest: joinSentences(why, since) };
}

/**
 * From here, a remote cluster that lost quorum looks the same as visible members that are partitioned from the rest.
 */
function readsFailing(context: SentenceContext, tone: Sentence['tone']): Sentence {
  const { overview, w } = context;
  const since =
    overview.noLeaderSinceMs === null ? '' : w('summaryReadsFailing', sinceWhen(context));
  return { tone, lead: w('leadNoLeader'), rest: joinSentences(since, visibility(context)) };
}

function electing(context: SentenceContext): Sentence {
  const { overview, w } = context;
  const up = upNodes(overview).length;
  const params = { ...sinceWhen(context), up, n: overview.nodes.length };
  return { tone: 'warn', lead: w('leadElecting'), rest: w('summaryElecting', params) };
}

function withLeader(context: SentenceContext): Sentence {
  const { cluster, overview, w } = context;
  const rest = joinSentences(leaderText(context), visibility(context) || tolerance(overview, w));
  if (cluster.alarms.length > 0) {
    const isFull = cluster.alarms.includes('NOSPACE');
    return { tone: 'danger', lead: w(isFull ? 'leadFull' : 'leadDiffers'), rest };
  }
  const silent = overview.nodes.filter((node) => node.reach === 'silent');
  if (silent.length === 0) {
    if (cluster.quotaWarning === undefined) return { tone: 'plain', lead: w('leadHealthy'), rest };
    const isHigh = cluster.quotaWarning.percent >= 100 * WARN_SHARE;
    return { tone: 'warn', lead: w(isHigh ? 'leadNearlyFull' : 'leadFilling'), rest };
  }
  const lead = can(cluster, 'processes')
    ? w('leadDegraded', { up: upNodes(overview).length, n: overview.nodes.length })
    : w('leadSilent', { n: silent.length, nodes: silent.map(({ name }) => name).join(', ') });
  return { tone: 'warn', lead, rest };
}

function leaderText({ overview, w, nowMs, language }: SentenceContext): string {
  const { leader, term, leaderSinceMs, isLeaderSinceExact } = overview;
  if (leader === null) return w('summaryLeaderHidden');
  const named = { node: leader, term: String(term ?? '?') };
  if (leaderSinceMs === null || !isLeaderSinceExact) return w('summaryLeads', named);
  return w('summaryLeadsFor', { ...named, for: formatDuration(nowMs - leaderSinceMs, language) });
}

/** Describes how many members are visible from here. Returns an empty string if all of them are. */
function visibility({ cluster, overview: { nodes, voting }, w }: SentenceContext): string {
  if (!cluster.isMemberListKnown) return w('summaryUnlisted');
  const up = nodes.filter(isUp).length;
  const isComplete = voting.unseen === 0 || up === nodes.length;
  return isComplete || up === 0 ? '' : w('summarySeen', { up, n: nodes.length });
}

function tolerance({ voting }: ClusterOverview, w: OverviewLookup): string {
  if (voting.unseen > 0) return '';
  if (voting.voters === 1) return w('sparesSingle');
  return voting.spare > 0 ? w('spares', { n: voting.spare }) : w('sparesNone');
}
