/** The sentences around a result: its headline, its caveats, and the compared revisions. */
import { isUnreliable } from '#contract/snapshots/info.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { CompareModel } from './compare-model.svelte.ts';
import type { compareMessages } from './messages.ts';
import type { Wording } from './wording.ts';

export interface Captions {
  headline: string;
  notices: { text: string; tone: 'plain' | 'warn' }[];
  note: string;
}

export function captionsOf(
  w: MessageLookup<typeof compareMessages.en>,
  { result }: Pick<CompareModel, 'result'>,
  wording: Wording,
): Captions {
  const progress = result?.isDone ? result.progress : null;
  if (result === null || progress === null) return { headline: '', notices: [], note: '' };
  const notices: Captions['notices'] = [];
  if (wording.otherOrigin !== null) notices.push({ text: wording.otherOrigin, tone: 'warn' });
  if (Object.values(wording.clusters).some((cluster) => isUnreliable(cluster?.snapshot))) {
    notices.push({ text: w('damaged'), tone: 'warn' });
  }
  const { product } = wording;
  if (product !== undefined) notices.push({ text: w('notConsistent', { product }), tone: 'plain' });
  for (const cluster of new Set(Object.values(wording.clusters))) {
    if (cluster?.unreadable === undefined) continue;
    notices.push({ text: w('partlyUnreadable', { name: cluster.name }), tone: 'warn' });
  }
  const n = result.total;
  const { excluded, isSameStore, counts, same, revisions } = progress;
  const isTwice = wording.verb === 'apply' && wording.clusters.left !== wording.clusters.right;
  if (isSameStore && isTwice) notices.push({ text: w('sameStore'), tone: 'plain' });
  if (excluded > 0) notices.push({ text: w('overlap', { n: excluded }), tone: 'plain' });
  if (wording.verb === 'revert') {
    return {
      headline: w('sayRevision', { n, revision: revisions.left }),
      notices,
      note: w('compared', revisions),
    };
  }
  const headline =
    wording.verb === 'restore'
      ? w('sayGone', { n: counts.left, name: wording.sides.right })
      : w('sayCompare', { n, same });
  return { headline, notices, note: product === undefined ? w('compared', revisions) : '' };
}
