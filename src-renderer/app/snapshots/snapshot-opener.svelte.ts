import type { ContractClient } from '#api/client.ts';
import { ipcTransport } from '#api/ipc-transport.ts';
import { Task } from '#api/task.svelte.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { type OpenProgress, UPLOAD_CHUNK_BYTES } from '#contract/snapshots/info.ts';
import type { StreamInput } from '#contract/streams.ts';
import { isSnapshotFile } from '#lib/file-drop.ts';

export interface Opening {
  name: string;
  phase: OpenProgress['phase'] | 'uploading';
  fraction: number;
}

export type OpenProblem =
  { kind: 'notASnapshot' | 'unreadable'; name: string } | { kind: 'failed'; error: unknown };

/** Opens one snapshot at a time, from a path or from a file whose path the browser does not reveal. */
export class SnapshotOpener {
  opening = $state.raw<Opening | null>(null);
  problem = $state.raw<OpenProblem | null>(null);
  typedPath = $state('');
  /** The storage id of the cluster for which the user is opening a snapshot, if there is one. */
  openedFrom: string | undefined;
  readonly #client: Pick<ContractClient, 'call' | 'open'>;
  readonly #onOpened: (cluster: ClusterSummary) => void;
  /** The path or file that was opened last. */
  #source: string | File = '';
  readonly #task = new Task();
  #controller = new AbortController();

  constructor(
    client: Pick<ContractClient, 'call' | 'open'>,
    onOpened: (cluster: ClusterSummary) => void,
  ) {
    this.#client = client;
    this.#onOpened = onOpened;
  }

  /** Opens the last archive again, with one of its databases. */
  openEntry(entry: string): void {
    if (typeof this.#source === 'string') this.openPath(this.#source, { entry });
    else void this.openFile(this.#source, { entry });
  }

  openPath(path: string, choice: { entry?: string } = {}): void {
    this.cancel();
    this.#source = path;
    this.#load({ ...choice, path }, path.split(/[\\/]/).at(-1) ?? path);
  }

  async openFile(file: File, choice: { entry?: string } = {}): Promise<void> {
    this.cancel();
    this.#source = file;
    const { signal } = this.#controller;
    const { name } = file;
    let id: string | undefined;
    try {
      if (!(await isSnapshotFile(file))) {
        this.problem = { kind: 'notASnapshot', name };
        return;
      }
      // A snapshot that is opened by its path needs no upload, and can be reopened after a restart.
      const path = ipcTransport(window)?.pathOf?.(file);
      if (path && !signal.aborted) return this.openPath(path, choice);
      for (let at = 0; at < file.size && !signal.aborted; at += UPLOAD_CHUNK_BYTES) {
        this.opening = { name, phase: 'uploading', fraction: at / file.size };
        const bytes = new Uint8Array(await file.slice(at, at + UPLOAD_CHUNK_BYTES).arrayBuffer());
        ({ id } = await this.#client.call('snapshots.upload', id ? { id, bytes } : { bytes }));
      }
      if (signal.aborted || id === undefined) return;
      this.#load({ ...choice, path: name, upload: { id, modifiedMs: file.lastModified } }, name);
      id = undefined;
    } catch (error) {
      if (signal.aborted) return;
      this.opening = null;
      this.problem =
        error instanceof DOMException ? { kind: 'unreadable', name } : { kind: 'failed', error };
    } finally {
      // Without a connection, the main process has already discarded the upload.
      if (id !== undefined) this.#client.call('snapshots.cancelUpload', { id }).catch(() => {});
    }
  }

  /** Cancels the opening in progress, and clears the last problem. */
  cancel(): void {
    this.#task.cancel();
    this.#controller.abort();
    this.#controller = new AbortController();
    this.opening = null;
    this.problem = null;
  }

  #load(input: StreamInput<'snapshots.load'>, name: string): void {
    this.opening = { name, phase: 'indexing', fraction: 0 };
    const { openedFrom } = this;
    this.#task.run(
      this.#client,
      'snapshots.load',
      { ...input, openedFrom },
      {
        onItems: (items) => {
          for (const item of items) {
            if (item.phase === 'opened') this.#onOpened(item.cluster);
            else this.opening = { name, ...item };
          }
        },
        onEnd: (error) => {
          this.opening = null;
          if (error !== null) this.problem = { kind: 'failed', error };
        },
      },
    );
  }
}
