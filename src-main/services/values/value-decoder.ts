import { setImmediate } from 'node:timers/promises';
import { CodedError } from '#base/errors.ts';
import { Message } from '#base/message.ts';
import { Sequencer } from '#base/sequencer.ts';
import { ChangeFilter, type ChangeSearch } from '#common/changes/change-filter.ts';
import { isFieldTerm, termPattern } from '#common/changes/field-term.ts';
import type { Change } from '#common/changes/summary-search.ts';
import { displayBytes } from '#common/escapes.ts';
import { deletionMarkOf } from '#common/kubernetes/deletion-mark.ts';
import { exposesSecrets, isSensitive, needsDecoder } from '#common/values/sensitive.ts';
import { isVerbatim } from '#common/values/verbatim.ts';
import type { ValueSummary } from '#contract/history/history.ts';
import {
  type Assignment,
  assignmentOf,
  type DecodedValue,
  type DecodeOptions,
  type DecoderSettings,
  type SchemaFile,
  type StoredValue,
  searchGapOf,
} from '#contract/values/decoded.ts';
import type { ValuePreview } from '#contract/values/preview.ts';
import { valuesMessage } from '#messages/values.ts';
import { loadCodec } from '../kubernetes-codec/codec.ts';
import type { DecryptionKeys } from '../kubernetes-codec/decryption-keys.ts';
import { describeEncryption } from '../kubernetes-codec/encryption.ts';
import { recognize } from '../kubernetes-codec/recognize.ts';
import { failure } from '../shared/errors.ts';
import { encrypted, presentObject, print, type Unprinted, unreadable } from './kubernetes-value.ts';
import { previewOf, storedPreview } from './previews.ts';
import type { Schemas } from './protobuf/schemas.ts';
import { type SavedSchemas, SchemaStore } from './schema-store.ts';
import { PageReader, type Searchable, searchableText, withViewerJson } from './searchable.ts';

/** The number of values to decode before yielding to the event loop. */
const VALUES_PER_TICK = 32;
/** The number of unknown fields that a note lists. */
const MAX_LISTED_FIELDS = 8;
const OPEN_BRACE = 0x7b;

/** Loads the protobuf libraries on first use, because most clusters have no schemas. */
async function compile(files: readonly SchemaFile[]): Promise<Schemas> {
  const { Schemas } = await import('./protobuf/schemas.ts');
  return new Schemas(files);
}

/** Returns the message types of schema files. Throws InvalidArgument, TooLarge. */
export async function messageTypesOf(files: readonly SchemaFile[]): Promise<string[]> {
  return (await compile(files)).types;
}

/**
 * Decodes the values of one cluster: Kubernetes objects, plain or encrypted at rest, and protobuf messages below the
 * prefixes that have a type. Secret data is masked unless `reveal` is set. A bad value never throws.
 */
export class ValueDecoder {
  readonly #store: SchemaStore | null;
  readonly #changes = new Sequencer();
  #saved: Promise<SavedSchemas> | null = null;
  #schemas: Promise<Schemas> | null = null;
  #keys: DecryptionKeys | null = null;

  /** `file` stores the schemas. With null they are kept in memory only. */
  constructor(file: string | null) {
    this.#store = file === null ? null : new SchemaStore(file);
  }

  /** Returns null for each value that needs no decoding. */
  decode(
    items: readonly StoredValue[],
    options: DecodeOptions = {},
  ): Promise<(DecodedValue | null)[]> {
    return this.#map(items, options, (value) => value && print(value, options.fold));
  }

  previews(items: readonly StoredValue[]): Promise<ValuePreview[]> {
    const reader = new PageReader();
    return this.#map(
      items,
      {},
      (decoded, item) => (decoded && previewOf(item.key, decoded)) ?? storedPreview(item, reader),
    );
  }

  /**
   * Returns the texts that a search may match and quote. They never include secret data. A search `forFields` also gets
   * the JSON of an object that is otherwise read as YAML.
   */
  async searchable(items: readonly StoredValue[], forFields = false): Promise<Searchable[]> {
    const reader = new PageReader();
    const all = await this.#map(items, {}, (decoded, item): Searchable => {
      if (decoded === null) return reader.read(item);
      const printed = print(decoded, false);
      const { text, isMasked, format, title } = printed;
      if (text === null && !isMasked && format !== 'encrypted') return reader.read(item);
      const shown = searchableText(text ?? title, searchGapOf(printed));
      const addsJson = forFields && item.value[0] === OPEN_BRACE && !exposesSecrets(item, printed);
      return addsJson ? { ...shown, readings: [...shown.readings, item.value] } : shown;
    });
    return forFields ? all.map(withViewerJson) : all;
  }

  /** Returns for each value whether its readable text has a word of a search, or null if that is unknown. */
  async match(items: readonly StoredValue[], word: string): Promise<(boolean | null)[]> {
    const pattern = termPattern(word);
    const contains = (bytes: Uint8Array) => pattern.test(new TextDecoder().decode(bytes));
    return (await this.searchable(items, isFieldTerm(word))).map(({ bytes, readings, gap }) => {
      if (contains(bytes) || readings.some(contains)) return true;
      return gap === null ? false : null;
    });
  }

  /** Returns a filter that searches values as this decoder shows them. */
  async createFilter(search: ChangeSearch): Promise<ChangeFilter> {
    if (search.words.length === 0) return new ChangeFilter(search);
    const { assignments } = await this.#load();
    return new ChangeFilter(search, {
      needs: (key, value) => needsDecoder(assignments, { key, value }),
      match: (items, text) => this.match(items, text),
      summarizeAll: (changes) => this.summarizeAll(changes),
    });
  }

  /** Lets other requests run between the changes, because parsing two large values takes tens of milliseconds. */
  async summarizeAll(changes: readonly Change[]): Promise<ValueSummary[]> {
    // The parsers are large, and every cluster has a decoder.
    const { summaryOf } = await import('#common/values/summary.ts');
    const summaries: ValueSummary[] = [];
    for (const change of changes) {
      if (summaries.length > 0) await setImmediate();
      summaries.push(await summaryOf(this, change.key, change));
    }
    return summaries;
  }

  /** Returns whether any value may be shown as something other than its stored bytes. */
  async decodesAny(items: readonly StoredValue[]): Promise<boolean> {
    const { assignments } = await this.#load();
    return items.some(
      (item) =>
        !isVerbatim(item.value) ||
        isKubernetes(item) ||
        assignmentOf(assignments, item.key) !== undefined,
    );
  }

  /** Returns the plain bytes of a value, or null if it is encrypted and no loaded key decrypts it. */
  decrypt({ key, value }: StoredValue): Uint8Array | null {
    if (describeEncryption(value) === null) return value;
    const plain = this.#decrypt(key, value);
    return plain instanceof Message ? null : plain;
  }

  /** Encodes proto3 JSON, and keeps the unknown fields of `base`. Throws InvalidArgument. */
  async encode(type: string, json: string, base: Uint8Array): Promise<Uint8Array> {
    return (await this.#compiled()).encode(type, json, base);
  }

  async settings(): Promise<DecoderSettings> {
    const { assignments } = await this.#load();
    const names = this.#keys?.names ?? [];
    const decryptionKeys = names.map(({ provider, keyName }) => ({ provider, keyName }));
    return { assignments, decryptionKeys };
  }

  async schemaFiles(): Promise<SchemaFile[]> {
    return (await this.#load()).files;
  }

  /** Replaces the schemas, or changes nothing if they are invalid. Throws InvalidArgument, TooLarge, DataDir. */
  setSchemas(files: SchemaFile[], assignments: Assignment[]): Promise<void> {
    return this.#changes.take(async () => {
      const prefixes = assignments.map(({ prefix }) => displayBytes(prefix));
      const prefix = prefixes.find((one, i) => prefixes.indexOf(one) !== i);
      if (prefix !== undefined) {
        throw failure('InvalidArgument', valuesMessage('duplicatePrefix', { prefix }));
      }
      const schemas = files.length + assignments.length === 0 ? null : await compile(files);
      for (const { type } of assignments) schemas?.require(type);
      await this.#store?.write({ files, assignments });
      this.#saved = Promise.resolve({ files, assignments });
      this.#schemas = schemas && Promise.resolve(schemas);
    });
  }

  /** Replaces the keys by those of an EncryptionConfiguration. They are never saved. Throws InvalidArgument. */
  async loadDecryptionKeys(configuration: string): Promise<void> {
    const { DecryptionKeys } = await import('../kubernetes-codec/decryption-keys.ts');
    this.#keys = DecryptionKeys.parse(configuration);
  }

  forgetDecryptionKeys(): void {
    this.#keys = null;
  }

  #load(): Promise<SavedSchemas> {
    this.#saved ??= (this.#store?.read() ?? Promise.resolve({ files: [], assignments: [] })).catch(
      (error: unknown) => {
        this.#saved = null;
        throw error;
      },
    );
    return this.#saved;
  }

  async #compiled(): Promise<Schemas> {
    const { files } = await this.#load();
    this.#schemas ??= compile(files);
    return this.#schemas;
  }

  async #map<T>(
    items: readonly StoredValue[],
    options: DecodeOptions,
    finish: (decoded: Unprinted | null, item: StoredValue) => T,
  ): Promise<T[]> {
    const { assignments } = await this.#load();
    const results: T[] = [];
    let count = 0;
    for (const item of items) {
      const type = assignmentOf(assignments, item.key)?.type;
      let decoded: Unprinted | null = null;
      // Kubernetes comes first, so that no assignment can unmask a Secret.
      if (isKubernetes(item)) decoded = await this.#object(item, options);
      else if (type !== undefined) decoded = await this.#message(type, item.value, options);
      results.push(finish(decoded, item));
      if (decoded !== null && ++count % VALUES_PER_TICK === 0) await setImmediate();
    }
    return results;
  }

  async #object(
    { key, value, modRevision }: StoredValue,
    options: DecodeOptions,
  ): Promise<Unprinted> {
    const found = describeEncryption(value);
    const encryption = found && { provider: found.provider, keyName: found.keyName };
    let plain = value;
    if (encryption !== null) {
      const result = this.#decrypt(key, value);
      if (result instanceof Message) return encrypted(encryption, result);
      plain = result;
    }
    const object = (await loadCodec()).decode(plain, modRevision);
    const isTerminating = encryption !== null && deletionMarkOf(plain) === 'marked';
    return {
      ...presentObject(object, isSensitive(key, plain), options),
      encryption,
      ...(isTerminating && { isTerminating }),
    };
  }

  /** Returns the plain bytes, or the reason that the value cannot be decrypted. */
  #decrypt(key: Uint8Array, value: Uint8Array): Uint8Array | Message {
    if (describeEncryption(value)?.provider === 'kms') return valuesMessage('kms');
    try {
      return this.#keys?.decrypt(key, value) ?? valuesMessage('notDecrypted');
    } catch (error) {
      if (error instanceof CodedError && error.text instanceof Message) return error.text;
      throw error;
    }
  }

  async #message(type: string, value: Uint8Array, options: DecodeOptions): Promise<Unprinted> {
    const decoded = (await this.#compiled()).decode(type, value);
    if (!decoded.ok) return unreadable('protobuf', type, [decoded.problem]);
    const { json, unknownPaths } = decoded;
    const listed = unknownPaths.slice(0, MAX_LISTED_FIELDS).join(', ');
    const fields = unknownPaths.length > MAX_LISTED_FIELDS ? `${listed}, …` : listed;
    const isComplete = unknownPaths.length === 0;
    const problems = isComplete ? [] : [valuesMessage('unknownFields', { fields })];
    const language = options.format ?? 'json';
    return { ...unreadable('protobuf', type, problems), data: json, language, isComplete };
  }
}

function isKubernetes({ key, value }: StoredValue): boolean {
  return recognize(value) !== null || isSensitive(key, value);
}
