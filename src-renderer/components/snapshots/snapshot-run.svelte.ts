import type { ContractClient } from '#api/client.ts';
import { Download } from '#api/download.svelte.ts';
import type { TaskState } from '#api/task.svelte.ts';
import type { SnapshotItem } from '#contract/storage/storage.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';

/** Downloads one snapshot. It is saved only if its checksum matches. */
export class SnapshotRun extends Download<'storage.snapshot'> {
  node = $state('');
  fileName = $state('');
  totalBytes = $state(0);
  sha256 = $state('');
  /** Why a saved snapshot is not a good backup. */
  warning = $state<'snapshotUnreadable' | 'snapshotStale' | null>(null);
  #isVerified = $state(false);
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

  /** The task's state, or `damaged` if the checksum of a complete download does not match. */
  get outcome(): TaskState | 'damaged' {
    return this.state === 'done' && !this.#isVerified ? 'damaged' : this.state;
  }

  /** Without `node`, the main process chooses the member. */
  start(clusterName: string, nowMs: number, node?: string): void {
    if (this.isRunning) return;
    this.node = '';
    this.totalBytes = 0;
    this.fileName = snapshotName(
      node === undefined ? clusterName : `${node}-of-${clusterName}`,
      nowMs,
    );
    const input = {
      clusterId: this.#clusterId,
      readPages: true,
      ...(node !== undefined && { node }),
    };
    this.collect(this.#client, 'storage.snapshot', input, {
      type: 'application/octet-stream',
      onItem: (item) => this.#take(item),
      onFile: (file) => {
        if (this.#isVerified) this.#save(this.fileName, file);
      },
    });
  }

  dispose(): void {
    this.cancel();
  }

  #take(item: SnapshotItem): void {
    if (item.kind === 'opened') {
      this.node = item.node;
      this.totalBytes = item.totalBytes;
    } else if (item.kind === 'done') {
      if (item.isDamaged) this.warning = 'snapshotUnreadable';
      else this.warning = item.readRevision === null ? 'snapshotStale' : null;
      this.sha256 = item.sha256;
      this.#isVerified = item.isVerified;
    }
  }
}

/** Returns a file name made of the cluster name and the time. */
export function snapshotName(clusterName: string, nowMs: number): string {
  const hasName = /[A-Za-z0-9.]/.test(clusterName);
  return fileName([hasName ? clusterName : 'cluster'], 'db', nowMs);
}
