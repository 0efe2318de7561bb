/** Turns a draft into the change that a save sends, and a saved change into the draft that reverts it. */
import type { KeyChange } from '#contract/keys/save.ts';
import { check } from '../detail/code-editor/languages.ts';
import { Draft, type DraftRecord } from '../detail/drafts/draft.svelte.ts';
import type { Editor, Encoded } from '../detail/drafts/editor.svelte.ts';

export interface Prepared {
  draft: Draft;
  /** The draft's text when the save started. */
  text: string;
  /** The draft whose value is written: `draft` itself, or its merge with a newer version. */
  source: Draft;
  change: KeyChange;
  /** Null for a deletion. */
  encoded: Encoded | null;
}

/** With `merges`, a clean merge replaces the draft. Returns null if the value is invalid, and the draft shows why. */
export async function prepare(
  editor: Editor,
  draft: Draft,
  merges: boolean,
): Promise<Prepared | null> {
  const source = (merges && draft.merged) || draft;
  const { key, deleteAt, lease, baseModRevision: expectModRevision } = source;
  const prepared = { draft, text: draft.text, source };
  if (deleteAt !== undefined) {
    return {
      ...prepared,
      encoded: null,
      change: { key, value: null, expectModRevision: deleteAt },
    };
  }
  const expectValue = source.message?.stored ?? source.baseValue;
  if (source !== draft && !source.isChanged) {
    // The key has the edit already. With the outdated revision, the save confirms that without writing.
    const change = { key, value: expectValue, expectModRevision: draft.baseModRevision };
    return { ...prepared, encoded: { typed: source.baseValue, value: expectValue }, change };
  }
  const encoded = await editor.encode(source);
  if (encoded === null) {
    draft.save = source.save;
    return null;
  }
  const change = { key, value: encoded.value, lease, expectModRevision, expectValue };
  return { ...prepared, encoded, change };
}

/** Returns whether a merge has a syntax error that the edit alone has not, such as a YAML key that both sides added. */
export async function isBrokenByMerge({ draft, source }: Prepared): Promise<boolean> {
  if (source === draft || (await check(draft.checkedAs, source.text)) === null) return false;
  return (await check(draft.checkedAs, draft.text)) === null;
}

/** Returns a draft that leads from the saved value back to the replaced one, or null unless a value was edited. */
export function reverseOf({ source, encoded }: Prepared, revision: number): DraftRecord | null {
  const { key, baseValue, message, change } = source;
  if (encoded === null || change !== 'edit') return null;
  return {
    ...Draft.ofChange(key, encoded.typed, baseValue, revision).record(),
    ...(message !== null && { message: { ...message, stored: encoded.value } }),
  };
}
