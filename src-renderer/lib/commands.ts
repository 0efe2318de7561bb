// The commands of a component, which last while its view is shown. Call the `use` functions during component initialisation.
import { type AppContext, type PaletteAction, useApp } from './context.ts';
import type { Shortcut } from './keyboard.ts';
import { whileShown } from './shown.svelte.ts';

export type UngroupedShortcut = Omit<Shortcut, 'group'>;

/** Registers keyboard shortcuts. `group` is their heading on the shortcut sheet. */
export function useShortcuts(group: () => string, list: () => readonly UngroupedShortcut[]): void {
  const { shortcuts } = useApp();
  whileShown(() => {
    const disposers = list().map((shortcut) => shortcuts.register({ ...shortcut, group }));
    return () => {
      for (const dispose of disposers) dispose();
    };
  });
}

/** Offers actions in the command palette. */
export function usePalette(actions: () => readonly PaletteAction[]): void {
  const app = useApp();
  whileShown(() => app.offer(actions));
}

/** Returns Ctrl+W for the shortcut that closes a view's tab. A browser keeps that key for its own tabs. */
export function closeTabChord(app: AppContext, close: UngroupedShortcut): UngroupedShortcut {
  const when = () => app.info?.host === 'electron' && (close.when?.() ?? true);
  return { ...close, keys: 'mod+w', when };
}
