import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { joinSentences } from '#lib/format.ts';
import type { I18n } from '#lib/i18n/i18n.svelte.ts';
import { formatAge } from '../node-state.ts';
import { membersMessages } from './messages.ts';

/** Returns the line above the table of members: the leader, and the size of the quorum. */
export function membersSummary(overview: ClusterOverview, nowMs: number, i18n: I18n): string {
  const { cluster, voting } = overview;
  const w = i18n.messages(membersMessages);
  if (!can(cluster, 'raft') || cluster.health === 'unreachable') return '';
  const voters = w('voters', { n: voting.voters });
  const size = cluster.isMemberListKnown
    ? w('summary', { voters, quorum: voting.quorum })
    : w('summaryPartial');
  const isKnown = cluster.isMemberListKnown || cluster.health !== 'starting';
  return isKnown ? joinSentences(leaderText(overview, nowMs, i18n), size) : '';
}

function leaderText(overview: ClusterOverview, nowMs: number, i18n: I18n): string {
  const { leader, leaderSinceMs, isLeaderSinceExact, nodes } = overview;
  const w = i18n.messages(membersMessages);
  if (leader === null) {
    return nodes.some(({ reach }) => reach === 'refuses') ? w('summaryLeaderHidden') : '';
  }
  if (leaderSinceMs === null || !isLeaderSinceExact) return w('summaryLeads', { node: leader });
  const tenure = formatAge(nowMs - leaderSinceMs, i18n.language);
  return w('summaryLeadsFor', { node: leader, for: tenure });
}
