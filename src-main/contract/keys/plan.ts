/** The rules and the preview that every kind of bulk change has. */
import { z } from 'zod';
import { nonEmptyKey, revision } from '../fields.ts';
import type { RoleVerdict } from '../users/users.ts';
import type { PlanCounts } from './plan-counts.ts';

const MAX_EXCEPTED_KEYS = 100_000;
const rule = z.boolean().optional();

/** What a plan may do besides creating keys. The default is the safest choice. */
export const planRules = z
  .object({
    /** Overwrites the keys that have another value. */
    overwrite: rule,
    /** Deletes the keys that the source lacks. */
    delete: rule,
    /** For an import: the revision at which the user chose `delete`, which spares the keys written since. */
    deleteChosenAt: revision.optional(),
    /** The keys for which `overwrite` and `delete` are inverted. A revert overwrites their later changes. */
    except: z.array(nonEmptyKey).max(MAX_EXCEPTED_KEYS).optional(),
    /** Also writes the keys that would lose a lease or not get theirs back. See `writtenLease`. */
    includesLeased: rule,
    /** For a comparison: creates no key. */
    skipsNew: rule,
    /** For a revert: leaves out the keys that the user may not write, instead of refusing it. */
    skipsUnwritable: rule,
    /** For a comparison or a revert: skips Kubernetes objects that are marked for deletion. */
    skipsTerminating: rule,
  })
  .strict()
  .optional();

export type PlanRules = NonNullable<z.output<typeof planRules>>;

export type PlanKind =
  'copy' | 'move' | 'delete' | 'lease' | 'import' | 'apply' | 'revert' | 'undo';

export type PlannedWrite = 'add' | 'change' | 'delete';

export interface PlannedKey<Summary = never> {
  /** The key that is written, or that stays for lack of `overwrite`. */
  key: Uint8Array;
  verdict: PlannedWrite | 'kept';
  /** The key that a copy or a move reads. */
  source?: Uint8Array | undefined;
  /** For the undo of a move: the other name, which is deleted unless the move has overwritten a value there. */
  movedFrom?: PlannedKey | undefined;
  /** The key was modified after the imported file was exported, or the file does not record that. */
  isConflict?: boolean | undefined;
  /** The change of the value, if the preview has it. */
  summary?: Summary | undefined;
}

/** A preview's totals so far. */
export interface PlanPreview<Summary = never> extends PlanCounts, RoleVerdict {
  /** The number of keys checked so far, out of `total`. */
  scanned: number;
  total: number;
  /** The revision to pass to the run, which skips the keys that have changed since. */
  revision: number;
  /** The first keys. The counts include all of them. */
  sample: PlannedKey<Summary>[];
  /** The first resulting key in which no separator follows the new prefix. */
  unjoined?: Uint8Array | undefined;
  /** See BulkProgress. */
  mayRestoreDeleted?: true;
  isDone: boolean;
}
