import { Call } from '#api/call.svelte.ts';
import { mergeList } from '#common/workspace/merge.ts';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import { type Assignment, assignmentOf, type SchemaFile } from '#contract/values/decoded.ts';
import { displayBytes, typedBytes } from '#lib/bytes.ts';
import { folderOf } from '../viewer-memory.ts';

export interface AssignmentRow {
  /** In display form. */
  prefix: string;
  /** Empty until a type is chosen. */
  type: string;
}

interface Schemas {
  files: readonly SchemaFile[];
  assignments: readonly Assignment[];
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
  #loaded: Schemas = { files: [], assignments: [] };

  constructor(decoder: DecoderClient) {
    this.#decoder = decoder;
  }

  readonly isComplete: boolean = $derived(
    this.rows.every(({ type }) => this.types?.includes(type)),
  );

  /** Loads the saved schemas, and proposes the folder of `key` if no prefix covers that key. */
  async load(key: Uint8Array | null): Promise<void> {
    try {
      this.#loaded = await this.#readSaved();
      const { files, assignments } = this.#loaded;
      this.rows = assignments.map(({ prefix, type }) => ({ prefix: displayBytes(prefix), type }));
      if (key !== null && assignmentOf(assignments, key) === undefined) {
        this.rows.push({ prefix: displayBytes(folderOf(key)), type: '' });
      }
      await this.#setFiles([...files]);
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
    const write = { action: 'values.setSchemas', clusterId } as const;
    const result = await this.saving.write(write, () => this.#saveChanges());
    return result.ok;
  }

  async #readSaved(): Promise<Schemas> {
    const [files] = await Promise.all([this.#decoder.schemaFiles(), this.#decoder.refresh()]);
    return { files, assignments: this.#decoder.settings.assignments };
  }

  /** Keeps what another window has saved since the dialog opened. */
  async #saveChanges(): Promise<void> {
    const [base, saved] = [this.#loaded, await this.#readSaved()];
    const rows = this.rows.map(({ prefix, type }) => ({ prefix: typedBytes(prefix), type }));
    const files = mergeList(
      { base: base.files, changed: this.files, saved: saved.files },
      ({ name, content }) => `${name} ${content.toBase64()}`,
    );
    const assignments = mergeList({
      base: base.assignments,
      changed: rows,
      saved: saved.assignments,
    });
    await this.#decoder.setSchemas(
      preferOwn(files, this.files, ({ name }) => name),
      preferOwn(assignments, rows, ({ prefix }) => prefix.toBase64()),
    );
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

/** Drops the other window's version of an item that both windows have changed. */
function preferOwn<T>(merged: T[], own: readonly T[], nameOf: (item: T) => string): T[] {
  const ownNames = new Set(merged.filter((item) => own.includes(item)).map(nameOf));
  return merged.filter((item) => own.includes(item) || !ownNames.has(nameOf(item)));
}

function isOtherPackage(file: SchemaFile | undefined, content: Uint8Array): boolean {
  const packageOf = (bytes: Uint8Array) =>
    /(?:^|;)\s*package\s+([\w.]+)\s*;/m.exec(new TextDecoder().decode(bytes))?.[1];
  return file !== undefined && packageOf(file.content) !== packageOf(content);
}
