/** Collects the entries of all views from their folders. */
import { VIEW_GROUPS, type ViewEntry } from '#components/view-entry.ts';
import type { I18n } from '#lib/i18n/i18n.svelte.ts';

export interface RegisteredView extends ViewEntry {
  name: string;
}

const entries = import.meta.glob<ViewEntry>('../views/*/view.ts', {
  eager: true,
  import: 'default',
});

/** Shares one import, because even that of a loaded module resolves only after a frame. A failed import is repeated. */
function loadOnce(load: ViewEntry['load']): ViewEntry['load'] {
  let loading: ReturnType<ViewEntry['load']> | undefined;
  return () => {
    loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    });
    return loading;
  };
}

/** All views, in the order of the sidebar and the palette. */
export const VIEWS: readonly RegisteredView[] = Object.entries(entries)
  .map(([path, entry]) => ({
    ...entry,
    name: path.replace(/^.*\/(.+)\/view\.ts$/, '$1'),
    load: loadOnce(entry.load),
  }))
  .sort((a, b) => VIEW_GROUPS.indexOf(a.group) - VIEW_GROUPS.indexOf(b.group) || a.order - b.order);

export const VIEW_NAMES: readonly string[] = VIEWS.map(({ name }) => name);

/** Returns the entry of a view. Routes contain only registered names, so an unknown name is a bug. */
export function viewEntry(name: string): RegisteredView {
  const entry = VIEWS.find((view) => view.name === name);
  if (entry === undefined) throw new Error(`The file views/${name}/view.ts does not exist.`);
  return entry;
}

/** Returns the name of a view in the current language. */
export function viewLabel(i18n: I18n, name: string): string {
  return viewEntry(name).text[i18n.language].label;
}
