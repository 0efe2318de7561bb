/** Chooses the version of another client that the review shows, so that it holds still beside a busy writer. */
import {
  type FieldChange,
  isCovered,
  listChanges,
  markSeen,
  type SeenFields,
  sortByNearness,
} from '../detail/conflicts/field-changes.ts';
import { readFields } from '../detail/conflicts/value-fields.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';

export interface HeldVersion {
  revision: number;
  /** The draft's base and the other client's value, in the draft's notation. */
  baseText: string;
  text: string;
  /** The other client's changes, nearest to the user's edit first. */
  changes: readonly FieldChange[];
  seen: SeenFields;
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
  const { conflict, proposal, isDoubtful, baseText, latestFields } = draft;
  if (!conflict?.theirs || draft.change !== 'edit' || baseText === null || latestFields === null)
    return null;
  const isAlike =
    held?.baseText === baseText &&
    held.isDoubtful === isDoubtful &&
    held.proposal?.isChanged === proposal?.isChanged;
  if (isAlike && isCovered(held.seen, latestFields)) return held;
  const base = readFields(baseText);
  const changes = listChanges(base, latestFields);
  return {
    revision: conflict.theirs.modRevision,
    baseText,
    text: draft.shownAs(conflict.theirs.value) ?? '',
    changes: sortByNearness(changes, listChanges(base, readFields(draft.text))),
    seen: markSeen(latestFields, changes, held?.seen ?? draft.confirmation?.seen),
    proposal,
    isDoubtful,
  };
}
