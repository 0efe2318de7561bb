/** Implements `raftdeck keys export`. */
import type { FileHandle } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { nameOf } from '#base/bytes.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { EXPORT_FORMATS, type ExportFormat, exportFormatOf } from '#contract/keys/file-formats.ts';
import type { ExportItem } from '#contract/keys/transfer.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { KeyExport } from '#services/keys/bulk/key-export.ts';
import { withNewFile } from '../new-file.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import type { ClusterFlags, Target } from '../target/cluster.ts';
import { bufferPages, readCluster } from '../target/read-cluster.ts';
import { countKeys } from './bulk/operation.ts';
import { StatusLine } from './bulk/status-line.ts';
import type { DecodeFlags } from './decode-options.ts';
import { type ScopeFlags, scopeOf } from './scope.ts';

export interface ExportFlags extends ClusterFlags, ScopeFlags, DecodeFlags {
  json?: true;
  output?: string;
  format?: ExportFormat;
  rev?: number;
}

/** Resolves with false once the reader has gone. */
type Write = (text: string) => Promise<boolean>;
/** Takes the next text, the number of keys so far, and the total. */
type Take = (text: string, keys: number, total: number) => Promise<boolean>;
/** Reads the keys, and passes their text to `take`. */
type Read = (take: Take) => Promise<Outcome>;
/** Passes each item to `onItem`, until that resolves with true. */
type Follow = (onItem: (item: ExportItem) => Promise<boolean>) => Promise<unknown>;

interface Outcome {
  isPartial: boolean;
  /** The number of named keys that do not exist. */
  missing: number;
}

/**
 * Exports to a new file or to standard output. If no keys are named, all keys are exported. Fails after
 * writing the other keys if some could not be read, so that a script does not take the result for a complete backup.
 */
export function exportKeys(
  args: readonly string[],
  flags: ExportFlags,
  output: Output,
): Promise<number> {
  const scope = scopeOf(args, flags) ?? { kind: 'prefix', prefix: new Uint8Array() };
  const input = { scope, ...(flags.rev ? { revision: flags.rev } : {}) };
  const { output: name = '-', decode } = flags;
  if (decode !== undefined && flags.format !== undefined && flags.format !== 'decoded') {
    const message = `--format ${flags.format} writes the stored bytes, and does not decode them`;
    throw new UsageError(message, 'remove --format, or the flags that decode');
  }
  if (EXPORT_FORMATS.some((one) => one === name)) {
    output.err(`Warning: -o names a file. For that format, use --format ${name}.\n`);
  }
  const format = flags.format ?? exportFormatOf(name.replace(/\.gz$/i, ''));
  const isDecoded = decode !== undefined || format === 'decoded';
  const stored = { ...input, format };
  const save = (read: Read) => saveExport(read, flags, output);
  return readCluster({ ...flags, isScan: true }, output, {
    direct: isDecoded
      ? null
      : (etcd, signal) => save((take) => readStored(followDirectly(etcd, stored, signal), take)),
    throughApp(target) {
      if (isDecoded) return save((take) => readDecoded(target, input, flags, take));
      const { client, clusterId } = target;
      const follow: Follow = (onItem) =>
        client.follow('keys.export', { clusterId, ...stored }, onItem);
      return save((take) => readStored(follow, take));
    },
  });
}

/** Writes the text to the file or to standard output, and returns the exit code. */
async function saveExport(read: Read, flags: ExportFlags, output: Output): Promise<number> {
  const { output: name = '-' } = flags;
  let code = EXIT_OK;
  const exportTo = async (write: Write): Promise<number> => {
    const status = new StatusLine(output);
    let count = 0;
    const { isPartial, missing } = await read((text, keys, total) => {
      count = keys;
      if (name !== '-') status.show(`${countKeys(keys)} written`, keys, total);
      return write(text);
    });
    if (isPartial) code = EXIT_FAILURE;
    status.clear();
    if (missing > 0)
      output.err(`Not found: ${countKeys(missing)}. To export a folder, use --prefix.\n`);
    return count;
  };
  if (name === '-') {
    await exportTo((text) => output.write(text));
    return code;
  }
  const file = resolve(name);
  const keys = await withNewFile(file, async (handle) => {
    const write = fileWriter(handle, /\.gz$/i.test(name));
    const count = await exportTo(write);
    // An empty file is not valid gzip.
    if (count === 0) await write('');
    return count;
  });
  const summary = `${countKeys(keys)} written to ${file}\n`;
  output.out(flags.json === true ? jsonLine({ file, keys }) : summary);
  return code;
}

/** A gzip file may consist of several members, so each chunk is compressed separately. */
function fileWriter(handle: FileHandle, isCompressed: boolean): Write {
  return async (text) => {
    await handle.writeFile(isCompressed ? await promisify(gzip)(text) : text);
    return true;
  };
}

function followDirectly(etcd: EtcdConnection, input: KeyExport, signal: AbortSignal): Follow {
  return async (onItem) => {
    const service = await import('#services/keys/bulk/key-export.ts');
    const items = bufferPages(service.exportKeys(etcd, input, signal));
    for await (const item of items) if (await onItem(item)) break;
  };
}

async function readStored(follow: Follow, take: Take): Promise<Outcome> {
  let total = 0;
  let missing = 0;
  let isPartial = false;
  await follow(async (item) => {
    if (item.kind === 'opened') total = item.total;
    if (item.kind === 'done') {
      isPartial = item.isPartial === true;
      missing = item.missing ?? 0;
    }
    return item.kind === 'chunk' && !(await take(item.text, item.keys, total));
  });
  return { isPartial, missing };
}

async function readDecoded(
  target: Target,
  input: { scope: BulkScope; revision?: number },
  { decode: language = 'yaml', ...flags }: DecodeFlags,
  take: Take,
): Promise<Outcome> {
  const { decoderFor, readPages } = await import('./decode.ts');
  const { DECODED_HEAD, decodedEntry } = await import('#services/keys/files/write-decoded.ts');
  const { namedKeys } = await import('#services/keys/bulk/bulk-plan.ts');
  const decode = await decoderFor(target, { ...flags, decode: language });
  if (language === 'yaml') await take(DECODED_HEAD, 0, 0);
  let keys = 0;
  const unseen = namedKeys(input.scope);
  const { isPartial } = await readPages(target, input, async (rows, total) => {
    const values = await decode(rows);
    const entries = rows.map((row, i) => decodedEntry(row, values[i] ?? null, language));
    keys += rows.length;
    for (const { key } of rows) unseen.delete(nameOf(key));
    const wantsMore = await take(entries.join(''), keys, total);
    // The remaining keys may exist.
    if (!wantsMore) unseen.clear();
    return wantsMore;
  });
  return { isPartial, missing: unseen.size };
}
