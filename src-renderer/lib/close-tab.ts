import type { AppContext } from './context.ts';
import type { Shortcut } from './keyboard.ts';

/** Lets Ctrl+W run the shortcut that closes a view's tab. A browser keeps that key for its own tabs. */
export function registerCloseTab(app: AppContext, close: Shortcut): () => void {
  const when = () => app.info?.host === 'electron' && (close.when?.() ?? true);
  return app.shortcuts.register({ ...close, keys: 'mod+w', when });
}
