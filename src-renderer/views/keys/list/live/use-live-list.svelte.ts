import { untrack } from 'svelte';
import { asCallError } from '#api/client.ts';
import type { KeysModel } from '../../keys-model.svelte.ts';
import { Settler, type ShownList } from './settle.ts';
import { flatSpans, type ShownSpan, treeSpans } from './shown-spans.ts';

interface List extends ShownList {
  isVisible(): boolean;
  hidesValues(): boolean;
  /** Returns whether a column needs the values. */
  showsValues(): boolean;
}

/** Keeps the visible rows and their values up to date. Must be called during component initialisation. */
export function useLiveList(model: KeysModel, list: List): void {
  const { browser, previews } = model;
  const { live, pages, results } = browser;
  const { pause } = results;
  const settler = new Settler(browser, list);

  const isFollowing = $derived(model.isLive && browser.past === null && list.isVisible());
  const spans = $derived.by(() => {
    const tree = list.tree();
    if (tree === null) return flatSpans(results, list.viewport());
    return tree.shows(pages.prefix) ? treeSpans(tree.rows, pages.prefix, list.viewport()) : [];
  });
  /** Unlike `spans`, this stays the same when other pages or folder counts arrive. */
  const identity = $derived(spans.map(identify).join());
  const isCompacted = $derived.by(() => {
    const unread = list.tree()?.rows.filter(({ kind }) => kind === 'more') ?? [];
    const problems = [pages.problem, ...unread.map(({ parent }) => parent.problem)];
    return problems.some(
      (problem) => problem !== null && asCallError(problem).code === 'Compacted',
    );
  });
  const isUnsettled = $derived(live.added + live.deleted > 0 || isCompacted);

  $effect(() => {
    if (!isFollowing || identity === '' || browser.search.isTyping || pause.isPending) return;
    return untrack(() => live.followSpans(spans));
  });

  $effect(() => {
    // Without rows or a range to follow, nothing can be outdated.
    if (identity === '' && results.count === 0) live.state = 'starting';
  });

  $effect(() => (isFollowing && isUnsettled ? settler.start() : undefined));

  // While nothing is watched, the cluster can be restored or re-created, and then has other values at the same revisions.
  const isWatching = $derived(isFollowing && live.state !== 'lost');
  $effect.pre(() => {
    if (isWatching) untrack(() => previews.expire());
  });

  // A value that was read ahead is as current as its row, so it lasts only as long as the watch of these rows.
  const mayReadAhead = $derived(isWatching && live.state !== 'behind' && !list.hidesValues());
  $effect.pre(() => (mayReadAhead && identity !== '' ? browser.ahead.enable() : undefined));

  // The values are requested before the rows are rendered, so that the cluster works meanwhile.
  $effect.pre(() => {
    if (!list.showsValues() || (pause.isPending && pause.isInWord)) return;
    // Values that could not be read during an outage are requested again after it.
    void live.state;
    const rows = spans.flatMap((span) => span.rows).map((row) => live.current(row));
    const areAdjacent = spans.filter((span) => span.rows.length > 0).length === 1;
    previews.load(rows, browser.past, results.query.text, areAdjacent);
  });
}

function identify({ from, until, rows }: ShownSpan): string {
  return `${from.toHex()} ${until.toHex()} ${rows.map((row) => row.modRevision).join(' ')}`;
}
