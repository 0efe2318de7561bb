import type { MenuItem } from '#components/overlays/Menu.svelte';
import type { UngroupedShortcut } from '#lib/commands.ts';
import type { PaletteAction } from '#lib/context.ts';
import type { WatchMessages } from './status.ts';
import type { WatchBoard } from './watch-board.svelte.ts';

/** The actions of the view, shared by its buttons, menu, shortcuts and palette entries. */
export interface WatchActions {
  newWatch(): void;
  search(): void;
  togglePause(): void;
  toggleAll(): void;
  step(by: 1 | -1): void;
  rules(): void;
  exportEvents(): void;
  stop(): void;
  clear(): void;
  close(): void;
  copy(): void;
  copyTypeScript(): void;
}

/** Space must keep activating a focused button. */
function isOnButton(): boolean {
  return document.activeElement?.closest('button, a, [role=menuitem]') != null;
}

export function watchShortcuts(
  board: WatchBoard,
  actions: WatchActions,
  w: WatchMessages,
): UngroupedShortcut[] {
  const has = () => board.active !== null;
  const many = () => board.sessions.length > 1;
  return [
    { keys: 'w', label: () => w('formLabel'), run: actions.newWatch },
    { keys: '/', label: () => w('searchLabel'), when: has, run: actions.search },
    {
      keys: 'space',
      label: () => w('pauseOrResume'),
      when: () => has() && !isOnButton(),
      run: actions.togglePause,
    },
    { keys: 'shift+p', label: () => w('pauseAll'), when: has, run: actions.toggleAll },
    { keys: '[', label: () => w('previousWatch'), when: many, run: () => actions.step(-1) },
    { keys: ']', label: () => w('nextWatch'), when: many, run: () => actions.step(1) },
    {
      keys: 'e',
      label: () => w('exportShort'),
      when: () => (board.active?.events.length ?? 0) > 0,
      run: actions.exportEvents,
    },
    { keys: 'r', label: () => w('rulesTitle'), run: actions.rules },
    { keys: 's', label: () => w('stopOrContinue'), when: has, run: actions.stop },
    closeShortcut(board, actions, w),
  ];
}

export function closeShortcut(
  board: WatchBoard,
  actions: WatchActions,
  w: WatchMessages,
): UngroupedShortcut {
  return {
    keys: 'shift+x',
    label: () => w('close'),
    when: () => board.active !== null,
    run: actions.close,
  };
}

/** Returns the items of the header's menu: those of the shown watch, then those of all watches. */
export function menuItems(board: WatchBoard, actions: WatchActions, w: WatchMessages): MenuItem[] {
  const { active } = board;
  const rules: MenuItem = { id: 'rules', label: w('rulesMenu'), icon: 'bell', run: actions.rules };
  if (active === null) return [rules];
  const n = active.events.matching;
  const refusal = active.events.length === 0 ? w('nothingToExport') : null;
  return [
    {
      id: 'export',
      label: w('export', { n }),
      icon: 'download',
      refusal,
      run: actions.exportEvents,
    },
    { id: 'copy', label: w('copyCommand'), icon: 'terminal', run: actions.copy },
    {
      id: 'copy-typescript',
      label: w('copyTypeScript'),
      icon: 'file',
      run: actions.copyTypeScript,
    },
    { id: 'clear', label: w('clear'), icon: 'trash', separated: true, refusal, run: actions.clear },
    {
      id: 'stop',
      label: active.isOpen ? w('stop') : w('restart'),
      icon: active.isOpen ? 'stop' : 'restart',
      run: actions.stop,
    },
    { id: 'close', label: w('close'), icon: 'close', run: actions.close },
    {
      id: 'pause-all',
      label: board.isAnyRunning ? w('pauseAll') : w('resumeAll'),
      icon: board.isAnyRunning ? 'pause' : 'play',
      separated: true,
      run: actions.toggleAll,
    },
    rules,
  ];
}

export function offeredActions(
  board: WatchBoard,
  actions: WatchActions,
  w: WatchMessages,
): PaletteAction[] {
  const { active } = board;
  const list: PaletteAction[] = [
    {
      id: 'watch-new',
      label: () => w('formLabel'),
      icon: 'plus',
      keys: 'w',
      run: actions.newWatch,
    },
    {
      id: 'watch-rules',
      label: () => w('rulesTitle'),
      icon: 'bell',
      keys: 'r',
      run: actions.rules,
    },
  ];
  if (active === null) return list;
  const add = (id: string, label: string, icon: string, run: () => void, keys?: string) => {
    const shortcut = keys === undefined ? {} : { keys };
    list.push({ id: `watch-${id}`, label: () => label, icon, run, ...shortcut });
  };
  const isPaused = active.hold.reason === 'paused';
  add(
    'pause',
    isPaused ? w('resume') : w('pause'),
    isPaused ? 'play' : 'pause',
    actions.togglePause,
    'space',
  );
  add(
    'pause-all',
    board.isAnyRunning ? w('pauseAll') : w('resumeAll'),
    'pause',
    actions.toggleAll,
    'shift+p',
  );
  add('search', w('searchLabel'), 'search', actions.search, '/');
  if (active.events.length > 0) {
    add(
      'export',
      w('export', { n: active.events.matching }),
      'download',
      actions.exportEvents,
      'e',
    );
  }
  add('copy', w('copyCommand'), 'terminal', actions.copy);
  add('copy-typescript', w('copyTypeScript'), 'file', actions.copyTypeScript);
  add('stop', active.isOpen ? w('stop') : w('restart'), 'stop', actions.stop, 's');
  add('clear', w('clear'), 'trash', actions.clear);
  add('close', w('close'), 'close', actions.close, 'shift+x');
  return list;
}
