/** The health sentence in the overview header. It states only what the app has observed. */

import type { ClusterOverview } from '../../../src-main/contract/overview/overview.ts';
import { formatDuration, joinSentences } from '../../lib/format.ts';
import { databaseSentence } from './database-sentence.ts';
import { isUp, type OverviewLookup, upNodes } from './overview-model.ts';
import { refusalOf, type Saying, type Sentence, sinceWhen } from './saying.ts';

export function sentenceOf(saying: Saying): Sentence {
  const { cluster, overview, w } = saying;
  const said = cluster.store === 'database' ? databaseSentence(saying) : null;
  if (said !== null) return said;
  if (isOnlySilent(saying)) return notResponding(saying);
  const up = upNodes(overview).length;
  const n = overview.nodes.length;
  switch (cluster.health) {
    case 'stopped':
      return { tone: 'plain', lead: w('leadStopped'), rest: w('sayStopped') };
    case 'starting': {
      const lead = cluster.kind === 'local' ? w('leadStarting') : w('leadConnecting');
      return { tone: 'warn', lead, rest: w('sayStarting', { up, n }) };
    }
    case 'unreachable': {
      if (cluster.missingKey !== undefined) {
        const rest = w(cluster.missingKey === 'locked' ? 'sayKeyLocked' : 'sayKeyLost');
        return { tone: 'danger', lead: w('leadUnreachable'), rest };
      }
      const refusal = refusalOf(overview);
      if (refusal !== null) return { tone: 'danger', lead: w('leadRefused'), rest: refusal };
      const isLearner = overview.nodes.some(({ role }) => role === 'learner');
      if (isLearner) return { tone: 'danger', lead: w('leadLearner'), rest: w('sayLearner') };
      const rest = n === 0 ? w('sayUnreachableNone') : w('sayUnreachable');
      return { tone: 'danger', lead: w('leadUnreachable'), rest };
    }
    case 'noQuorum':
      return cluster.kind === 'local' ? lost(saying) : unanswered(saying, 'danger');
    default:
      if (overview.leader !== null || cluster.health === 'healthy') return led(saying);
      if (cluster.isLeaderUnknown) return led(saying);
      return cluster.kind === 'local' ? electing(saying) : unanswered(saying, 'warn');
  }
}

/** Returns whether requests time out although nothing shows that the cluster has lost its leader. */
function isOnlySilent({ cluster, overview }: Saying): boolean {
  if (cluster.health === 'unreachable') return overview.nodes.some((node) => node.isDefragmenting);
  // A user who may not call Status sees no leader even while reads succeed.
  const isUntold =
    overview.noLeaderSinceMs === null && overview.nodes.some(({ reach }) => reach === 'refuses');
  return cluster.isLeaderUnknown === true && !isUntold;
}

function notResponding(saying: Saying): Sentence {
  const { cluster, overview, w } = saying;
  const node = overview.nodes.find(({ isDefragmenting }) => isDefragmenting)?.name;
  const why = node === undefined ? w('sayLeaderUnknown') : w('sayDefragmenting', { node });
  const isTimed = cluster.kind === 'remote' && overview.noLeaderSinceMs !== null;
  const since = isTimed ? w('sayUnanswered', sinceWhen(saying)) : '';
  const tone = cluster.health === 'degraded' || node !== undefined ? 'warn' : 'danger';
  return { tone, lead: w('leadNotResponding'), rest: joinSentences(since, why) };
}

function lost(saying: Saying): Sentence {
  const { overview, w } = saying;
  const { quorum, nodes } = overview;
  const up = upNodes(overview).length;
  const why =
    up >= quorum
      ? w('sayNoLeaderUp', { up, n: nodes.length })
      : w('sayNoQuorum', { n: up, total: nodes.length, quorum });
  const since = overview.noLeaderSinceMs === null ? '' : w('saySince', sinceWhen(saying));
  return { tone: 'danger', lead: w('leadNoQuorum'), rest: joinSentences(why, since) };
}

/**
 * From here, a remote cluster that lost quorum looks the same as visible members that are partitioned from the rest.
 */
function unanswered(saying: Saying, tone: Sentence['tone']): Sentence {
  const { overview, w } = saying;
  const since = overview.noLeaderSinceMs === null ? '' : w('sayUnanswered', sinceWhen(saying));
  return { tone, lead: w('leadNoLeader'), rest: joinSentences(since, sight(saying)) };
}

function electing(saying: Saying): Sentence {
  const { overview, w } = saying;
  const up = upNodes(overview).length;
  const figures = { ...sinceWhen(saying), up, n: overview.nodes.length };
  return { tone: 'warn', lead: w('leadElecting'), rest: w('sayElecting', figures) };
}

function led(saying: Saying): Sentence {
  const { cluster, overview, w } = saying;
  const rest = joinSentences(leads(saying), sight(saying) || spares(overview, w));
  if (cluster.alarms.length > 0) {
    const isFull = cluster.alarms.includes('NOSPACE');
    return { tone: 'danger', lead: w(isFull ? 'leadFull' : 'leadDiffers'), rest };
  }
  const silent = overview.nodes.filter((node) => node.reach === 'silent');
  if (silent.length === 0) return { tone: 'plain', lead: w('leadHealthy'), rest };
  const lead =
    cluster.kind === 'local'
      ? w('leadDegraded', { up: upNodes(overview).length, n: overview.nodes.length })
      : w('leadSilent', { n: silent.length, nodes: silent.map(({ name }) => name).join(', ') });
  return { tone: 'warn', lead, rest };
}

function leads({ overview, w, nowMs, language }: Saying): string {
  const { leader, term, leaderSinceMs, isLeaderSinceExact } = overview;
  if (leader === null) return w('sayUntold');
  const named = { node: leader, term: String(term ?? '?') };
  if (leaderSinceMs === null || !isLeaderSinceExact) return w('sayLeads', named);
  return w('sayLeadsFor', { ...named, for: formatDuration(nowMs - leaderSinceMs, language) });
}

/** Describes how many members are visible from here. Returns an empty string if all of them are. */
function sight({ cluster, overview: { nodes, voting }, w }: Saying): string {
  if (!cluster.isMemberListKnown) return w('sayUnlisted');
  const up = nodes.filter(isUp).length;
  const isWhole = voting.unseen === 0 || up === nodes.length;
  return isWhole || up === 0 ? '' : w('saySeen', { up, n: nodes.length });
}

function spares({ voting }: ClusterOverview, w: OverviewLookup): string {
  if (voting.unseen > 0) return '';
  if (voting.voters === 1) return w('sparesSingle');
  return voting.spare > 0 ? w('spares', { n: voting.spare }) : w('sparesNone');
}
