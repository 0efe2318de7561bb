import type { StreamHandlers } from '#api/client.ts';
import { NO_SUMMARY } from '#common/values/summary-sizes.ts';
import { type ChangePhase, ChangeRun } from '#components/operations/change-run.svelte.ts';
import { RowRequests } from '#components/values/row-requests.ts';
import type { CompareSummary } from '#contract/compare/compare.ts';
import type { ImportEncoding, ImportFormat } from '#contract/keys/file-formats.ts';
import type { PlanRules } from '#contract/keys/plan.ts';
import type { ImportCheck, ImportedFile, ImportedValues } from '#contract/keys/transfer.ts';
import type { ForbiddenKeys } from '#contract/users/users.ts';
import { displayBytes, equalBytes, typedBytes } from '#lib/bytes.ts';
import { MAX_IMPORT_CHUNK_BYTES } from '#lib/limits.ts';
import { KeyChoices } from './key-choices.svelte.ts';

/** Imports one file of keys into a cluster. */
export class ImportRun extends ChangeRun<ImportCheck> {
  fileName = $state('');
  /** The file size and the amount uploaded, in bytes. */
  size = $state(0);
  sent = $state(0);
  /** The format that the user chose, or null to detect it. */
  format = $state<ImportFormat | null>(null);
  encoding = $state<ImportEncoding | undefined>();
  /** The result of the last format detection. */
  found = $state.raw<ImportedFile | null>(null);
  /** The prefix added to every key, as typed. */
  prefix = $state('');
  /** The prefix that the list of keys shows. */
  listedPrefix: Uint8Array = new Uint8Array();
  /** The folder that the user has typed, or empty to let the preview choose one. */
  typedFolder = $state('');
  /** The folder that the last preview has matched the file with. */
  folder = $state.raw<Uint8Array | undefined>();
  /** The keys that the user has chosen individually, which override the rules. */
  readonly overwrites = new KeyChoices(() => this.rules.overwrite === true);
  readonly deletions = new KeyChoices(() => this.rules.delete === true);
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

  readonly #except = $derived.by(() => {
    const { sample = [], extra } = this.preview ?? {};
    const existing = sample.flatMap(({ key, verdict }) => (verdict === 'add' ? [] : [key]));
    return {
      overwrite: this.overwrites.exceptionsAmong(existing),
      delete: this.deletions.exceptionsAmong(extra?.sample ?? []),
    };
  });

  /** The number of existing keys that will be overwritten. The preview does not account for the choices. */
  readonly changes: number = $derived.by(() => {
    const others = this.#except.overwrite.length;
    return (this.preview?.replaces ?? 0) + (this.rules.overwrite ? -others : others);
  });
  readonly adds: number = $derived((this.preview?.writes ?? 0) - (this.preview?.replaces ?? 0));
  readonly skipped: number = $derived(
    (this.preview?.kept ?? 0) + (this.preview?.replaces ?? 0) - this.changes,
  );
  readonly deletes: number = $derived.by(() => {
    const others = this.#except.delete.length;
    return (this.preview?.deletes ?? 0) + (this.rules.delete ? -others : others);
  });

  /** The rules and the folder of the run, with the user's choices. */
  get plan(): { rules: PlanRules; folder: Uint8Array | undefined } {
    const isMatched = this.typedFolder !== '' || this.rules.delete || this.deletes > 0;
    const kept = [...this.overwrites.spared, ...this.deletions.spared];
    const all = [...Object.values(this.#except).flat(), ...kept];
    const except = [...new Map(all.map((key) => [displayBytes(key), key])).values()];
    return { rules: { ...this.rules, except }, folder: isMatched ? this.folder : undefined };
  }

  /** The keys that the import would write although the user may not, without those that the user keeps. */
  readonly forbidden: ForbiddenKeys = $derived.by(() => {
    const { count = 0, keys: all = [] } = this.preview?.forbidden ?? {};
    const kept = Object.values(this.#except).flat();
    const keys = all.filter((key) => !kept.some((other) => equalBytes(other, key)));
    return { count: count - (all.length - keys.length), keys };
  });

  /** `forbidden` takes its place, because the user can leave keys out without a new preview. */
  override get denial(): null {
    return null;
  }

  override get writes(): number {
    const { check, skipErrors } = this;
    if (check === null || (check.faultCount > 0 && !skipErrors)) return 0;
    if (this.isAmbiguous || this.forbidden.count > 0) return 0;
    return check.mismatch && this.plan.folder ? 0 : this.adds + this.changes + this.deletes;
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
    this.rules = { overwrite: this.rules.overwrite };
    this.overwrites.clear();
    this.deletions.clear();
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

  chooseAllDeleted(isDeleted: boolean): void {
    this.deletions.clear();
    this.setRules({ delete: isDeleted, deleteChosenAt: this.preview?.revision });
  }

  /** Previews the file again after a change to its keys or its folder. Only the keys that were listed stay ticked. */
  reread(): void {
    for (const key of this.preview?.extra?.sample ?? []) {
      if (this.deletions.has(key)) this.deletions.set(key, true);
    }
    this.setRules({ delete: false });
  }

  override startCheck(): void {
    if (this.#id !== '') super.startCheck();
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

  protected override checked(): void {
    this.folder = this.check?.folder;
  }

  protected openCheck(handlers: StreamHandlers<'keys.importCheck'>): void {
    const { clusterId, rules, format, encoding, typedFolder } = this;
    const prefix = typedBytes(this.prefix);
    // A prefix that is not a folder would also match its siblings, as /app matches /app2/.
    const typed = typedFolder === '' ? undefined : typedBytes(typedFolder.replace(/\/?$/, '/'));
    const input = {
      clusterId,
      id: this.#id,
      rules,
      format: format ?? undefined,
      prefix,
      encoding,
      folder: typed ?? (rules.delete ? this.folder : undefined),
      likelyFolder: this.prefix.endsWith('/') ? prefix : this.listedPrefix,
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
    const { clusterId, plan, skipErrors, fileName } = this;
    const input = { clusterId, id: this.#id, ...plan, skipErrors, revision, fileName, stays: true };
    this.task.run(this.client, 'keys.importRun', input, handlers);
  }
}
