import { untrack } from 'svelte';
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { FollowedKeys } from '#contract/keys/live.ts';
import { whileShown } from '#lib/shown.svelte.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import type { Editor } from '../detail/drafts/editor.svelte.ts';
import { keyAfter } from '../list/listed.ts';

/**
 * Follows the keys of all unsaved changes on one stream, so that a conflict shows when it happens, whether or not its
 * key has a tab. Must be called during component initialisation.
 */
export function followDrafts(
  client: ContractClient,
  clusterId: string,
  editor: Editor,
  canFollow: (key: Uint8Array) => boolean,
): void {
  const task = new Task<'keys.follow'>();
  let hasFailedRead = $state(false);
  const followed = $derived(editor.changed.filter(({ key }) => canFollow(key)));
  /** Typing must not reopen the stream, but a draft that expects another revision must be compared again. */
  const expectations = $derived(
    followed.map((draft) => [draft.key.toHex(), draft.baseModRevision, draft.deleteAt]).join(' '),
  );

  /** Reads the keys whose revisions differ from those that their drafts know. */
  async function compare(keys: Uint8Array[], item: FollowedKeys | undefined): Promise<void> {
    const outdated = keys.flatMap((key, i) => {
      const draft = editor.of(key);
      const revision = item?.contents[i]?.rows[0]?.modRevision ?? 0;
      return draft === null || knownRevision(draft) === revision ? [] : [draft];
    });
    const reads = await Promise.allSettled(outdated.map((draft) => editor.refresh(draft)));
    hasFailedRead = reads.some(({ status }) => status === 'rejected');
  }

  whileShown(() => {
    if (expectations === '') return undefined;
    const keys = untrack(() => followed.map(({ key }) => key));
    const spans = keys.map((key) => ({ from: key, until: keyAfter(key), limit: 1 }));
    const onItems = (items: readonly FollowedKeys[]) => compare(keys, items.at(-1));
    // Every rejected watch costs the server a login.
    const isFinal = (error: { code: string } | null) => error?.code === 'PermissionDenied';
    task.follow(client, 'keys.follow', { clusterId, spans }, { onItems, isFinal });
    return () => task.reset();
  });
  $effect(() => {
    const isIncomplete = followed.length < editor.changed.length || hasFailedRead;
    editor.mayBeOutdated = isIncomplete || task.error !== null || task.latest?.isBehind === true;
  });
}

function knownRevision({ latest, baseModRevision }: Draft): number {
  return latest === null ? baseModRevision : (latest.theirs?.modRevision ?? 0);
}
