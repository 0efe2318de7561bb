import { join } from 'node:path';
import { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { mergeEntry } from '#common/workspace/merge.ts';
import type { WorkspaceEntry } from '#contract/app/app.ts';
import { SHARED_WORKSPACE } from '#contract/app/shared.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'workspace.json';

const schema = z.object({
  schemaVersion: z.literal(1),
  entries: z.array(z.object({ clusterId: z.string(), name: z.string(), value: z.string() })),
});

type Entries = z.infer<typeof schema>['entries'];

/** Stores the UI's state per cluster in the data folder, so that it does not depend on a browser profile or a port. */
export class Workspace {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #changes = new Emitter<Entries>();
  /** Each change starts from the result of the previous one. */
  readonly #queue = new Sequencer();
  #entries: Entries;

  private constructor(file: JsonFile<z.infer<typeof schema>>, entries: Entries) {
    this.#file = file;
    this.#entries = entries;
  }

  static async open(dataDir: string, logger: Logger): Promise<Workspace> {
    const file = new JsonFile(join(dataDir, FILE), schema, logger);
    return new Workspace(file, (await file.read())?.entries ?? []);
  }

  get entries(): readonly WorkspaceEntry[] {
    return this.#entries;
  }

  /** Sends all entries immediately and after every change. */
  follow(listener: (entries: readonly WorkspaceEntry[]) => void): Disposable {
    listener(this.#entries);
    return this.#changes.on(listener);
  }

  /** Returns the entries with a name, of all clusters. */
  named(name: string): WorkspaceEntry[] {
    return this.#entries.filter((entry) => entry.name === name);
  }

  /**
   * A null value deletes the entry. With `base`, only the difference between it and the value is applied. Throws DataDir,
   * in which case nothing has changed.
   */
  set(
    clusterId: string,
    name: string,
    changed: string | null,
    base?: string | null,
  ): Promise<void> {
    const isEntry = (entry: WorkspaceEntry) => entry.clusterId === clusterId && entry.name === name;
    return this.#queue.take(() => {
      const saved = this.#entries.find(isEntry)?.value ?? null;
      const value = base === undefined ? changed : mergeEntry({ base, changed, saved });
      return this.#replace(isEntry, value === null ? [] : [{ clusterId, name, value }]);
    });
  }

  /** Deletes the entries of a removed cluster, because a new cluster may get its id. */
  forget(clusterId: string): Promise<void> {
    // The last route is shared by all clusters, and may name a key.
    const isRoute = (entry: WorkspaceEntry) =>
      entry.clusterId === SHARED_WORKSPACE && entry.value.startsWith(`#/c/${clusterId}/`);
    return this.#queue.take(() =>
      this.#replace((entry) => entry.clusterId === clusterId || isRoute(entry), []),
    );
  }

  async #replace(isReplaced: (entry: WorkspaceEntry) => boolean, added: Entries): Promise<void> {
    if (added.length === 0 && !this.#entries.some(isReplaced)) return;
    const entries = [...this.#entries.filter((entry) => !isReplaced(entry)), ...added];
    await this.#file.write({ schemaVersion: 1, entries });
    this.#entries = entries;
    this.#changes.emit(entries);
  }
}
