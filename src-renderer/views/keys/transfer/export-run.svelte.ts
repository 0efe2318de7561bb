import type { ContractClient, StreamHandle } from '#api/client.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { type ExportFormat, extensionOf } from '#contract/keys/file-formats.ts';
import type { ExportItem } from '#contract/keys/transfer.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';

export type ExportState = 'idle' | 'running' | 'done' | 'failed';

/** Exports keys to a file. The file is saved only when the export is complete. */
export class ExportRun {
  format = $state<ExportFormat>('jsonl');
  state = $state<ExportState>('idle');
  keys = $state(0);
  total = $state(0);
  /** The revision of the exported keys. */
  revision = $state(0);
  /** The size of the file so far. */
  bytes = $state(0);
  fileName = $state('');
  error = $state.raw<unknown>(null);
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #save: (name: string, blob: Blob) => void;
  #parts: Blob[] = [];
  #stream: StreamHandle | null = null;

  constructor(
    client: ContractClient,
    clusterId: string,
    save: (name: string, blob: Blob) => void = saveBlob,
  ) {
    this.#client = client;
    this.#clusterId = clusterId;
    this.#save = save;
  }

  /** Starts the export at `revision`, or at the latest if it is null. `words` form the file name. */
  start(scope: BulkScope, revision: number | null, words: readonly string[], nowMs: number): void {
    if (this.state === 'running') return;
    this.#reset('running');
    this.fileName = fileName(words, extensionOf(this.format), nowMs);
    const { format } = this;
    this.#stream = this.#client.open(
      'keys.export',
      { clusterId: this.#clusterId, scope, format, revision: revision ?? undefined },
      {
        onItems: (items) => this.#take(items),
        onEnd: (error) => {
          this.#stream = null;
          if (this.state !== 'running') return;
          this.error = error ?? new Error('the export ended early');
          this.state = 'failed';
          this.#parts = [];
        },
      },
    );
  }

  cancel(): void {
    this.#stream?.close();
    this.#stream = null;
    if (this.state === 'running') this.#reset('idle');
  }

  #take(items: readonly ExportItem[]): void {
    for (const item of items) {
      if (item.kind === 'opened') {
        this.total = item.total;
        this.revision = item.revision;
      } else if (item.kind === 'chunk') {
        // Wrap each chunk in a Blob immediately, so that the browser can move it out of the JavaScript heap.
        const part = new Blob([item.text]);
        this.#parts.push(part);
        this.bytes += part.size;
        this.keys = item.keys;
      } else {
        const type = this.format === 'jsonl' ? 'application/x-ndjson' : 'application/yaml';
        this.#save(this.fileName, new Blob(this.#parts, { type }));
        this.#parts = [];
        this.state = 'done';
      }
    }
  }

  #reset(state: ExportState): void {
    this.state = state;
    this.#parts = [];
    this.keys = 0;
    this.total = 0;
    this.bytes = 0;
    this.error = null;
  }
}
