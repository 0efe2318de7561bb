import { join } from 'node:path';
import { z } from 'zod';
import type { Logger } from '#base/logger.ts';
import type { ContractError } from '#contract/errors.ts';
import { JsonFile } from '../shared/json-file.ts';

const schema = z.object({ schemaVersion: z.literal(1), clusterIds: z.array(z.string()) });

/** Records which local clusters should be running in <dataDir>/running.json, so that they start with the app. */
export class RunState {
  /** The errors of clusters that failed to start with the app, by cluster id. They are not saved. */
  readonly failures = new Map<string, ContractError>();
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #ids: Set<string>;

  private constructor(file: JsonFile<z.infer<typeof schema>>, ids: readonly string[]) {
    this.#file = file;
    this.#ids = new Set(ids);
  }

  static async open(dataDir: string, logger: Logger): Promise<RunState> {
    const file = new JsonFile(join(dataDir, 'running.json'), schema, logger);
    return new RunState(file, (await file.read())?.clusterIds ?? []);
  }

  shouldRun(id: string): boolean {
    return this.#ids.has(id);
  }

  /** Also clears the cluster's start failure. */
  set(id: string, shouldRun: boolean): Promise<void> {
    this.failures.delete(id);
    if (shouldRun) this.#ids.add(id);
    else this.#ids.delete(id);
    return this.#file.write({ schemaVersion: 1, clusterIds: [...this.#ids] });
  }
}
