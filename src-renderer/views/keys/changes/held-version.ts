/** Chooses the version of another client that the review shows, so that it holds still beside a busy writer. */
import { isCovered, markSeen, type SeenVersion } from '../detail/conflicts/seen-version.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';

export interface HeldVersion extends SeenVersion {
  revision: number;
  /** The draft's base, in the draft's notation like the other client's `text`. */
  baseText: string;
  /** The merge with this version, or null if the changes overlap. */
  proposal: Draft | null;
  isDoubtful: boolean;
}

/**
 * Returns `held` while later writes change only the values of the fields that it shows, and merge in the same way.
 * Otherwise returns the newest version, or null if no other client's text can be compared with the draft.
 */
export function holdVersion(draft: Draft, held: HeldVersion | null): HeldVersion | null {
  // During a save, the newer version is probably the draft's own.
  if (draft.save.kind === 'saving') return held;
  const { conflict, proposal, isDoubtful, baseText, latestText } = draft;
  if (!conflict?.theirs || draft.change !== 'edit' || baseText === null || latestText === null)
    return null;
  const isAlike =
    held?.baseText === baseText &&
    held.isDoubtful === isDoubtful &&
    held.proposal?.isChanged === proposal?.isChanged;
  if (isAlike && isCovered(held, latestText)) {
    // Another order of sections changes no field, but can take the merged lines to another section.
    const merges = held.proposal && proposal && ([held.proposal.text, proposal.text] as const);
    if (merges === null || isCovered(held, latestText, merges)) return held;
  }
  return {
    ...markSeen(baseText, latestText, held ?? draft.confirmation?.seen),
    revision: conflict.theirs.modRevision,
    baseText,
    proposal,
    isDoubtful,
  };
}
