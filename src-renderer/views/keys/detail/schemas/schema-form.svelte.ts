import { Call } from '#api/call.svelte.ts';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { assignmentOf, type SchemaFile } from '#contract/values/decoded.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { folderOf } from '../viewer-memory.ts';

export interface AssignmentRow {
  /** In display form. */
  prefix: string;
  /** Empty until a type is chosen. */
  type: string;
}

/** The unsaved state of the protobuf schemas dialog. */
export class SchemaForm {
  files = $state.raw<readonly SchemaFile[]>([]);
  rows = $state<AssignmentRow[]>([]);
  /** The message types of the files, or null if they do not compile. */
  types = $state.raw<readonly string[] | null>([]);
  /** Why the files cannot be loaded or compiled. */
  error = $state.raw<unknown>(null);
  isLoaded = $state(false);
  readonly saving = new Call();
  readonly #decoder: DecoderClient;

  constructor(decoder: DecoderClient) {
    this.#decoder = decoder;
  }

  readonly isComplete: boolean = $derived(
    this.rows.every(({ type }) => this.types?.includes(type)),
  );

  /** Loads the saved schemas, and proposes the folder of `key` if no prefix covers that key. */
  async load(key: Uint8Array | null): Promise<void> {
    try {
      const [files] = await Promise.all([this.#decoder.schemaFiles(), this.#decoder.refresh()]);
      const { assignments } = this.#decoder.settings;
      this.rows = assignments.map(({ prefix, type }) => ({ prefix: displayBytes(prefix), type }));
      if (key !== null && assignmentOf(assignments, key) === undefined) {
        this.rows.push({ prefix: displayBytes(folderOf(key)), type: '' });
      }
      await this.#setFiles(files);
      this.isLoaded = true;
    } catch (error) {
      this.error = error;
    }
  }

  /**
   * Adds files. One replaces the file of the same name, so that a schema can be updated. A browser gives no folders,
   * so files of the same name from different packages are numbered.
   */
  add(added: readonly SchemaFile[]): Promise<void> {
    const files = new Map(this.files.map((file) => [file.name, file]));
    for (const { name, content } of added) {
      let free = name;
      for (let n = 2; isOtherPackage(files.get(free), content); n++) free = `${n}/${name}`;
      files.set(free, { name: free, content });
    }
    return this.#setFiles([...files.values()]);
  }

  remove(name: string): Promise<void> {
    return this.#setFiles(this.files.filter((file) => file.name !== name));
  }

  /** Returns whether the schemas were saved. */
  async save(clusterId: string | null): Promise<boolean> {
    const assignments = this.rows.map(({ prefix, type }) => ({ prefix: typedBytes(prefix), type }));
    const write = { action: 'values.setSchemas', clusterId } as const;
    const result = await this.saving.write(write, () =>
      this.#decoder.setSchemas([...this.files], assignments),
    );
    return result.ok;
  }

  async #setFiles(files: SchemaFile[]): Promise<void> {
    this.files = files;
    const { types, error } = await (files.length === 0
      ? Promise.resolve([])
      : this.#decoder.messageTypes(files)
    ).then(
      (found: string[]) => ({ types: found, error: null }),
      (cause: unknown) => ({ types: null, error: cause }),
    );
    if (this.files !== files) return;
    this.types = types;
    this.error = error;
    const own = types?.filter((type) => !type.startsWith('google.protobuf.')) ?? [];
    if (own.length === 1) for (const row of this.rows) row.type ||= own[0] ?? '';
  }
}

function isOtherPackage(file: SchemaFile | undefined, content: Uint8Array): boolean {
  const packageOf = (bytes: Uint8Array) =>
    /(?:^|;)\s*package\s+([\w.]+)\s*;/m.exec(new TextDecoder().decode(bytes))?.[1];
  return file !== undefined && packageOf(file.content) !== packageOf(content);
}
