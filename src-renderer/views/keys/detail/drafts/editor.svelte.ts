import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import { type DecoderClient, decoderOf } from '#components/values/decoder-client.svelte.ts';
import type { KeyDetail, KeyRow } from '#contract/keys/rows.ts';
import { equalBytes, utf8Encode } from '#lib/bytes.ts';
import type { ViewKind } from '../content.ts';
import { type ChangeKind, Draft, type DraftRecord, type Version } from './draft.svelte.ts';

/** The maximum number of open drafts. Each draft holds its value twice. */
export const MAX_DRAFTS = 200;

/** The bytes of a draft's text and the bytes to store. They differ only for a protobuf message. */
export interface Encoded {
  typed: Uint8Array;
  value: Uint8Array;
}

interface MessageJson {
  type: string;
  json: string;
}

/** Returns a draft without changes, in the notation of `view` if that is editable, or as the JSON of `message`. */
export function draftOf(detail: KeyDetail, view?: ViewKind, message?: MessageJson): Draft {
  return message ? Draft.ofMessage(detail, message.type, message.json) : new Draft(detail, view);
}

class DraftList {
  items = $state.raw<readonly Draft[]>([]);
}

/** The drafts of one cluster. A draft lasts until it is saved or discarded, even while another key is open. */
export class Editor extends ClusterModel {
  #list = $state.raw(new DraftList());
  /** Whether a conflict could go unnoticed until the save, because the keys of the drafts cannot be followed. */
  mayBeOutdated = $state(false);
  readonly decoder: DecoderClient;
  /** Numbers the observations, so that a slow one cannot replace a later one. */
  #observations = 0;
  readonly #observedAt = new WeakMap<Draft, number>();

  constructor(client: ContractClient, clusterId: string) {
    super(client, clusterId);
    this.decoder = decoderOf(client, clusterId);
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

  /** Returns the key's draft, creating it if necessary, or null if there are too many drafts. */
  begin(detail: KeyDetail, view?: ViewKind, message?: MessageJson): Draft | null {
    const open = this.of(detail.key);
    if (open !== null) return open;
    const draft = draftOf(detail, view, message);
    return this.add([draft]) ? draft : null;
  }

  discard(draft: Draft): void {
    this.drafts = this.drafts.filter((other) => other !== draft);
  }

  /** Reads the key of a draft, to find out whether another client has changed it. */
  async refresh(draft: Draft): Promise<void> {
    const at = ++this.#observations;
    // Reading the lease takes another round trip, during which a busy key may change again.
    const input = { clusterId: this.clusterId, key: draft.key };
    await this.observe(draft, await this.client.call('keys.get', input), at);
  }

  /** Records the current version of a draft's key, which is null if the key does not exist. */
  async observe(draft: Draft, current: KeyDetail | null, at = ++this.#observations): Promise<void> {
    const version: Version = { theirs: current, stored: current?.value };
    if (current !== null && draft.message !== null && !draft.isBasedOn(current)) {
      const decoded = await this.decoder.decode(current).catch(() => null);
      const json = decoded?.format === 'protobuf' ? decoded.text : null;
      if (json !== null) version.theirs = { ...current, value: utf8Encode(json) };
    }
    if (at < (this.#observedAt.get(draft) ?? 0)) return;
    this.#observedAt.set(draft, at);
    if (draft.isBasedOn(current)) draft.latest = null;
    else if (!isSameVersion(draft.latest, version)) draft.latest = version;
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
      return null;
    }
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
      if ((draft.latest?.theirs?.modRevision ?? 0) <= revision) draft.latest = null;
      this.#observedAt.set(draft, ++this.#observations);
    } else {
      this.discard(draft);
    }
  }
}

function isSameVersion(a: Version | null, b: Version): boolean {
  if (a === null || a.theirs?.modRevision !== b.theirs?.modRevision) return false;
  return equalBytes(a.stored ?? new Uint8Array(), b.stored ?? new Uint8Array());
}
