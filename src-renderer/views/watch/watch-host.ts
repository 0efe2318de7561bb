import type { ContractClient } from '../../api/client.ts';
import type { AppContext, RetainedState } from '../../lib/context.ts';
import { formatInteger } from '../../lib/format.ts';
import { DesktopNotifier } from './desktop-notifier.ts';
import { frameSchedule } from './frame-schedule.ts';
import { watchMessages } from './messages.ts';
import type { Notice } from './notice-rules.svelte.ts';
import { loadRules, NO_WATCHES, saveRules, saveWatches, takeWatches } from './saved-watches.ts';
import { MAX_SESSIONS, WatchBoard } from './watch-board.svelte.ts';

/** The update interval of the rates. */
const TICK_MS = 1_000;

/** Owns a cluster's watch board outside the view, so that watches and rules keep running in other views. */
export interface WatchHost extends RetainedState {
  readonly board: WatchBoard;
  saveRules(): void;
}

export function keepWatchHost(
  app: AppContext,
  client: ContractClient,
  clusterId: string,
): WatchHost {
  return app.keep(clusterId, 'watch', () => createWatchHost(app, client, clusterId));
}

function createWatchHost(app: AppContext, client: ContractClient, clusterId: string): WatchHost {
  const w = app.i18n.messages(watchMessages);
  const messages = {
    title: ({ rule, count }: Notice) =>
      rule.threshold === 1
        ? w('noticeTitleOne', { n: count })
        : w('noticeTitleMany', { n: count, seconds: rule.seconds }),
    body: ({ key, isDelete }: Notice) => `${isDelete ? w('del') : w('put')} ${key}`,
  };
  const notifier = new DesktopNotifier(messages, ({ sessionId }) => {
    void client.call('app.showWindow', {}).catch(() => {});
    if (board.sessions.some(({ id }) => id === sessionId)) board.activeId = sessionId;
    app.goTo(clusterId, 'watch');
  });
  const board = new WatchBoard({
    client,
    clusterId,
    schedule: frameSchedule(),
    nowMs: Date.now,
    notifier,
  });
  for (const rule of loadRules(localStorage, clusterId)) board.rules.add(rule);
  board.restore(takeWatches(sessionStorage, localStorage, clusterId, MAX_SESSIONS));

  const unlisten = client.onState((connection) => {
    const isOpen = connection === 'open';
    if (isOpen) board.resumeLost();
    saveWatches(localStorage, clusterId, isOpen ? NO_WATCHES : board.saved());
  });
  const timer = setInterval(() => board.tick(), TICK_MS);
  const save = () => saveWatches(sessionStorage, clusterId, board.saved());
  window.addEventListener('pagehide', save);
  return {
    board,
    get navCount() {
      return board.sessions.length === 0 ? '' : formatInteger(board.sessions.length);
    },
    saveRules: () =>
      saveRules(
        localStorage,
        clusterId,
        board.rules.list.map(({ rule }) => rule),
      ),
    dispose() {
      clearInterval(timer);
      unlisten();
      window.removeEventListener('pagehide', save);
      board.dispose();
    },
  };
}
