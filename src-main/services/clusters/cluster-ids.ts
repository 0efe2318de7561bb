/** Remembers which etcd cluster each remote connection belongs to, in <dataDir>/cluster-ids.json. */
import { join } from 'node:path';
import { z } from 'zod';
import { idToHex } from '#base/bytes.ts';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { ClusterTraits } from '#contract/clusters/summary.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'cluster-ids.json';

const hexId = z.string().regex(/^[0-9a-f]{1,16}$/);
const entrySchema = z.object({
  clusterId: hexId,
  /** The ID before a replacement that the user has not yet dismissed. */
  previousId: hexId.optional(),
});
const schema = z.object({
  schemaVersion: z.literal(1),
  /** Keyed by connection id. */
  connections: z.record(z.string(), entrySchema),
});
type Entry = z.infer<typeof entrySchema>;

/** Changes take effect immediately and are written in the background; a failed write is logged. */
export class ClusterIds {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #logger: Logger;
  #entries = new Map<string, Entry>();
  #written: Promise<void> = Promise.resolve();

  private constructor(dataDir: string, logger: Logger) {
    this.#file = new JsonFile(join(dataDir, FILE), schema, logger);
    this.#logger = logger;
  }

  static async open(dataDir: string, logger: Logger): Promise<ClusterIds> {
    const ids = new ClusterIds(dataDir, logger);
    ids.#entries = new Map(Object.entries((await ids.#file.read())?.connections ?? {}));
    return ids;
  }

  /** Resolves once all changes so far have been written. */
  get written(): Promise<void> {
    return this.#written;
  }

  get(id: string): bigint | undefined {
    const entry = this.#entries.get(id);
    return entry && BigInt(`0x${entry.clusterId}`);
  }

  traits(id: string): Pick<ClusterTraits, 'etcdClusterId' | 'replacement'> {
    const { clusterId, previousId } = this.#entries.get(id) ?? {};
    if (clusterId === undefined) return {};
    const replacement = previousId === undefined ? {} : { replacement: { clusterId, previousId } };
    return { etcdClusterId: clusterId, ...replacement };
  }

  /** With `previous`, records a replacement; otherwise any pending notice is dropped. */
  set(id: string, clusterId: bigint | undefined, previous?: bigint): void {
    if (clusterId !== undefined) {
      const previousId = previous === undefined ? undefined : idToHex(previous);
      this.#entries.set(id, { clusterId: idToHex(clusterId), previousId });
    } else if (!this.#entries.delete(id)) return;
    this.#written = this.#written
      .then(() => this.#save(id))
      .catch((error: unknown) => {
        this.#logger.warn('cannot save the cluster IDs', { error: errorMessage(error) });
      });
  }

  /** Changes only this entry, because commands record IDs without the data folder's lock. */
  async #save(id: string): Promise<void> {
    const { [id]: _, ...others } = (await this.#file.read())?.connections ?? {};
    const entry = this.#entries.get(id);
    const connections = entry === undefined ? others : { ...others, [id]: entry };
    await this.#file.write({ schemaVersion: 1, connections });
  }
}
