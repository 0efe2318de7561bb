import { Call, type Write } from '#api/call.svelte.ts';
import { asCallError, ContractCallError, type ContractClient } from '#api/client.ts';
import { clientError } from '#api/errors.ts';
import type { KeyChange, SaveResult } from '#contract/keys/save.ts';
import type { KeyPreview } from '#contract/keys/search.ts';
import { MAX_FRAME_BYTES } from '#contract/wire.ts';
import { deleteIf, putIf, type Transaction } from '#lib/code/actions.ts';
import { rendererMessage } from '#messages/renderer.ts';
import type { Draft } from '../detail/drafts/draft.svelte.ts';
import type { Editor, Encoded } from '../detail/drafts/editor.svelte.ts';
import { BATCH_KEYS } from '../list/key-previews.svelte.ts';

/** The limit on the old and new values of several keys, which travel to the main process in one frame. */
export const MAX_SAVE_BYTES = MAX_FRAME_BYTES / 2;

type Stop = NonNullable<SaveResult['stop']> | { kind: 'tooLarge' };

interface Prepared {
  draft: Draft;
  change: KeyChange;
  /** Null for a deletion. */
  encoded: Encoded | null;
}

/** Saves the drafts of a cluster together. A draft is dropped only once it is known to be saved. */
export class ChangeReview {
  readonly call = new Call();
  /** The reason that the last attempt did not save everything. */
  stop = $state.raw<Stop | null>(null);
  /** The keys that a split save wrote before it stopped. */
  savedKeys = $state.raw<readonly Uint8Array[]>([]);
  readonly editor: Editor;
  readonly #client: ContractClient;
  readonly #clusterId: string;

  constructor(client: ContractClient, clusterId: string, editor: Editor) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.editor = editor;
  }

  /** Whether a draft is invalid or has an unresolved conflict. */
  get isBlocked(): boolean {
    return !this.editor.changed.every(canSave);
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
      const input = { clusterId: this.#clusterId, keys: batch.map(({ key }) => key) };
      const { previews } = await this.#client.call('keys.previews', input);
      for (const [i, draft] of batch.entries()) {
        found.set(draft, previews[i] ?? null);
      }
    }
    return found;
  }

  /** Returns null if nothing was sent. */
  async save(maySplit = false, drafts = this.editor.changed): Promise<SaveResult | null> {
    const isBusy = drafts.some(({ save }) => save.kind === 'saving');
    if (isBusy || !drafts.every(canSave) || drafts.length === 0) return null;
    this.stop = null;
    for (const draft of drafts) draft.save = { kind: 'saving' };
    let result: SaveResult | null = null;
    await this.call.write(writeOf(drafts, this.#clusterId), async () => {
      result = await this.#save(drafts, maySplit);
      // The caller reports a partial save, together with its Undo.
      if (this.stop !== null && !result?.revisions.length) throw errorOf(this.stop);
    });
    for (const draft of drafts) if (draft.save.kind === 'saving') draft.save = { kind: 'idle' };
    return result;
  }

  async #save(drafts: readonly Draft[], maySplit: boolean): Promise<SaveResult | null> {
    const prepared = await Promise.all(drafts.map((draft) => this.#prepare(draft)));
    if (!prepared.every((one) => one !== null)) return null;
    const changes = prepared.map(({ change }) => change);
    if (changes.length > 1 && bytesOf(changes) > MAX_SAVE_BYTES) {
      this.stop = { kind: 'tooLarge' };
      return null;
    }
    const result = await this.#send(changes, maySplit);
    await this.#settle(prepared, result);
    return result;
  }

  async #prepare(draft: Draft): Promise<Prepared | null> {
    const { key, deleteAt, lease, baseModRevision: expectModRevision } = draft;
    if (deleteAt !== undefined) {
      return { draft, encoded: null, change: { key, value: null, expectModRevision: deleteAt } };
    }
    const encoded = await this.editor.encode(draft);
    if (encoded === null) return null;
    const expectValue = draft.message?.stored ?? draft.baseValue;
    const change = { key, value: encoded.value, lease, expectModRevision, expectValue };
    return { draft, encoded, change };
  }

  async #send(changes: KeyChange[], maySplit: boolean): Promise<SaveResult> {
    const input = { clusterId: this.#clusterId, maySplit };
    try {
      return await (changes.every(isPut)
        ? this.#client.call('keys.putAll', { ...input, changes })
        : this.#client.call('keys.changeAll', { ...input, changes }));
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

  async #settle(prepared: readonly Prepared[], { revisions, stop }: SaveResult): Promise<void> {
    if (stop?.kind === 'conflict')
      await Promise.all(stop.keys.map((key) => this.#showConflict(key)));
    const sent = revisions.length + (stop?.kind === 'unknown' ? stop.count : 0);
    for (const [i, { draft, encoded }] of prepared.slice(0, sent).entries()) {
      const revision = revisions[i];
      if (revision === undefined) draft.mayBeSaved = true;
      else if (encoded === null) this.editor.discard(draft);
      else this.editor.markSaved(draft, encoded, revision);
    }
    const saved = prepared.slice(0, revisions.length).map(({ draft }) => draft.key);
    if (stop !== null) this.savedKeys = [...this.savedKeys, ...saved];
    this.stop = stop;
  }

  async #showConflict(key: Uint8Array): Promise<void> {
    const draft = this.editor.of(key);
    try {
      if (draft !== null) await this.editor.refresh(draft);
    } catch {
      // The key is still named as a conflict, and the next attempt reads it again.
    }
  }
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
  return stop.kind === 'conflict'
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
