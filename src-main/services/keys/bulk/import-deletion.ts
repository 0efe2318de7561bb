/** Finds the keys below a prefix that an imported file lacks, and plans their deletion. */
import { startsWith } from '#base/bytes.ts';
import { lacksSeparator } from '#common/keys/prefix-join.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import {
  type ExtraKeys,
  type ImportDeletion,
  MAX_IMPORT_CHOICES,
} from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { RemoteError } from '#remote/errors.ts';
import { failure } from '../../shared/errors.ts';
import type { RoleCheck } from '../../users/role-check.ts';
import type { BulkStep } from '../bulk-change.ts';
import type { FileEntry } from '../files/entry.ts';
import { readSorted } from '../files/staged-entries.ts';
import { nameOf } from '../key-lookup.ts';
import { bulkSteps, type PlanEtcd, scopeRows } from './bulk-plan.ts';
import type { StagedKeys } from './import-staging.ts';
import { SampleLimit } from './sample-limit.ts';

const SLASH = 0x2f;

/** See `keys.importCheck`. */
export type CheckedDeletion = Omit<ImportDeletion, 'prefix'> & { prefix?: Uint8Array | undefined };

interface ExtraOptions extends CheckedDeletion {
  /** The revision of the preview. */
  revision: number;
  listsAll: boolean | undefined;
  role: RoleCheck;
}

/** Tests ascending keys against a file, of which it holds one page. */
class FileKeys {
  readonly #pages: AsyncGenerator<FileEntry[], undefined>;
  #page: FileEntry[] = [];
  #at = 0;

  constructor(path: string) {
    this.#pages = readSorted(path);
  }

  /** Returns the first key of the file that is not before `key`. */
  async seek(key: Uint8Array): Promise<Buffer | undefined> {
    for (;;) {
      if (this.#at === this.#page.length) {
        this.#page = (await this.#pages.next()).value ?? [];
        this.#at = 0;
      }
      const next = this.#page[this.#at]?.key;
      if (next === undefined || next.compare(key) >= 0) return next;
      this.#at += 1;
    }
  }

  async has(key: Uint8Array): Promise<boolean> {
    return (await this.seek(key))?.equals(key) === true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pages.return(undefined);
  }
}

/** Returns the deepest folder that contains the keys which were added. */
export class CommonFolder {
  #prefix: Buffer | undefined;

  add(key: Buffer): void {
    let prefix = this.#prefix ?? Buffer.from(key.subarray(0, key.lastIndexOf(SLASH) + 1));
    while (!startsWith(key, prefix)) {
      prefix = prefix.subarray(0, prefix.subarray(0, -1).lastIndexOf(SLASH) + 1);
    }
    this.#prefix = prefix;
  }

  /** Undefined if they share only the root. */
  get prefix(): Buffer | undefined {
    return this.#prefix?.some((byte) => byte !== SLASH) ? this.#prefix : undefined;
  }
}

/** A key that the file lacks may be in an entry with an error, and a file without a key below the prefix is the wrong one. */
async function describes(file: StagedKeys, prefix: Uint8Array): Promise<boolean> {
  if (file.faultCount > 0 || file.isCreateOnly) return false;
  await using keys = new FileKeys(file.path);
  const first = await keys.seek(prefix);
  return first !== undefined && startsWith(first, prefix);
}

/** Throws InvalidArgument unless the file can decide which keys to delete. */
export async function checkDeletion(file: StagedKeys, { prefix }: ImportDeletion): Promise<void> {
  if (!(await describes(file, prefix)))
    throw failure('InvalidArgument', importsMessage('noDeletes'));
}

/** Previews the deletion. Returns undefined if the file cannot decide it, or if a mere listing is not permitted. */
export async function findExtraKeys(
  etcd: PlanEtcd,
  file: StagedKeys,
  { prefix, ...options }: ExtraOptions,
  signal: AbortSignal,
): Promise<ExtraKeys | undefined> {
  if (prefix === undefined || !(await describes(file, prefix))) return undefined;
  if (!options.isAll && !options.role.keys.canReadPrefix(prefix)) return undefined;
  try {
    return await scanExtraKeys(etcd, file.path, { ...options, prefix }, signal);
  } catch (error) {
    // The role may be unknown, and an import that deletes nothing does not need this permission.
    const isDenied = error instanceof RemoteError && error.code === 'PermissionDenied';
    if (isDenied && !options.isAll) return undefined;
    throw error;
  }
}

async function scanExtraKeys(
  etcd: PlanEtcd,
  path: string,
  { prefix, isAll, except, revision, listsAll, role }: ExtraOptions & ImportDeletion,
  signal: AbortSignal,
): Promise<ExtraKeys> {
  const extra: ExtraKeys = { prefix, count: 0, leased: 0, sample: [] };
  const kept = new Set(isAll ? except.map(nameOf) : []);
  const limit = new SampleLimit(MAX_IMPORT_CHOICES, listsAll);
  const join = { from: new Uint8Array(), to: prefix };
  await using fileKeys = new FileKeys(path);
  const pages = scopeRows(etcd, { kind: 'prefix', prefix }, { revision, keysOnly: true }, signal);
  for await (const { rows } of pages) {
    for (const { key, lease } of rows) {
      if ((await fileKeys.has(key)) || kept.has(nameOf(key))) continue;
      if (lease !== 0n) {
        extra.leased += 1;
        continue;
      }
      // A small import into a large folder must not read all of that folder.
      if (!isAll && extra.count === MAX_IMPORT_CHOICES) return { ...extra, hasMore: true };
      extra.count += 1;
      if (isAll) role.noteWrite(key);
      if (lacksSeparator(join, key)) extra.sibling ??= new Uint8Array(key);
      if (limit.admits(extra.sample.length, key.length)) extra.sample.push(new Uint8Array(key));
    }
  }
  return extra;
}

/** Yields the steps of a bulk delete of the prefix, without the keys that the file has, that have a lease, or that stay. */
export async function* deletionSteps(
  etcd: PlanEtcd,
  path: string,
  { prefix, isAll, except }: ImportDeletion,
  position: { revision: number; after?: Buffer },
  signal: AbortSignal,
): AsyncGenerator<BulkStep, undefined> {
  const scope: BulkScope = isAll
    ? { kind: 'prefix', prefix }
    : { kind: 'keys', keys: except.filter((key) => startsWith(key, prefix)) };
  const kept = new Set(isAll ? except.map(nameOf) : []);
  await using fileKeys = new FileKeys(path);
  const work = { scope, action: { kind: 'delete' } as const, ...position };
  for await (const step of bulkSteps(etcd, work, signal)) {
    const [change] = step.changes;
    if (change?.old?.lease !== 0n || kept.has(nameOf(change.key))) continue;
    if (!(await fileKeys.has(change.key))) yield step;
  }
}
