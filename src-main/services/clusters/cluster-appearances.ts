import { join } from 'node:path';
import { z } from 'zod';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { clusterColor, clusterGroup } from '#contract/clusters/looks.ts';
import type { ClusterTraits } from '#contract/clusters/summary.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'cluster-looks.json';

const lookSchema = z.object({
  id: z.string(),
  color: clusterColor.nullable(),
  group: clusterGroup.nullable(),
});
const schema = z.object({
  schemaVersion: z.literal(1),
  clusters: z.array(lookSchema),
  /** Cluster ids. Clusters that are not listed come last. */
  order: z.array(z.string()),
});

export type ClusterAppearance = Pick<ClusterTraits, 'color' | 'group'>;

const PLAIN: ClusterAppearance = { color: null, group: null };

/** Stores each cluster's colour and group, and the order of the cluster list. */
export class ClusterAppearances {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  /** Each change starts from the result of the previous one. */
  readonly #queue = new Sequencer();
  #looks: ReadonlyMap<string, ClusterAppearance>;
  #order: readonly string[];

  private constructor(
    file: JsonFile<z.infer<typeof schema>>,
    { clusters, order }: Pick<z.infer<typeof schema>, 'clusters' | 'order'>,
  ) {
    this.#file = file;
    this.#looks = new Map(clusters.map(({ id, ...look }) => [id, look]));
    this.#order = order;
  }

  static async open(dataDir: string, logger: Logger): Promise<ClusterAppearances> {
    const file = new JsonFile(join(dataDir, FILE), schema, logger);
    return new ClusterAppearances(file, (await file.read()) ?? { clusters: [], order: [] });
  }

  of(id: string): ClusterAppearance {
    return this.#looks.get(id) ?? PLAIN;
  }

  /** Throws DataDir, in which case nothing has changed. */
  set(id: string, { color, group }: ClusterAppearance): Promise<void> {
    return this.#queue.take(async () => {
      const looks = new Map(this.#looks);
      const isPlain = color === null && group === null;
      if (isPlain && !looks.delete(id)) return;
      if (!isPlain) looks.set(id, { color, group });
      await this.#save(looks, this.#order);
    });
  }

  arranged<C extends { id: string }>(clusters: readonly C[]): C[] {
    const positions = new Map(this.#order.map((id, position) => [id, position]));
    const positionOf = ({ id }: C) => positions.get(id) ?? positions.size;
    return [...clusters].sort((a, b) => positionOf(a) - positionOf(b));
  }

  /** Throws DataDir. */
  arrange(order: readonly string[]): Promise<void> {
    return this.#queue.take(() => this.#save(this.#looks, order));
  }

  async #save(
    looks: ReadonlyMap<string, ClusterAppearance>,
    order: readonly string[],
  ): Promise<void> {
    const clusters = [...looks].map(([id, look]) => ({ id, ...look }));
    await this.#file.write({ schemaVersion: 1, clusters, order: [...order] });
    this.#looks = looks;
    this.#order = order;
  }
}
