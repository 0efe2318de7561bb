import type { KeyDetail } from '../../../../src-main/contract/keys/rows.ts';
import { asCallError, type ContractClient } from '../../../api/client.ts';
import { equalBytes } from '../../../lib/bytes.ts';
import type { ViewKind } from './content.ts';
import { Draft, type DraftRecord } from './draft.svelte.ts';

/** The maximum number of open drafts. Each draft holds its value twice. */
export const MAX_DRAFTS = 50;

export type SaveOutcome = 'saved' | 'conflict' | 'failed' | 'refused';

/** The drafts of one cluster. A draft lasts until it is saved or discarded, even while another key is open. */
export class Editor {
  drafts = $state.raw<readonly Draft[]>([]);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #onSaved: (key: Uint8Array, revision: number) => void;

  constructor(
    client: ContractClient,
    clusterId: string,
    onSaved: (key: Uint8Array, revision: number) => void,
  ) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#onSaved = onSaved;
  }

  of(key: Uint8Array): Draft | null {
    return this.drafts.find((draft) => equalBytes(draft.key, key)) ?? null;
  }

  /** Adds stored drafts. An open draft of the same key is newer and takes precedence. */
  restore(records: readonly DraftRecord[]): void {
    const kept = records.filter((record) => this.of(record.key) === null);
    const freeSlots = MAX_DRAFTS - this.drafts.length;
    this.drafts = [...this.drafts, ...kept.slice(0, Math.max(0, freeSlots)).map(Draft.restore)];
  }

  /**
   * Returns the key's draft, creating it if necessary, or null if there are too many drafts. A new draft uses the
   * notation of `view` if that is editable.
   */
  begin(detail: KeyDetail, view?: ViewKind): Draft | null {
    const open = this.of(detail.key);
    if (open !== null) return open;
    // Drop drafts that have no changes.
    const kept = this.drafts.filter((draft) => draft.isChanged);
    if (kept.length >= MAX_DRAFTS) return null;
    const draft = new Draft(detail, view);
    this.drafts = [...kept, draft];
    return draft;
  }

  discard(draft: Draft): void {
    this.drafts = this.drafts.filter((other) => other !== draft);
  }

  save(draft: Draft): Promise<SaveOutcome> {
    return this.#put(draft, draft.baseModRevision);
  }

  /** Resolves a conflict by overwriting the version that was shown. A newer version causes another conflict. */
  overwrite(draft: Draft): Promise<SaveOutcome> {
    if (draft.save.kind !== 'conflict') return Promise.resolve('refused');
    const { theirs } = draft.save;
    draft.baseValue = theirs?.value ?? new Uint8Array();
    draft.baseModRevision = theirs?.modRevision ?? 0;
    return this.#put(draft, draft.baseModRevision);
  }

  /** Resolves a conflict by saving the merged text. A newer version causes another conflict. */
  saveMerged(draft: Draft, text: string): Promise<SaveOutcome> {
    if (draft.save.kind !== 'conflict') return Promise.resolve('refused');
    draft.text = text;
    return this.overwrite(draft);
  }

  /** Returns from a conflict to the editor. The next save checks the revision again. */
  keepEditing(draft: Draft): void {
    draft.save = { kind: 'idle' };
  }

  async #put(draft: Draft, expected: number): Promise<SaveOutcome> {
    const value = draft.bytes;
    if (!value.ok || draft.save.kind === 'saving') return 'refused';
    draft.save = { kind: 'saving' };
    try {
      const { revision } = await this.#client.call('keys.put', {
        clusterId: this.#clusterId,
        key: draft.key,
        value: value.bytes,
        expectModRevision: expected,
        expectValue: draft.baseValue,
      });
      return this.#saved(draft, value.bytes, revision);
    } catch (error) {
      if (asCallError(error).code === 'Conflict') return this.#conflict(draft, value.bytes);
      draft.save = { kind: 'failed', error };
      return 'failed';
    }
  }

  #saved(draft: Draft, value: Uint8Array, revision: number): SaveOutcome {
    const now = draft.bytes;
    if (now.ok && !equalBytes(now.bytes, value)) {
      // The user kept typing during the save, so rebase the draft on the saved value.
      draft.baseValue = value;
      draft.baseModRevision = revision;
      draft.save = { kind: 'idle' };
      draft.stage = 'edit';
    } else {
      this.discard(draft);
    }
    this.#onSaved(draft.key, revision);
    return 'saved';
  }

  async #conflict(draft: Draft, value: Uint8Array): Promise<SaveOutcome> {
    try {
      const input = { clusterId: this.#clusterId, key: draft.key };
      const theirs = await this.#client.call('keys.get', input);
      if (theirs !== null && equalBytes(theirs.value, value)) {
        // An earlier save succeeded although its response was lost, or another client wrote the same value.
        return this.#saved(draft, value, theirs.modRevision);
      }
      draft.save = { kind: 'conflict', theirs };
      return 'conflict';
    } catch (error) {
      draft.save = { kind: 'failed', error };
      return 'failed';
    }
  }
}
