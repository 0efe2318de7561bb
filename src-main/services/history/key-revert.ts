/** Decides what reverting some changes of one key, newest first, makes of that key. */

import { writtenLease } from '#common/leases/written-lease.ts';
import { withholdsLeased } from '#common/plans/verdict.ts';
import type { RevertVerdict } from '#contract/history/history.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import { copyChange } from '../keys/bulk/copy-plan.ts';
import type { BulkChange } from '../keys/bulk-change.ts';
import type { Versions } from './versions.ts';

type KeyState = Pick<KeyValue, 'value' | 'lease' | 'createRevision'>;

export interface RevertRules extends PlanRules {
  /** Reverts a change even if the key has changed again. */
  isForced?: boolean;
  /** Returns whether a version must not be written again, because it is marked for deletion. */
  isTerminating(version: KeyValue): boolean;
}

interface RevertedChange extends Versions {
  /** The lease of `before` can be attached, or there was none. */
  hasLiveLease: boolean;
  /** The key is absent because of a later deletion that is not selected. */
  isDeletedAgain: boolean;
}

export class KeyRevert {
  readonly key: Buffer;
  /** Some of its changes are reverted only with the user's consent. */
  isLeased = false;
  /** It had a lease, and is restored without one. */
  losesLease = false;
  /** The oldest change that is reverted. The key gets its value from before that revision. */
  revision = 0;
  /** The revision that wrote the value which the key gets, or 0 if it gets none. */
  valueRevision = 0;
  readonly #present: KeyValue | null;
  readonly #rules: RevertRules;
  /** The key as it would be after the reverts so far. */
  #state: KeyState | null;
  /** Why the changes since the last reverted one are not reverted. */
  #obstacle: 'skipped' | 'terminating' | 'leased' | null = null;
  #isDeletedAgain = false;

  constructor(key: Buffer, present: KeyValue | null, rules: RevertRules) {
    this.key = key;
    this.#present = present;
    this.#state = present;
    this.#rules = rules;
  }

  /** Reverts the next older change. Values are compared instead of revisions, so that the reverts can follow each other. */
  add({ before, after, revision, hasLiveLease, isDeletedAgain }: RevertedChange): void {
    this.#isDeletedAgain ||= isDeletedAgain;
    const state = this.#state;
    const isReplaced = after !== null && before?.lease !== after.lease;
    const restoresLease = hasLiveLease && isReplaced && state?.lease === after.lease;
    const hasPreviousValue = isSameValue(state, before);
    // The net change of a span can also hide a deletion and a creation.
    const isCreation = after !== null && before?.createRevision !== after.createRevision;
    // A key that was deleted and created again is not the one that this change created.
    const isOtherKey = isCreation && state?.createRevision !== after.createRevision;
    const hasOtherValue = !(hasPreviousValue || isSameValue(state, after));
    const hasChangedAgain = isOtherKey || hasOtherValue || this.#isDeletedAgain;
    const wroteValue = this.valueRevision === after?.modRevision;
    if (hasPreviousValue && !restoresLease) {
      this.#obstacle = null;
      if (wroteValue) this.valueRevision = before?.modRevision ?? 0;
    } else if (hasChangedAgain && !this.#rules.isForced) this.#obstacle ??= 'skipped';
    else if (before !== null && this.#rules.isTerminating(before)) this.#obstacle ??= 'terminating';
    else this.#revert({ before, revision, hasLiveLease }, restoresLease);

    if (this.#obstacle !== null) {
      if (wroteValue) this.#keepPresent();
    } else if (isCreation && !isOtherKey && before !== null && this.#state !== null) {
      this.#state = { ...this.#state, createRevision: before.createRevision };
    }
  }

  /** Drops the reverts so far, because they would leave the value of a selected change. */
  #keepPresent(): void {
    this.#state = this.#present;
    this.losesLease = false;
    this.valueRevision = 0;
  }

  get verdict(): RevertVerdict {
    const [state, present] = [this.#state, this.#present];
    if (isSameValue(state, present) && state?.lease === present?.lease) {
      return this.#obstacle ?? 'same';
    }
    return state === null ? 'delete' : 'restore';
  }

  /** An older change remains, although the key is written. */
  get isPartial(): boolean {
    return this.#obstacle !== null;
  }

  get value(): Buffer | null {
    return this.#state?.value ?? null;
  }

  /** Returns the write, on the condition that the key is as it was at `checkedAt`. Null if there is nothing to write. */
  toChange(checkedAt: number): BulkChange | null {
    const [{ key, verdict }, state, present] = [this, this.#state, this.#present];
    if (verdict === 'restore' && state !== null) {
      const { value, lease } = state;
      return copyChange({ key, value, lease }, present, checkedAt);
    }
    if (verdict !== 'delete' || present === null) return null;
    const { value, lease, modRevision } = present;
    return { key, expectModRevision: modRevision, put: null, old: { value, lease } };
  }

  /** With `restoresLease`, the reverted change has set the key's current lease, so that lease does not stay. */
  #revert(
    { before, revision, hasLiveLease }: Omit<RevertedChange, 'after' | 'isDeletedAgain'>,
    restoresLease: boolean,
  ): void {
    const state = this.#state;
    // A lease that a later change has removed or replaced does not return.
    const canReturn = state === null || restoresLease || state.lease === before?.lease;
    const { lease, needsConsent } = writtenLease({
      hadLease: Boolean(before?.lease),
      liveLease: before && hasLiveLease && canReturn ? before.lease : 0n,
      currentLease: before && state && !restoresLease ? state.lease : 0n,
    });
    // Deleting a key or taking it from its lease could release another client's lock.
    const leavesLease = Boolean(state?.lease) && state?.lease !== lease;
    // Whoever overwrites one key has agreed to everything but making it permanent.
    const isLeased = this.#rules.isForced
      ? before !== null && lease === 0n && (needsConsent || leavesLease)
      : needsConsent || leavesLease;
    this.isLeased ||= isLeased;
    if (isLeased && withholdsLeased(this.#rules)) {
      this.#obstacle ??= 'leased';
      return;
    }
    this.#state = before && {
      value: before.value,
      lease,
      // A restored key counts as the deleted one, so that its creation can be reverted too.
      createRevision: (state ?? before).createRevision,
    };
    this.losesLease = Boolean(before?.lease) && this.#state?.lease === 0n;
    this.revision = revision;
    this.valueRevision = before?.modRevision ?? 0;
    this.#obstacle = null;
  }
}

export function isSameValue(a: KeyState | null, b: KeyState | null): boolean {
  return a === null || b === null ? a === b : a.value.equals(b.value);
}
