import { appendFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { nameOf } from '#base/bytes.ts';
import type { Disposable } from '#base/disposable.ts';
import { cleanUp } from '#base/fs/clean-up.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { Change } from '#common/changes/summary-search.ts';
import type { ImportEncoding, ImportFormat } from '#contract/keys/file-formats.ts';
import { keysMessage } from '#messages/keys.ts';
import { failure } from '../../shared/errors.ts';
import { ScratchFolder } from '../../shared/scratch-folder.ts';
import { readInThread } from '../files/file-reader.ts';
import type { ReadFile } from '../files/read-file.ts';
import { STAGING_FOLDER } from './staging-folder.ts';
import { explainWriteError } from './write-error.ts';

/** How to parse the file. Without `format`, the format is detected from the content. */
export interface ReadingChoice {
  format?: ImportFormat | undefined;
  /** Prepended to each key. */
  prefix?: Uint8Array | undefined;
  encoding?: ImportEncoding | undefined;
}

export interface DeferredChange extends Change {
  /** See FileEntry. */
  isSecret: boolean;
}

export interface StagedKeys extends ReadFile {
  /** A JSON Lines file, see readStaged. */
  path: string;
  /** A bitmap of the keys that did not exist at the time of the preview. */
  isNew?: Uint8Array;
  /** The leases of the file that the preview has found alive, so that the run leaves out the same keys. */
  liveLeases?: bigint[];
  /** The values whose summaries the preview has deferred, by the names of their keys. */
  deferred?: ReadonlyMap<string, DeferredChange>;
}

/** What the caller knows about a file before it is read. */
interface FileFacts {
  format?: ImportFormat | undefined;
  fileName?: string | undefined;
}

interface Staged extends FileFacts {
  id: string;
  /** Identifies the owner. */
  ownerGone: AbortSignal | undefined;
  folder: ScratchFolder;
  size: number;
  /** Serializes writing, reading and deleting the files, so that nothing is written after the deletion. */
  sequencer: Sequencer;
  /** Aborted when the file is closed. */
  lifetime: AbortController;
  /** Set if a chunk is missing. */
  writeError: unknown;
  readings: number;
  read: { as: string; keys: StagedKeys } | null;
  /** The ids of the operations that have imported it. */
  operations: string[];
}

/**
 * Holds one file for each owner. A file may contain secrets, so it is deleted when it is closed or replaced, when its
 * owner disconnects, when its operation is removed, and with the cluster or the app. See leftovers.ts for crashes.
 */
export class ImportStaging implements Disposable {
  readonly #folder: string;
  readonly #staged = new Map<string, Staged>();
  /** The folders that this process has not deleted yet. Their parent also has those of other processes. */
  readonly #scratch = new Set<ScratchFolder>();
  #nextId = 1;

  /** `folder` does not have to exist yet. */
  constructor(folder: string) {
    this.#folder = join(folder, STAGING_FOLDER);
  }

  /** Returns the id of a new, empty file, which is closed when `ownerGone` is aborted. */
  open({ format, fileName }: FileFacts = {}, ownerGone?: AbortSignal): string {
    for (const one of this.#staged.values()) {
      if (one.ownerGone === ownerGone) this.#closeLater(one.id);
    }
    const id = `i${this.#nextId++}`;
    const lifetime = new AbortController();
    const folder = this.#newFolder();
    this.#staged.set(id, {
      id,
      ownerGone,
      format,
      fileName,
      folder,
      lifetime,
      sequencer: new Sequencer(),
      writeError: null,
      size: 0,
      readings: 0,
      read: null,
      operations: [],
    });
    ownerGone?.addEventListener('abort', () => this.#closeLater(id), { signal: lifetime.signal });
    // A failure is reported by the next call.
    this.#write(id, async () => {
      await this.#create(folder);
      await appendFile(join(folder.path, 'file'), '', { mode: 0o600 });
    }).catch(() => {});
    return id;
  }

  /** Appends a chunk to the file. Throws NotFound. */
  add(id: string, bytes: Uint8Array): Promise<void> {
    return this.#write(id, async (staged) => {
      await appendFile(join(staged.folder.path, 'file'), bytes);
      staged.size += bytes.length;
    });
  }

  async close(id: string): Promise<void> {
    const staged = this.#staged.get(id);
    if (staged === undefined) return;
    this.#staged.delete(id);
    staged.lifetime.abort();
    await staged.sequencer.take(() => this.#delete(staged.folder));
  }

  /** Closes the file if this operation has imported it. */
  async closeFor(operationId: string): Promise<void> {
    for (const { id, operations } of this.#staged.values()) {
      if (operations.includes(operationId)) await this.close(id);
    }
  }

  /** Returns the parsed keys. The file is parsed again only if `choice` has changed. Throws NotFound or Cancelled. */
  read(
    id: string,
    choice: ReadingChoice = {},
    signal = new AbortController().signal,
    onRead: (share: number) => void = () => {},
  ): Promise<StagedKeys> {
    return this.#use(id, (staged) => {
      return readKeys(staged, choice, AbortSignal.any([signal, staged.lifetime.signal]), onRead);
    });
  }

  /** Returns the values that the last preview has kept for each key. Throws NotFound. */
  readDeferred(id: string, keys: readonly Uint8Array[]): Promise<(DeferredChange | undefined)[]> {
    return this.#use(id, async ({ read }) =>
      keys.map((key) => read?.keys.deferred?.get(nameOf(key))),
    );
  }

  /** Calls `begin` with the keys as they were read last, and keeps them until it has finished. Throws NotFound. */
  beginOperation<T extends { id: string }>(
    id: string,
    begin: (keys: StagedKeys) => Promise<T>,
  ): Promise<T> {
    return this.#use(id, async (staged) => {
      const keys = staged.read?.keys ?? (await readKeys(staged, {}, staged.lifetime.signal));
      const operation = await begin(keys);
      staged.operations.push(operation.id);
      return operation;
    });
  }

  /** Calls `work` with the path for a new temporary file, which is deleted afterwards. */
  async withScratchFile<T>(work: (path: string) => Promise<T>): Promise<T> {
    const folder = this.#newFolder();
    try {
      await this.#create(folder);
      return await work(join(folder.path, 'file'));
    } catch (error) {
      throw explainWriteError(this.#folder, error);
    } finally {
      await this.#delete(folder);
    }
  }

  dispose(): void {
    for (const id of this.#staged.keys()) this.#closeLater(id);
    // The process may exit before that has finished.
    for (const folder of this.#scratch) folder.dispose();
  }

  #newFolder(): ScratchFolder {
    const folder = new ScratchFolder(this.#folder);
    this.#scratch.add(folder);
    return folder;
  }

  async #create(folder: ScratchFolder): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await folder.create();
  }

  async #delete(folder: ScratchFolder): Promise<void> {
    if (await folder.delete()) this.#scratch.delete(folder);
  }

  #write(id: string, write: (staged: Staged) => Promise<void>): Promise<void> {
    return this.#use(id, async (staged) => {
      staged.lifetime.signal.throwIfAborted();
      await write(staged).catch((error: unknown) => {
        staged.writeError = error;
        throw error;
      });
    });
  }

  #closeLater(id: string): void {
    // Files that cannot be deleted now are deleted when the app exits or starts.
    this.close(id).catch(() => {});
  }

  async #use<T>(id: string, work: (staged: Staged) => Promise<T>): Promise<T> {
    const staged = this.#staged.get(id);
    if (staged === undefined) {
      throw failure('NotFound', keysMessage('stagedFileGone'), keysMessage('chooseFileAgain'));
    }
    return staged.sequencer
      .take(() => (staged.writeError === null ? work(staged) : Promise.reject(staged.writeError)))
      .catch((error: unknown) => {
        throw explainWriteError(this.#folder, error);
      });
  }
}

async function readKeys(
  staged: Staged,
  { format: chosen, prefix = new Uint8Array(), encoding }: ReadingChoice,
  signal: AbortSignal,
  onRead: (share: number) => void = () => {},
): Promise<StagedKeys> {
  const format = chosen ?? staged.format ?? null;
  const as = `${format} ${encoding} ${Buffer.from(prefix).toString('base64')}`;
  if (staged.read?.as === as) return staged.read.keys;
  signal.throwIfAborted();
  const to = join(staged.folder.path, `keys-${++staged.readings}`);
  const from = join(staged.folder.path, 'file');
  const job = { from, fileName: staged.fileName, to, format, prefix, encoding };
  const file = await readInThread(job, signal, (bytes) => onRead(bytes / staged.size));
  if (staged.read !== null) await cleanUp(staged.read.keys.path);
  staged.read = { as, keys: { ...file, path: to } };
  return staged.read.keys;
}
