import { Call, type Write } from '#api/call.svelte.ts';
import { asCallError, ContractCallError, type ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { clientError } from '#api/errors.ts';
import type { KeyChange, SaveResult } from '#contract/keys/save.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import { MAX_FRAME_BYTES } from '#contract/wire.ts';
import { equalBytes } from '#lib/bytes.ts';
import { deleteIf, putIf, type Transaction } from '#lib/code/actions.ts';
import { rendererMessage } from '#messages/renderer.ts';
import type { Draft, DraftRecord } from '../detail/drafts/draft.svelte.ts';
import type { Editor } from '../detail/drafts/editor.svelte.ts';
import { BATCH_KEYS } from '../list/key-previews.svelte.ts';
import { isBrokenByMerge, type Prepared, prepare, reverseOf } from './prepared-change.ts';

/** The limit on the old and new values of several keys, which travel to the main process in one frame. */
export const MAX_SAVE_BYTES = MAX_FRAME_BYTES / 2;

/** How often a merge is repeated with the newest version. Each attempt takes three round trips. */
export const MAX_MERGE_ATTEMPTS = 10;

type Stop =
  | NonNullable<SaveResult['stop']>
  | { kind: 'tooLarge' }
  /** The keys merged cleanly, but changed again during every attempt. */
  | { kind: 'outpaced'; keys: Uint8Array[] }
  /** The merged values have syntax errors, so nothing was sent. */
  | { kind: 'brokenMerge'; keys: Uint8Array[] };

export interface SaveOptions {
  maySplit?: boolean;
  /** Merges each draft with the newest version of its key, for as long as that needs no decision. */
  merges?: boolean;
}

interface Saved extends SaveResult {
  /** Whether a saved value includes another client's changes. */
  isMerged: boolean;
  /** Drafts that revert only the user's edits. Null if the save did more than edit values. */
  reverse: DraftRecord[] | null;
}

/** Saves the drafts of a cluster together. A draft is dropped only once it is known to be saved. */
export class ChangeReview extends ClusterModel {
  readonly call = new Call();
  /** The reason that the last attempt did not save everything. */
  stop = $state.raw<Stop | null>(null);
  /** The keys that a split save wrote before it stopped. */
  savedKeys = $state.raw<readonly Uint8Array[]>([]);
  readonly editor: Editor;

  constructor(client: ContractClient, clusterId: string, editor: Editor) {
    super(client, clusterId);
    this.editor = editor;
  }

  /** Whether a draft is invalid, has a conflict, or waits for a confirmation. */
  get isBlocked(): boolean {
    return !this.editor.changed.every(canSaveMerged);
  }

  /** Whether saving needs a merge with another client's changes. */
  get needsMerge(): boolean {
    return this.editor.changed.some(({ proposal }) => proposal !== null);
  }

  get error(): ContractCallError | null {
    return this.stop && errorOf(this.stop);
  }

  /** Reads the edited keys again and validates protobuf messages, so that the review shows what a save would do. */
  async check(): Promise<void> {
    const { editor } = this;
    const edits = editor.changed.filter(({ deleteAt }) => deleteAt === undefined);
    const messages = edits.filter(({ message }) => message !== null);
    await Promise.all([
      ...edits.map((draft) => editor.refresh(draft)),
      ...messages.map((draft) => editor.encode(draft)),
    ]);
  }

  /** Previews the current values of the keys to delete, masked as in the list. Null stands for a missing key. */
  async previewDeletions(): Promise<Map<Draft, KeyPreview | null>> {
    const drafts = this.editor.changed.filter(({ deleteAt }) => deleteAt !== undefined);
    const found = new Map<Draft, KeyPreview | null>();
    while (drafts.length > 0) {
      const batch = drafts.splice(0, BATCH_KEYS);
      const input = { clusterId: this.clusterId, keys: batch.map(({ key }) => key) };
      const { previews } = await this.client.call('keys.previews', input);
      for (const [i, draft] of batch.entries()) {
        found.set(draft, previews[i] ?? null);
      }
    }
    return found;
  }

  /** Returns null if nothing was sent. */
  async save(drafts = this.editor.changed, options: SaveOptions = {}): Promise<Saved | null> {
    const isBusy = drafts.some(({ save }) => save.kind === 'saving');
    const isReady = drafts.every(options.merges ? canSaveMerged : canSave);
    if (isBusy || !isReady || drafts.length === 0) return null;
    this.stop = null;
    for (const draft of drafts) draft.save = { kind: 'saving' };
    let result: Saved | null = null;
    await this.call.write(writeOf(drafts, this.clusterId), async () => {
      result = await this.#save(drafts, options);
      // The caller reports a partial save, together with its Undo.
      if (this.stop !== null && !result?.revisions.length) throw errorOf(this.stop);
    });
    for (const draft of drafts) if (draft.save.kind === 'saving') draft.save = { kind: 'idle' };
    return result;
  }

  /** Only a conflict that wrote nothing is retried, so never an unknown outcome or a part of a split save. */
  async #save(
    drafts: readonly Draft[],
    { maySplit = false, merges = false }: SaveOptions,
  ): Promise<Saved | null> {
    for (let attempt = 1; ; attempt++) {
      const prepared = await this.#prepare(drafts, merges);
      if (prepared === null) return null;
      const changes = prepared.map(({ change }) => change);
      const result = await this.#send(changes, maySplit, attempt > 1);
      if (result.stop?.kind !== 'conflict') return this.#settle(prepared, result);
      const { keys } = result.stop;
      const isRead = await this.#readConflicts(prepared, keys);
      const isClean = keys.every((key) => this.editor.of(key)?.merged);
      const isAsReviewed = prepared.every((one) => this.#isUnchanged(one));
      const canRetry = merges && isRead && isClean && isAsReviewed && result.revisions.length === 0;
      if (canRetry && attempt < MAX_MERGE_ATTEMPTS) continue;
      const saved = this.#settle(prepared, result);
      if (canRetry) this.stop = { kind: 'outpaced', keys };
      return saved;
    }
  }

  async #prepare(drafts: readonly Draft[], merges: boolean): Promise<Prepared[] | null> {
    const prepared = await Promise.all(drafts.map((draft) => prepare(this.editor, draft, merges)));
    if (!prepared.every((one) => one !== null)) return null;
    const isBroken = await Promise.all(prepared.map(isBrokenByMerge));
    const keys = drafts.filter((_, i) => isBroken[i]).map(({ key }) => key);
    const changes = prepared.map(({ change }) => change);
    if (keys.length > 0) this.stop = { kind: 'brokenMerge', keys };
    else if (changes.length > 1 && bytesOf(changes) > MAX_SAVE_BYTES) {
      this.stop = { kind: 'tooLarge' };
    } else return prepared;
    return null;
  }

  async #send(changes: KeyChange[], maySplit: boolean, isRetry: boolean): Promise<SaveResult> {
    const input = { clusterId: this.clusterId, maySplit };
    try {
      return await (changes.every(isPut)
        ? this.client.call('keys.putAll', { ...input, changes })
        : this.client.call('keys.changeAll', { ...input, changes }, { isRetry }));
    } catch (thrown) {
      const { code, message, hint, refs, outcome } = asCallError(thrown);
      const error = { code, message, ...refs, ...(hint !== null && { hint }) };
      const stop: SaveResult['stop'] =
        outcome === 'notApplied'
          ? { kind: 'failed', error }
          : { kind: 'unknown', count: changes.length, error };
      return { revisions: [], transactions: 0, stop };
    }
  }

  #settle(prepared: readonly Prepared[], result: SaveResult): Saved {
    const { revisions, stop } = result;
    const sent = revisions.length + (stop?.kind === 'unknown' ? stop.count : 0);
    const written = prepared.slice(0, revisions.length);
    const reverse = written.map((one, i) => reverseOf(one, revisions[i] ?? 0));
    for (const [i, one] of prepared.slice(0, sent).entries()) {
      const { draft, source, encoded } = one;
      const revision = revisions[i];
      if (revision === undefined) draft.mayBeSaved = true;
      else if (encoded === null) this.editor.discard(draft);
      else if (source === draft) this.editor.markSaved(draft, encoded, revision);
      // Text that was typed during the save lacks the other client's changes, so its draft keeps its base.
      else if (this.#isUnchanged(one)) this.editor.discard(draft);
    }
    if (stop !== null)
      this.savedKeys = [...this.savedKeys, ...written.map(({ draft }) => draft.key)];
    this.stop = stop;
    const isMerged = written.some(({ draft, source }) => source !== draft);
    return { ...result, isMerged, reverse: reverse.every((one) => one !== null) ? reverse : null };
  }

  #isUnchanged({ draft, text, change }: Prepared): boolean {
    const isSameKind = (draft.change === 'delete') === (change.value === null);
    return this.editor.of(draft.key) === draft && draft.text === text && isSameKind;
  }

  /**
   * Reads the keys that have changed, and those that were merged, because they are the likeliest to change next.
   * Returns false if a read fails. Its key is still named as a conflict, and the next save reads it again.
   */
  async #readConflicts(prepared: readonly Prepared[], keys: Uint8Array[]): Promise<boolean> {
    const outdated = prepared.filter(
      ({ draft, source }) => source !== draft || keys.some((key) => equalBytes(key, draft.key)),
    );
    const reads = await Promise.allSettled(outdated.map(({ draft }) => this.editor.refresh(draft)));
    return reads.every(({ status }) => status === 'fulfilled');
  }
}

/** Like `canSave`, but also accepts a draft whose merge with the newest version is proven or confirmed. */
export function canSaveMerged(draft: Draft): boolean {
  return canSave(draft) || draft.merged !== null;
}

/** Returns whether a draft is valid and has no unresolved conflict. */
export function canSave({ conflict, bytes, change }: Draft): boolean {
  return conflict === null && (change === 'delete' || bytes.ok);
}

/** Returns the transaction that saves valid drafts, for the equivalent command. */
export function transactionOf(drafts: readonly Draft[]): Transaction {
  const parts = drafts.map(({ key, bytes, baseModRevision, deleteAt, lease }) => {
    if (deleteAt !== undefined) return deleteIf(key, deleteAt);
    const options = lease === undefined ? { ignoreLease: baseModRevision > 0 } : { lease };
    return putIf(key, bytes.ok ? bytes.bytes : new Uint8Array(), baseModRevision, options);
  });
  const compare = parts.flatMap((part) => part.compare);
  return { kind: 'txn', compare, success: parts.flatMap((part) => part.success), failure: [] };
}

/** The failure of a single put names its key. */
function writeOf([first, ...others]: readonly Draft[], clusterId: string): Write {
  return first === undefined || others.length > 0 || first.change === 'delete'
    ? { action: 'keys.changeAll', clusterId }
    : { action: 'keys.put', clusterId, subject: first.key };
}

function errorOf(stop: Stop): ContractCallError {
  if (stop.kind === 'failed')
    return ContractCallError.from({ ...stop.error, outcome: 'notApplied' });
  if (stop.kind === 'unknown') return ContractCallError.from({ ...stop.error, outcome: 'unknown' });
  return 'keys' in stop
    ? clientError('Conflict', rendererMessage('keysChanged'), 'notApplied')
    : clientError('TooLarge', rendererMessage('overLimit'), 'notApplied');
}

function isPut(
  change: KeyChange,
): change is KeyChange & { value: NonNullable<KeyChange['value']> } {
  return change.value !== null;
}

function bytesOf(changes: readonly KeyChange[]): number {
  return changes
    .flatMap(({ key, value, expectValue }) => [key, value, expectValue])
    .reduce((sum, bytes) => sum + (bytes?.length ?? 0), 0);
}
