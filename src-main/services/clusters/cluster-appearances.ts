import { join } from 'node:path';
import { z } from 'zod';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { clusterColor, clusterGroup } from '#contract/clusters/appearance.ts';
import type { ClusterTraits } from '#contract/clusters/summary.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'cluster-looks.json';

const appearanceSchema = z.object({
  id: z.string(),
  color: clusterColor.nullable(),
  group: clusterGroup.nullable(),
});
const schema = z.object({
  schemaVersion: z.literal(1),
  clusters: z.array(appearanceSchema),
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
  #appearances: ReadonlyMap<string, ClusterAppearance>;
  #order: readonly string[];

  private constructor(
    file: JsonFile<z.infer<typeof schema>>,
    { clusters, order }: Pick<z.infer<typeof schema>, 'clusters' | 'order'>,
  ) {
    this.#file = file;
    this.#appearances = new Map(clusters.map(({ id, ...appearance }) => [id, appearance]));
    this.#order = order;
  }

  static async open(dataDir: string, logger: Logger): Promise<ClusterAppearances> {
    const file = new JsonFile(join(dataDir, FILE), schema, logger);
    return new ClusterAppearances(file, (await file.read()) ?? { clusters: [], order: [] });
  }

  of(id: string): ClusterAppearance {
    return this.#appearances.get(id) ?? PLAIN;
  }

  /** Throws DataDir, in which case nothing has changed. */
  set(id: string, { color, group }: ClusterAppearance): Promise<void> {
    return this.#queue.take(async () => {
      const appearances = new Map(this.#appearances);
      const isPlain = color === null && group === null;
      if (isPlain && !appearances.delete(id)) return;
      if (!isPlain) appearances.set(id, { color, group });
      await this.#save(appearances, this.#order);
    });
  }

  /** Deletes a removed cluster's appearance and position. Throws DataDir. */
  forget(id: string): Promise<void> {
    return this.#queue.take(async () => {
      const appearances = new Map(this.#appearances);
      const order = this.#order.filter((other) => other !== id);
      if (appearances.delete(id) || this.#order.includes(id)) await this.#save(appearances, order);
    });
  }

  arranged<C extends { id: string }>(clusters: readonly C[]): C[] {
    const positions = new Map(this.#order.map((id, position) => [id, position]));
    const positionOf = ({ id }: C) => positions.get(id) ?? positions.size;
    return [...clusters].sort((a, b) => positionOf(a) - positionOf(b));
  }

  /** Throws DataDir. */
  arrange(order: readonly string[]): Promise<void> {
    return this.#queue.take(() => this.#save(this.#appearances, order));
  }

  async #save(
    appearances: ReadonlyMap<string, ClusterAppearance>,
    order: readonly string[],
  ): Promise<void> {
    const clusters = [...appearances].map(([id, appearance]) => ({ id, ...appearance }));
    await this.#file.write({ schemaVersion: 1, clusters, order: [...order] });
    this.#appearances = appearances;
    this.#order = order;
  }
}
