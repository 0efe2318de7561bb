import { Call } from '#api/call.svelte.ts';
import { asCallError, type ContractClient } from '#api/client.ts';
import { type DecoderClient, decoderOf } from '#components/values/decoder-client.svelte.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { equalBytes, utf8Encode } from '#lib/bytes.ts';
import type { ViewKind } from '../content.ts';
import { type ChangeKind, Draft, type DraftRecord } from './draft.svelte.ts';

/** The maximum number of open drafts. Each draft holds its value twice. */
export const MAX_DRAFTS = 200;

export type SaveOutcome = 'saved' | 'conflict' | 'failed' | 'refused';

/** The bytes of a draft's text and the bytes to store. They differ only for a protobuf message. */
export interface Encoded {
  typed: Uint8Array;
  value: Uint8Array;
}

interface SavedEdit {
  key: Uint8Array;
  revision: number;
  /** The operation that undoes the save, if it was recorded. */
  undoId: string | undefined;
}

/** A draft outlives its editor, and so does the call that saves it. */
const calls = new WeakMap<Draft, Call>();

class DraftList {
  items = $state.raw<readonly Draft[]>([]);
}

/** The drafts of one cluster. A draft lasts until it is saved or discarded, even while another key is open. */
export class Editor {
  #list = $state.raw(new DraftList());
  lastSave: SavedEdit | null = null;
  readonly decoder: DecoderClient;
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #onSaved: (key: Uint8Array, revision: number) => void;

  constructor(
    client: ContractClient,
    clusterId: string,
    onSaved: (key: Uint8Array, revision: number) => void,
  ) {
    this.decoder = decoderOf(client, clusterId);
    this.#client = client;
    this.#clusterId = clusterId;
    this.#onSaved = onSaved;
  }

  get drafts(): readonly Draft[] {
    return this.#list.items;
  }

  set drafts(drafts: readonly Draft[]) {
    this.#list.items = drafts;
  }

  /** Shares another editor's drafts from now on, so that a save that it is still running removes its draft here too. */
  shareDraftsOf(other: Editor): void {
    this.#list = other.#list;
  }

  of(key: Uint8Array): Draft | null {
    return this.drafts.find((draft) => equalBytes(draft.key, key)) ?? null;
  }

  /** The drafts that have something to save. */
  get changed(): Draft[] {
    return this.drafts.filter((draft) => draft.isChanged);
  }

  changeOf(key: Uint8Array): ChangeKind | null {
    return this.of(key)?.change ?? null;
  }

  /** Adds drafts of keys that have no change yet, and drops unchanged drafts. Returns false if there are too many. */
  add(drafts: readonly Draft[]): boolean {
    const all = [...this.changed, ...drafts];
    if (all.length > MAX_DRAFTS) return false;
    this.drafts = all;
    return true;
  }

  /** Collects the deletion of all these keys or, if there would be too many drafts, of none. */
  deleteLater(rows: readonly KeyRow[]): boolean {
    const added = rows
      .filter(({ key }) => this.changeOf(key) === null)
      .map(({ key, modRevision }) => new Draft({ key, modRevision, value: new Uint8Array() }));
    if (!this.add(added)) return false;
    for (const { key, modRevision } of rows) {
      const draft = this.of(key);
      if (draft !== null) draft.deleteAt = modRevision;
    }
    return true;
  }

  /** Cancels a collected deletion, which brings back an earlier edit of the key. */
  cancelDeletion(key: Uint8Array): void {
    const draft = this.of(key);
    if (draft === null) return;
    draft.deleteAt = undefined;
    if (!draft.isChanged) this.discard(draft);
  }

  /** Adds stored drafts. An unsaved change to the same key is newer and takes precedence. */
  restore(records: readonly DraftRecord[]): void {
    const kept = records.filter((record) => this.changeOf(record.key) === null);
    const others = this.drafts.filter(
      (draft) => !kept.some(({ key }) => equalBytes(key, draft.key)),
    );
    const freeSlots = MAX_DRAFTS - others.length;
    this.drafts = [...others, ...kept.slice(0, Math.max(0, freeSlots)).map(Draft.restore)];
  }

  /**
   * Returns the key's draft, creating it if necessary, or null if there are too many drafts. A new draft uses the
   * notation of `view` if that is editable, or the JSON of `message`.
   */
  begin(
    detail: KeyDetail,
    view?: ViewKind,
    message?: { type: string; json: string },
  ): Draft | null {
    const open = this.of(detail.key);
    if (open !== null) return open;
    const draft = message
      ? Draft.ofMessage(detail, message.type, message.json)
      : new Draft(detail, view);
    return this.add([draft]) ? draft : null;
  }

  discard(draft: Draft): void {
    this.drafts = this.drafts.filter((other) => other !== draft);
  }

  /** Returns the call that saves a draft. Its failure becomes a toast unless the draft is shown. */
  callOf(draft: Draft): Call {
    const call = calls.get(draft) ?? new Call();
    calls.set(draft, call);
    return call;
  }

  save(draft: Draft): Promise<SaveOutcome> {
    return this.#put(draft, draft.baseModRevision);
  }

  /** Resolves a conflict by overwriting the version that was shown. A newer version causes another conflict. */
  overwrite(draft: Draft): Promise<SaveOutcome> {
    if (draft.save.kind !== 'conflict') return Promise.resolve('refused');
    draft.rebase();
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

  /** Shows the conflict between a draft and the current value, which is null if the key was deleted. */
  async showConflict(draft: Draft, theirs: KeyDetail | null): Promise<void> {
    if (theirs === null || draft.message === null) {
      draft.save = { kind: 'conflict', theirs };
      return;
    }
    const decoded = await this.decoder.decode(theirs).catch(() => null);
    const json = decoded?.format === 'protobuf' ? decoded.text : null;
    const shown = json === null ? theirs : { ...theirs, value: utf8Encode(json) };
    draft.save = { kind: 'conflict', theirs: shown, stored: theirs.value };
  }

  /** Returns the bytes to store. Returns null if the text is invalid, and the draft then shows the reason. */
  async encode(draft: Draft): Promise<Encoded | null> {
    const { text, bytes, message } = draft;
    if (message === null) return bytes.ok ? { typed: bytes.bytes, value: bytes.bytes } : null;
    try {
      const value = await this.decoder.encode(message.type, text, message.stored);
      return { typed: utf8Encode(text), value };
    } catch (error) {
      draft.save = { kind: 'invalid', error };
      draft.stage = 'edit';
      return null;
    }
  }

  async #put(draft: Draft, expected: number): Promise<SaveOutcome> {
    const { bytes, message } = draft;
    if (!bytes.ok || draft.save.kind === 'saving') return 'refused';
    draft.save = { kind: 'saving' };
    const encoded =
      message === null ? { typed: bytes.bytes, value: bytes.bytes } : await this.encode(draft);
    if (encoded === null) return 'refused';
    const clusterId = this.#clusterId;
    const { key, lease } = draft;
    let outcome: SaveOutcome = 'failed';
    const write = { action: 'keys.put', clusterId, subject: key } as const;
    const result = await this.callOf(draft).write(write, async () => {
      try {
        const { revision, undoId } = await this.#client.call('keys.put', {
          clusterId,
          key,
          value: encoded.value,
          expectModRevision: expected,
          expectValue: message?.stored ?? draft.baseValue,
          lease,
          undoable: true,
        });
        outcome = this.#saved(draft, encoded, revision, undoId);
      } catch (error) {
        if (asCallError(error).code === 'Conflict') outcome = await this.#conflict(draft, encoded);
        if (outcome !== 'saved') throw error;
      }
    });
    if (!result.ok && outcome === 'failed') draft.save = { kind: 'failed', error: result.error };
    return outcome;
  }

  /** Drops a draft that was saved at this revision. */
  markSaved(draft: Draft, { typed, value }: Encoded, revision: number): void {
    draft.mayBeSaved = false;
    const now = draft.bytes;
    if (!now.ok || !equalBytes(now.bytes, typed) || draft.deleteAt !== undefined) {
      // The user changed the draft during the save, so rebase it on the saved value.
      draft.deleteAt &&= revision;
      draft.baseValue = typed;
      draft.message &&= { ...draft.message, stored: value };
      draft.baseModRevision = revision;
      draft.save = { kind: 'idle' };
      draft.stage = 'edit';
    } else {
      this.discard(draft);
    }
  }

  #saved(draft: Draft, encoded: Encoded, revision: number, undoId?: string): SaveOutcome {
    this.markSaved(draft, encoded, revision);
    this.lastSave = { key: draft.key, revision, undoId };
    this.#onSaved(draft.key, revision);
    return 'saved';
  }

  async #conflict(draft: Draft, encoded: Encoded): Promise<SaveOutcome> {
    const input = { clusterId: this.#clusterId, key: draft.key };
    const theirs = await this.#client.call('keys.get', input);
    const hasLease = draft.lease === undefined || sameLease(draft.lease, theirs?.lease ?? '0');
    if (theirs !== null && hasLease && equalBytes(theirs.value, encoded.value)) {
      // An earlier save succeeded although its response was lost, or another client wrote the same value.
      return this.#saved(draft, encoded, theirs.modRevision);
    }
    await this.showConflict(draft, theirs);
    return 'conflict';
  }
}

/** A typed lease ID can have leading zeros. */
function sameLease(a: string, b: string): boolean {
  return BigInt(`0x${a}`) === BigInt(`0x${b}`);
}
