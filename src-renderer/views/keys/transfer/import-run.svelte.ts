import type { StreamHandlers } from '#api/client.ts';
import { NO_SUMMARY } from '#common/values/summary-sizes.ts';
import { type ChangePhase, ChangeRun } from '#components/operations/change-run.svelte.ts';
import { RowRequests } from '#components/values/row-requests.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { ImportEncoding, ImportFormat } from '#contract/keys/file-formats.ts';
import type {
  ImportCheck,
  ImportDeletion,
  ImportedFile,
  ImportedValues,
} from '#contract/keys/transfer.ts';
import type { ForbiddenKeys } from '#contract/users/users.ts';
import { equalBytes, typedBytes } from '#lib/bytes.ts';
import { MAX_IMPORT_CHUNK_BYTES } from '#lib/limits.ts';

/** Imports one file of keys into a cluster. */
export class ImportRun extends ChangeRun<ImportCheck> {
  fileName = $state('');
  /** The file size and the amount uploaded, in bytes. */
  size = $state(0);
  sent = $state(0);
  /** Whether existing keys are overwritten. The keys in `except` get the opposite treatment. */
  overwrite = $state(false);
  except = $state.raw<readonly Uint8Array[]>([]);
  /** Whether the keys that are only in the cluster are deleted. Those in `deletionExcept` get the opposite treatment. */
  deletesAll = $state(false);
  deletionExcept = $state.raw<readonly Uint8Array[]>([]);
  /** The format that the user chose, or null to detect it. */
  format = $state<ImportFormat | null>(null);
  encoding = $state<ImportEncoding | undefined>();
  includesLeased = $state(false);
  /** The result of the last format detection. */
  found = $state.raw<ImportedFile | null>(null);
  /** The prefix added to every key, as typed. */
  prefix = $state('');
  /** Whether invalid entries are skipped. Otherwise a file with errors cannot be imported. */
  skipErrors = $state(false);
  /** The ID of the upload in the main process, or empty before a file is opened. */
  #id = '';
  protected override readonly writeAction = 'keys.importRun';
  /** Incremented on each phase change and on dispose, to abandon an upload in progress. */
  #generation = 0;

  /** Loads the summaries of the visible rows of the preview. */
  readonly summaries = new RowRequests<Uint8Array, CompareSummary>(
    async (keys) => {
      const input = { clusterId: this.clusterId, id: this.#id, keys };
      return (await this.client.call('keys.importSummaries', input)).map(
        (one) => one ?? NO_SUMMARY,
      );
    },
    () => NO_SUMMARY,
  );

  /** The number of existing keys that will be overwritten. The preview does not account for `except`. */
  readonly changes: number = $derived.by(() => {
    const others = this.except.length;
    return (this.check?.changes ?? 0) + (this.overwrite ? -others : others);
  });
  readonly skipped: number = $derived(
    (this.check?.kept ?? 0) + (this.check?.changes ?? 0) - this.changes,
  );

  readonly deletes: number = $derived.by(() => {
    const others = this.deletionExcept.length;
    return this.deletesAll ? (this.check?.extra?.count ?? 0) - others : others;
  });
  readonly deletion: ImportDeletion | undefined = $derived.by(() => {
    const prefix = this.check?.extra?.prefix;
    if (prefix === undefined || this.deletes === 0) return undefined;
    return { prefix, isAll: this.deletesAll, except: [...this.deletionExcept] };
  });

  /** The keys that the import would write although the user may not, without those that the user keeps. */
  readonly forbidden: ForbiddenKeys = $derived.by(() => {
    const { count = 0, keys: all = [] } = this.check?.forbidden ?? {};
    const kept = [...this.except, ...this.deletionExcept];
    const keys = all.filter((key) => !includes(kept, key));
    return { count: count - (all.length - keys.length), keys };
  });

  /** `forbidden` takes its place, because the user can leave keys out without a new preview. */
  override get denial(): null {
    return null;
  }

  protected get writes(): number {
    const { check, skipErrors } = this;
    if (check === null || (check.faultCount > 0 && !skipErrors)) return 0;
    if (this.isAmbiguous || this.forbidden.count > 0) return 0;
    return check.adds + this.changes + this.deletes;
  }

  /** Whether the user has yet to choose the format or the encoding. */
  get isAmbiguous(): boolean {
    return this.found?.question !== undefined || this.found?.needsEncoding === true;
  }

  /** Whether the file is being uploaded or parsed. */
  get isReading(): boolean {
    return this.phase === 'reading' || (this.phase === 'checking' && !this.check?.file);
  }

  override get share(): number {
    if (!this.isReading) return super.share;
    const { check, size, sent } = this;
    return check?.read ?? (size === 0 ? 0 : sent / size);
  }

  /** Uploads a file to the main process and starts the preview. */
  async uploadFile(file: Blob & { name: string }): Promise<void> {
    this.begin('reading');
    const generation = this.#generation;
    this.fileName = file.name;
    this.size = file.size;
    this.sent = 0;
    this.format = null;
    this.encoding = undefined;
    this.includesLeased = false;
    this.found = null;
    this.skipErrors = false;
    const { clusterId } = this;
    try {
      const { id } = await this.client.call('keys.importOpen', { clusterId, fileName: file.name });
      this.#id = id;
      for (let at = 0; at < file.size; at += MAX_IMPORT_CHUNK_BYTES) {
        const part = file.slice(at, at + MAX_IMPORT_CHUNK_BYTES);
        const bytes = new Uint8Array(await part.arrayBuffer());
        if (generation !== this.#generation) return;
        await this.client.call('keys.importChunk', { clusterId, id, bytes });
        this.sent = Math.min(file.size, at + bytes.length);
      }
      if (generation === this.#generation) this.startCheck();
    } catch (error) {
      if (generation !== this.#generation) return;
      this.error = error;
      this.phase = 'form';
    }
  }

  /** Returns the value that a key had at the preview, and its value in the file. */
  readValues(key: Uint8Array): Promise<ImportedValues | null> {
    return this.client.call('keys.importValues', { clusterId: this.clusterId, id: this.#id, key });
  }

  /** Returns whether an existing key will get the value from the file. */
  takes(key: Uint8Array): boolean {
    return this.overwrite !== includes(this.except, key);
  }

  /** Sets whether one existing key is overwritten. */
  choose(key: Uint8Array, takesFile: boolean): void {
    this.except = withKey(this.except, key, takesFile !== this.overwrite);
  }

  isDeleted(key: Uint8Array): boolean {
    return this.deletesAll !== includes(this.deletionExcept, key);
  }

  chooseDeleted(key: Uint8Array, isDeleted: boolean): void {
    this.deletionExcept = withKey(this.deletionExcept, key, isDeleted !== this.deletesAll);
  }

  /** Starts another preview if this one has not counted all deletions, or may count them as forbidden. */
  chooseAllDeleted(isDeleted: boolean): void {
    this.deletesAll = isDeleted;
    this.deletionExcept = [];
    if (isDeleted ? this.check?.extra?.hasMore : this.check?.forbidden) super.startCheck();
  }

  /** Starts the preview again and resets the per-key choices. The prefix may have changed, so nothing stays ticked. */
  override startCheck(): void {
    if (this.#id === '' || this.phase === 'checking') return;
    this.except = [];
    this.deletesAll = false;
    this.deletionExcept = [];
    super.startCheck();
  }

  override dispose(): void {
    this.#generation += 1;
    super.dispose();
    if (this.#id === '') return;
    const input = { clusterId: this.clusterId, id: this.#id };
    void this.client.call('keys.importClose', input).catch(() => {});
  }

  protected override begin(phase: ChangePhase): void {
    this.#generation += 1;
    super.begin(phase);
  }

  protected openCheck(handlers: StreamHandlers<'keys.importCheck'>): void {
    const { clusterId, overwrite, format, encoding, includesLeased } = this;
    const prefix = typedBytes(this.prefix);
    const input = {
      clusterId,
      id: this.#id,
      overwrite,
      format: format ?? undefined,
      prefix,
      encoding,
      includesLeased,
      // A prefix that is not a folder would also match its siblings, as /app matches /app2/.
      deletion: {
        prefix: this.prefix.endsWith('/') ? prefix : undefined,
        isAll: this.deletesAll,
        except: [],
      },
    };
    this.task.run(this.client, 'keys.importCheck', input, {
      ...handlers,
      onItems: (items) => {
        this.found = items.at(-1)?.file ?? this.found;
        handlers.onItems(items);
      },
    });
  }

  protected openRun(revision: number, handlers: StreamHandlers<'keys.importRun'>): void {
    const { clusterId, overwrite, includesLeased, skipErrors, fileName, deletion } = this;
    const choice = { overwrite, includesLeased, except: [...this.except], skipErrors, deletion };
    const input = { clusterId, id: this.#id, ...choice, revision, fileName, stays: true };
    this.task.run(this.client, 'keys.importRun', input, handlers);
  }
}

function includes(keys: readonly Uint8Array[], key: Uint8Array): boolean {
  return keys.some((other) => equalBytes(other, key));
}

function withKey(keys: readonly Uint8Array[], key: Uint8Array, isListed: boolean): Uint8Array[] {
  const others = keys.filter((other) => !equalBytes(other, key));
  return isListed ? [...others, key] : others;
}
