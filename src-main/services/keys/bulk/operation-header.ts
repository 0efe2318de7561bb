/** Describes what an operation does, which is enough to resume it and to list it. */
import type { BulkAction, BulkScope } from '#contract/keys/bulk.ts';
import type { EditVerb } from '#contract/keys/operations.ts';

/** An operation that applies the differences of a comparison. */
export interface ApplyWork {
  kind: 'apply';
  /** The prefix that is written, and the revision at which it was compared. */
  prefix: Uint8Array;
  revision: number;
  /** The name of the source's cluster. Revision 0 was the current one. */
  source: { name: string; prefix: Uint8Array; revision: number };
  /** The revision that is reverted, if the changes come from the history instead of a comparison. */
  reverts?: number | undefined;
  /** The number of reverted revisions, if there are several. `reverts` is then the newest. */
  revertCount?: number | undefined;
  count: number;
}

/** Describes a change to the header's `firstKey`, or to several `keys`. Its undos and redos carry a copy. */
export interface EditInfo {
  verb: EditVerb;
  /** The size of the key and of both values. */
  bytes: number;
  /** True for an undo; false for the edit itself and for a redo. */
  isReverted: boolean;
  /** The keys that were saved together. */
  keys?: { key: Buffer }[] | undefined;
}

/** The rules of a copy or a move, in their stored form. See `rulesOf`. */
type ActionRules = Partial<
  Record<'replace' | 'includesLeased' | 'skipLeased' | 'keepsLeases', boolean | undefined>
>;

/** Its rules are in their stored form. See `rulesOf`. */
export interface ImportWork {
  kind: 'import';
  /** The format of the stored copy of the file. */
  format: 'jsonl' | 'yaml';
  overwrite: boolean;
  includesLeased?: boolean | undefined;
  keepsLeases?: boolean | undefined;
  isOwnPast?: boolean | undefined;
  /** See StagedKeys. */
  liveLeases?: readonly bigint[] | undefined;
  except: readonly Uint8Array[];
  deletion?:
    | { prefix: Uint8Array; isAll: boolean; except: Uint8Array[]; chosenAt?: number | undefined }
    | undefined;
  /** The file is matched with the prefix of `deletion`, as in file-match.ts. 0.13.0 wrote its other keys too. */
  isConfined?: true | undefined;
  revision: number;
  fileName?: string | undefined;
  /** Number of entries in the file. */
  count: number;
  /** A bitmap of the entries that the preview has planned as new keys. */
  isNew?: Uint8Array | undefined;
}

export type Work =
  /** `revision` is the key's mod revision before the edit. */
  | { kind: 'edit'; revision: number; edit: EditInfo }
  | { kind: 'bulk'; scope: BulkScope; action: BulkAction & ActionRules; revision: number }
  | ApplyWork
  | ImportWork
  | {
      kind: 'undo';
      of: string;
      writesPerKey: 1 | 2;
      edit?: EditInfo | undefined;
      isOfRevert?: true | undefined;
      /** It applies the original change again. */
      isRedo?: true | undefined;
      includesLeased?: boolean | undefined;
    };

/** Returns true for the revert of a revision, and for its undos and redos. */
export function isRevert(work: Work): boolean {
  if (work.kind === 'undo') return work.isOfRevert === true;
  return work.kind === 'apply' && work.reverts !== undefined;
}

export function writesPerKey(work: Work): 1 | 2 {
  if (work.kind === 'undo') return work.writesPerKey;
  return work.kind === 'bulk' && work.action.kind === 'move' ? 2 : 1;
}

/** Returns null for bulk operations and their undos. */
export function editOf(work: Work): EditInfo | null {
  return work.kind === 'edit' || work.kind === 'undo' ? (work.edit ?? null) : null;
}

/** Returns the keys of an edit or of its undo, and none for other operations. */
export function editedKeys({ work, firstKey }: OperationHeader): Buffer[] {
  const edit = editOf(work);
  return edit === null ? [] : (edit.keys?.map(({ key }) => key) ?? [firstKey]);
}

export interface OperationHeader {
  startedAtMs: number;
  /** etcd's cluster ID, because the same address may later belong to another cluster. */
  etcdId: bigint;
  /** The first key or prefix. It is used to probe the cluster, because the user may lack permission for other keys. */
  firstKey: Buffer;
  work: Work;
}
