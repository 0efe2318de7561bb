/**
 * Records, in <dataDir>/storage-ids.json, the ids under which browsers store the data of clusters, such as drafts.
 *
 * A local cluster's id is derived from its name, so each new one gets a unique storage id. Other clusters, and those
 * of releases before 0.5.0, use their own id. A browser may be closed when a cluster is removed, and a missing cluster
 * may only be in a damaged file, so removals are recorded too.
 */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { z } from 'zod';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'storage-ids.json';
/** For an older removal, the UI lets the user decide. */
const MAX_REMOVED = 1_000;

const schema = z.object({
  schemaVersion: z.literal(1),
  /** Pairs of a cluster's id and its storage id. */
  assigned: z.array(z.tuple([z.string(), z.string()])),
  /** Oldest first. */
  removed: z.array(z.string()),
});

/** Changes take effect immediately. A failed write is only logged, because a full disk must not prevent a removal. */
export class StorageIds {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #logger: Logger;
  #assigned = new Map<string, string>();
  #removed: readonly string[] = [];

  private constructor(dataDir: string, logger: Logger) {
    this.#file = new JsonFile(join(dataDir, FILE), schema, logger);
    this.#logger = logger;
  }

  static async open(dataDir: string, logger: Logger): Promise<StorageIds> {
    const ids = new StorageIds(dataDir, logger);
    const saved = await ids.#file.read();
    ids.#assigned = new Map(saved?.assigned);
    ids.#removed = saved?.removed ?? [];
    return ids;
  }

  /** Returns undefined if the cluster uses its own id. */
  of(id: string): string | undefined {
    return this.#assigned.get(id);
  }

  wasRemoved(storageId: string): boolean {
    return this.#removed.includes(storageId);
  }

  assign(id: string): Promise<void> {
    this.#assigned.set(id, `${id}@${randomBytes(6).toString('hex')}`);
    return this.#save();
  }

  recordRemoval(id: string): Promise<void> {
    this.#removed = [...this.#removed, this.of(id) ?? id].slice(-MAX_REMOVED);
    this.#assigned.delete(id);
    return this.#save();
  }

  async #save(): Promise<void> {
    const saved = { assigned: [...this.#assigned], removed: [...this.#removed] };
    await this.#file.write({ schemaVersion: 1, ...saved }).catch((error: unknown) => {
      this.#logger.warn('cannot save the storage ids', { error: errorMessage(error) });
    });
  }
}
