import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { silentLogger } from '#base/logger.ts';
import type { Assignment, SchemaFile } from '#contract/values/decoded.ts';
import { JsonFile } from '../shared/json-file.ts';

export interface SavedSchemas {
  files: SchemaFile[];
  assignments: Assignment[];
}

/** The file's format. `content` and `prefix` are base64. */
const stored = z.object({
  files: z.array(z.object({ name: z.string(), content: z.string() })),
  assignments: z.array(z.object({ prefix: z.string(), type: z.string() })),
});

export function schemaFile(dataDir: string, clusterId: string): string {
  return join(dataDir, 'schemas', `${clusterId}.json`);
}

/** Saves the protobuf schema files of one cluster and their assignments. */
export class SchemaStore {
  readonly #file: JsonFile<z.infer<typeof stored>>;

  constructor(path: string) {
    this.#file = new JsonFile(path, stored, silentLogger);
  }

  /** Throws DataDir. */
  async read(): Promise<SavedSchemas> {
    const { files = [], assignments = [] } = (await this.#file.read()) ?? {};
    const bytes = (text: string) => Buffer.from(text, 'base64');
    return {
      files: files.map(({ name, content }) => ({ name, content: bytes(content) })),
      assignments: assignments.map(({ prefix, type }) => ({ prefix: bytes(prefix), type })),
    };
  }

  /** Throws DataDir. */
  async write({ files, assignments }: SavedSchemas): Promise<void> {
    const { path } = this.#file;
    if (files.length === 0 && assignments.length === 0) return rm(path, { force: true });
    const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64');
    await mkdir(dirname(path), { recursive: true });
    await this.#file.write({
      files: files.map(({ name, content }) => ({ name, content: text(content) })),
      assignments: assignments.map(({ prefix, type }) => ({ prefix: text(prefix), type })),
    });
  }
}
