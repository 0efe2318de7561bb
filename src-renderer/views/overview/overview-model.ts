import { asSentence, localize } from '#api/errors.ts';
import type { ClusterEvent, ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { formatBytes, formatGap, type Language } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { overviewMessages } from './messages.ts';

export type OverviewLookup = MessageLookup<(typeof overviewMessages)['en']>;

/**
 * A node is marked as lagging when it is this many entries behind the highest commit index. Members are polled one
 * after another, so under load even a healthy member appears a few entries behind.
 */
export const LAG_ENTRIES = 100;

/** Returns whether the node responds, even if it denies this user access. */
export function isUp({ reach }: NodeView): boolean {
  return reach === 'answers' || reach === 'refuses';
}

export function isAlive(node: NodeView): boolean {
  const state = node.process?.state;
  if (state === undefined) return isUp(node);
  return state === 'running' || state === 'starting';
}

export function upNodes(overview: ClusterOverview): NodeView[] {
  return overview.nodes.filter(isUp);
}

/** Returns whether a node responds although it makes no progress. */
export function isStuck(node: NodeView): boolean {
  return isUp(node) && node.isWorking === false;
}

/** Returns the error with which the members reject this user, or null if none does. */
export function refusalOf({ nodes }: ClusterOverview): string | null {
  const error = nodes.find(({ reach }) => reach === 'refuses')?.error ?? null;
  return error && asSentence(error);
}

/** Returns how far a node's applied index is behind the highest known commit index, or 0 if that is unknown. */
export function lagOf(node: NodeView, overview: ClusterOverview): number {
  if (node.appliedIndex === null) return 0;
  const commits = overview.nodes.map((other) => other.commitIndex ?? 0);
  return Math.max(0, Math.max(...commits) - node.appliedIndex);
}

export function isLagging(node: NodeView, overview: ClusterOverview): boolean {
  return lagOf(node, overview) >= LAG_ENTRIES;
}

/** Translates an event. Falls back to the main process's English text for an unknown kind. */
export function eventText(event: ClusterEvent, w: OverviewLookup, language: Language): string {
  const { kind, detail } = event;
  const text = (key: string) => String(detail[key] ?? '');
  const node = event.node ?? '';
  switch (kind) {
    case 'leader': {
      const named = { node, term: text('term') };
      const { noLeaderMs, withinMs, electedWithinMs } = detail;
      if (detail.replaced === 1) return w('evLeaderReplaced', named);
      // The timestamp is that of the first poll, not of the election.
      if (detail.unseen === 1) return w('evLeaderAlready', named);
      if (typeof noLeaderMs === 'number') {
        return w('evLeaderAfter', { ...named, for: formatGap(noLeaderMs, language) });
      }
      if (typeof electedWithinMs === 'number') {
        return w('evLeaderUnobserved', { ...named, for: formatGap(electedWithinMs, language) });
      }
      if (typeof withinMs !== 'number') return w('evLeader', named);
      return w('evLeaderWithin', { ...named, for: formatGap(withinMs, language) });
    }
    case 'noLeader':
      return detail.unconfirmed === 1 ? w('evReportsNoLeader') : w('evNoLeader', { node });
    case 'database': {
      const { awayMs } = detail;
      if (typeof awayMs !== 'number') return w('evDatabase');
      return w('evDatabaseAfter', { for: formatGap(awayMs, language) });
    }
    case 'noDatabase':
      return detail.silent === 1 ? w('evSilent') : w('evNoDatabase');
    case 'started':
      return detail.pid === undefined ? w('evStarted') : w('evStartedPid', { pid: text('pid') });
    case 'stopped':
      return w('evStopped');
    case 'killed':
      return w('evKilled');
    case 'paused':
      return w('evPaused');
    case 'resumed':
      return w('evResumed');
    case 'suspended':
      return w('evSuspended', { for: formatGap(Number(detail.forMs ?? 0), language) });
    case 'crashed':
      return w('evCrashed', { exit: localize(text('exit')) });
    case 'restarting':
      return w('evRestarting', { exit: localize(text('exit')) });
    case 'alarm':
      return detail.type === undefined
        ? w('evAlarm', { alarm: text('alarm') })
        : w('evDisarmed', { alarm: text('type') });
    case 'compacted':
      return w('evCompacted', { revision: Number(detail.revision ?? 0) });
    case 'defragmented':
      return w('evDefragmented', {
        before: formatBytes(Number(detail.beforeBytes ?? 0)),
        after: formatBytes(Number(detail.afterBytes ?? 0)),
      });
    case 'added':
      return w('evAdded');
    case 'removed':
      return w('evRemoved');
    case 'reachable':
      return w('evReachable');
    case 'unreachable':
      if (detail.defragmenting === 1) return w('evDefragmenting');
      return w('evUnreachable', { error: localize(text('error')) });
    default:
      return event.text;
  }
}

/** Shortens a URL to host and port, or to the port alone (":2379") for a loopback address. */
export function shortAddress(url: string): string {
  const address = url.replace(/^https?:\/\//, '');
  const local = /^(?:127\.0\.0\.1|localhost|\[::1\])(:\d+)$/.exec(address);
  return local?.[1] ?? address;
}
