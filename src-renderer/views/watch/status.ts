import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { watchMessages } from './messages.ts';
import type { WatchSession } from './watch-session.svelte.ts';

export type WatchMessages = MessageLookup<(typeof watchMessages)['en']>;
export type Tone = 'plain' | 'ok' | 'warn' | 'danger';

/** Returns the status badge of a watch. */
export function statusOf(session: WatchSession, w: WatchMessages): { tone: Tone; text: string } {
  if (session.status === 'live' && session.hold.reason === 'paused') {
    return { tone: 'warn', text: w('statusPaused') };
  }
  if (session.status === 'live' && session.hold.reason === 'reading') {
    return { tone: 'plain', text: w('statusReading') };
  }
  if (session.status === 'live' && session.lag.behind !== null) {
    return { tone: 'warn', text: w('statusLate') };
  }
  const states: Record<WatchSession['status'], { tone: Tone; text: string }> = {
    opening: { tone: 'plain', text: w('statusOpening') },
    live: { tone: 'ok', text: w('statusLive') },
    reconnecting: { tone: 'warn', text: w('statusReconnecting') },
    lost: { tone: 'warn', text: w('statusReconnecting') },
    compacted: { tone: 'warn', text: w('statusCompacted') },
    failed: { tone: 'danger', text: w('statusFailed') },
    stopped: { tone: 'plain', text: w('statusStopped') },
  };
  return states[session.status];
}

/** Describes a watch ("Prefix, from revision 48,211, puts only"), or its progress while it is catching up. */
export function describe(session: WatchSession, w: WatchMessages): string {
  const { behind } = session.lag;
  if (session.status === 'live' && behind !== null) {
    return w('late', { at: behind.at, of: behind.of });
  }
  const { scope, startRevision, only } = session.target;
  const parts = [
    { prefix: w('scopePrefix'), range: w('scopeRange'), key: w('scopeKey') }[scope],
    startRevision > 0 ? w('fromStart', { revision: startRevision }) : w('describeFromNow'),
  ];
  if (only !== null) parts.push(only === 'put' ? w('describePuts') : w('describeDeletes'));
  return parts.join(w('comma'));
}
