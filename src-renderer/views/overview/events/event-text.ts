import { localize } from '#api/errors.ts';
import type { ClusterEvent } from '#contract/overview/overview.ts';
import { formatBytes, formatGap } from '#lib/format.ts';
import type { I18n } from '#lib/i18n/i18n.svelte.ts';
import { eventsMessages } from './messages.ts';

/** Translates an event. Falls back to the main process's English text for an unknown kind. */
export function eventText(event: ClusterEvent, i18n: I18n): string {
  const w = i18n.messages(eventsMessages);
  const { language } = i18n;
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
