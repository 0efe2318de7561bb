import type { ContractClient } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { Change } from '#common/changes/summary-search.ts';
import { plainPreview } from '#common/values/preview.ts';
import { needsDecoder } from '#common/values/sensitive.ts';
import { sizeSummaryOf } from '#common/values/summary-sizes.ts';
import type { ValueSummary } from '#contract/history/history.ts';
import {
  type Assignment,
  type DecodedValue,
  type DecodeOptions,
  type DecoderSettings,
  MAX_DECODED_VALUES,
  MAX_SUMMARIES,
  type SchemaFile,
  type StoredValue,
} from '#contract/values/decoded.ts';
import type { ValuePreview } from '#contract/values/preview.ts';
import { RowRequests } from './row-requests.ts';

/** The size at which a list of values is split into several calls. */
const MAX_CALL_BYTES = 4 * 1024 * 1024;

const decoders = new WeakMap<ContractClient, Map<string, DecoderClient>>();

/** Returns the decoder client of a cluster, which all views share. */
export function decoderOf(client: ContractClient, clusterId: string): DecoderClient {
  const ofClient = decoders.getOrInsertComputed(client, () => new Map());
  return ofClient.getOrInsertComputed(clusterId, () => new DecoderClient(client, clusterId));
}

/**
 * The renderer's side of a cluster's decoder. Decoding runs in the main process, because the protobuf parser compiles
 * code at run time and the decryption keys must stay there. Ordinary values never cause a call.
 */
export class DecoderClient extends ClusterModel {
  #settings = $state.raw<DecoderSettings>({ assignments: [], decryptionKeys: [] });
  #loading: Promise<void> | null = null;
  /** Whether `#loading` has not sent its call yet, and can therefore serve another refresh. */
  #isQueued = false;
  readonly #previews = new RowRequests<StoredValue, ValuePreview>(
    (all) =>
      inCalls(all, (items) =>
        this.client.call('values.preview', { clusterId: this.clusterId, items }),
      ),
    ({ key, value }) => plainPreview(key, value),
  );
  readonly #summaries = new RowRequests<Change, ValueSummary>(
    (all) => this.summarizeAll(all),
    sizeSummaryOf,
    MAX_SUMMARIES,
  );

  /** Reactive. It changes whenever values may decode differently, and is empty until it has loaded. */
  get settings(): DecoderSettings {
    void this.ready();
    return this.#settings;
  }

  ready(): Promise<void> {
    return this.#loading ?? this.refresh();
  }

  /** Reads the settings again, because another window may have changed them. */
  refresh(): Promise<void> {
    if (this.#loading !== null && this.#isQueued) return this.#loading;
    this.#isQueued = true;
    this.#loading = Promise.resolve()
      .then(() => {
        this.#isQueued = false;
        return this.client.call('values.settings', { clusterId: this.clusterId });
      })
      .then((next) => {
        if (JSON.stringify(next) !== JSON.stringify(this.#settings)) this.#settings = next;
      })
      // Without the settings, Kubernetes objects still decode and messages appear as raw fields.
      .catch(() => {});
    return this.#loading;
  }

  /** Drops the settings of a removed cluster, because a new cluster may get its id. */
  reset(): void {
    this.#loading = null;
    this.#settings = { assignments: [], decryptionKeys: [] };
  }

  /** Returns whether the main process must decode a value. Reactive. */
  needs(key: Uint8Array, value: Uint8Array): boolean {
    return needsDecoder(this.settings.assignments, { key, value });
  }

  /** Returns null for an ordinary value. */
  async decode(item: StoredValue, options: DecodeOptions = {}): Promise<DecodedValue | null> {
    return (await this.decodeAll([item], options))[0] ?? null;
  }

  async decodeAll(
    items: readonly StoredValue[],
    options: DecodeOptions = {},
  ): Promise<(DecodedValue | null)[]> {
    await this.ready();
    const needed = items.filter(({ key, value }) => this.needs(key, value));
    const decoded = await inCalls(needed, (part) =>
      this.client.call('values.decode', { clusterId: this.clusterId, items: part, ...options }),
    );
    const byItem = new Map(needed.map((item, i) => [item, decoded[i]]));
    return items.map((item) => byItem.get(item) ?? null);
  }

  /** Returns for each value whether its readable text contains `text`, or null if that is unknown. */
  match(items: readonly StoredValue[], text: string): Promise<(boolean | null)[]> {
    return inCalls(items, (part) =>
      this.client.call('values.match', {
        clusterId: this.clusterId,
        items: part,
        text,
      }),
    );
  }

  /** Requests the preview of a visible row, and returns a function that withdraws the request. */
  preview(item: StoredValue, deliver: (preview: ValuePreview) => void): () => void {
    return this.#previews.add(item, deliver);
  }

  /** Like `preview`, for the summary of a change. */
  summarize(change: Change, deliver: (summary: ValueSummary) => void): () => void {
    return this.#summaries.add(change, deliver);
  }

  async summarizeAll(all: readonly Change[]): Promise<ValueSummary[]> {
    const summaries: ValueSummary[] = [];
    for (let from = 0; from < all.length; from += MAX_SUMMARIES) {
      const changes = all.slice(from, from + MAX_SUMMARIES).map(copyOf);
      summaries.push(
        ...(await this.client.call('values.summarize', { clusterId: this.clusterId, changes })),
      );
    }
    return summaries;
  }

  async encode(type: string, json: string, base: Uint8Array): Promise<Uint8Array> {
    const input = { clusterId: this.clusterId, type, json, base };
    return (await this.client.call('values.encode', input)).value;
  }

  schemaFiles(): Promise<SchemaFile[]> {
    return this.client.call('values.schemaFiles', { clusterId: this.clusterId });
  }

  messageTypes(files: SchemaFile[]): Promise<string[]> {
    return this.client.call('values.messageTypes', { clusterId: this.clusterId, files });
  }

  async setSchemas(files: SchemaFile[], assignments: Assignment[]): Promise<void> {
    const input = { clusterId: this.clusterId, files, assignments };
    this.#settings = await this.client.call('values.setSchemas', input);
  }

  async loadDecryptionKeys(configuration: string): Promise<void> {
    const input = { clusterId: this.clusterId, configuration };
    this.#settings = await this.client.call('values.loadDecryptionKeys', input);
  }

  async forgetDecryptionKeys(): Promise<void> {
    const input = { clusterId: this.clusterId };
    this.#settings = await this.client.call('values.forgetDecryptionKeys', input);
  }
}

/** Copies the bytes, because IPC sends the entire buffer behind a view. */
function copyOf({ key, before, after }: Change): Change {
  return { key: new Uint8Array(key), before: new Uint8Array(before), after: new Uint8Array(after) };
}

/** Sends a list in as many calls as its size requires, one after the other. */
async function inCalls<T>(
  items: readonly StoredValue[],
  call: (part: StoredValue[]) => Promise<T[]>,
): Promise<T[]> {
  const results: T[] = [];
  let part: StoredValue[] = [];
  let bytes = 0;
  for (const [i, { key, value, modRevision }] of items.entries()) {
    // IPC sends the entire buffer behind a view, which for a watch event is its whole batch.
    const copy = { key: new Uint8Array(key), value: new Uint8Array(value) };
    part.push(modRevision === undefined ? copy : { ...copy, modRevision });
    bytes += key.length + value.length;
    if (i < items.length - 1 && bytes < MAX_CALL_BYTES && part.length < MAX_DECODED_VALUES)
      continue;
    results.push(...(await call(part)));
    part = [];
    bytes = 0;
  }
  return results;
}
