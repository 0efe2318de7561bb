import type { ContractClient } from '#api/client.ts';
import { Download } from '#api/download.svelte.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { type ExportFormat, extensionOf } from '#contract/keys/file-formats.ts';
import { prefixRangeEnd } from '#lib/bytes.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';

/** Exports keys to a file. The file is saved only when the export is complete. */
export class ExportRun extends Download<'keys.export'> {
  format = $state<ExportFormat>('jsonl');
  keys = $state(0);
  total = $state(0);
  /** The revision of the exported keys. */
  revision = $state(0);
  fileName = $state('');
  readonly #client: ContractClient;
  readonly #clusterId: string;
  readonly #save: (name: string, blob: Blob) => void;

  constructor(
    client: ContractClient,
    clusterId: string,
    save: (name: string, blob: Blob) => void = saveBlob,
  ) {
    super();
    this.#client = client;
    this.#clusterId = clusterId;
    this.#save = save;
  }

  /** Returns the number of keys in a scope, whose ranges and keys do not overlap. */
  async count(scope: BulkScope, revision: number | null, signal: AbortSignal): Promise<number> {
    if (scope.kind === 'keys') return scope.keys.length;
    const { ranges, keys } = scope.kind === 'several' ? scope : { ranges: [scope], keys: [] };
    const counts = await Promise.all(
      ranges.map(({ prefix, rangeEnd = prefixRangeEnd(prefix) }) => {
        const input = {
          clusterId: this.#clusterId,
          key: prefix,
          rangeEnd,
          revision: revision ?? undefined,
        };
        return this.#client.call('keys.count', input, { signal });
      }),
    );
    return counts.reduce((sum, { count }) => sum + count, keys.length);
  }

  /** Starts the export at `revision`, or at the latest if it is null. `words` form the file name. */
  start(scope: BulkScope, revision: number | null, words: readonly string[], nowMs: number): void {
    if (this.isRunning) return;
    const { format } = this;
    this.keys = 0;
    this.total = 0;
    this.fileName = fileName(words, extensionOf(format), nowMs);
    const input = { clusterId: this.#clusterId, scope, format, revision: revision ?? undefined };
    this.collect(this.#client, 'keys.export', input, {
      type: format === 'jsonl' ? 'application/x-ndjson' : 'application/yaml',
      onItem: (item) => {
        if (item.kind === 'opened') {
          this.total = item.total;
          this.revision = item.revision;
        } else this.keys = item.keys;
      },
      onFile: (file) => this.#save(this.fileName, file),
    });
  }
}
