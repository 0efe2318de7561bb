import type { KeyOrPrefix } from '#common/users/spans.ts';
import { displayBytes, utf8Encode } from '#lib/bytes.ts';
import { commonFolder } from '#lib/common-folder.ts';
import type { AppContext } from '#lib/context.ts';
import { undoMessages } from '#lib/undo-messages.ts';

/**
 * Returns the action that lists the deletions in `places` since a revision. An undo skips the keys that have expired
 * with the lease that it would remove, but History can restore them.
 */
export function expiryLink(
  app: Pick<AppContext, 'i18n' | 'goTo'>,
  clusterId: string,
  places: readonly KeyOrPrefix[],
  revision: number,
): { label: string; run: () => void } {
  const keys = places.map(({ key }) => key);
  const [only] = places.length === 1 ? places : [];
  const shared = displayBytes(only?.key ?? commonFolder(keys, utf8Encode('/')));
  const where = { [only?.isPrefix === false ? 'key' : 'prefix']: shared };
  const params = { only: 'deletions', since: String(revision), entry: 'newest', ...where };
  return {
    label: app.i18n.messages(undoMessages)('restoreInHistory'),
    run: () => app.goTo(clusterId, 'history', params),
  };
}
