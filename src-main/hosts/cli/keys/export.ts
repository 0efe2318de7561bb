/** Implements `raftdeck keys export`. */
import type { FileHandle } from 'node:fs/promises';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { BulkScope } from '#contract/keys/bulk.ts';
import { EXPORT_FORMATS, type ExportFormat, exportFormatOf } from '#contract/keys/file-formats.ts';
import { namedKeys } from '#services/keys/bulk/bulk-plan.ts';
import { nameOf } from '#services/keys/key-lookup.ts';
import { withNewFile } from '../new-file.ts';
import { EXIT_FAILURE, EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { countKeys, StatusLine } from './bulk/operation.ts';
import type { DecodeFlags } from './decode-options.ts';
import { jsonLine } from './read.ts';
import { type ScopeFlags, scopeOf } from './scope.ts';
import { type ClusterFlags, type Target, withCluster } from './target/cluster.ts';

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
  return withCluster({ ...flags, isLong: true, isScan: true }, output, async (target) => {
    let code = EXIT_OK;
    const exportTo = async (write: Write): Promise<number> => {
      const status = new StatusLine(output);
      let count = 0;
      const take: Take = (text, keys, total) => {
        count = keys;
        if (name !== '-') status.show(`${countKeys(keys)} written`, keys, total);
        return write(text);
      };
      const { isPartial, missing } =
        decode !== undefined || format === 'decoded'
          ? await readDecoded(target, input, flags, take)
          : await readStored(target, { ...input, format }, take);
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
  });
}

/** A gzip file may consist of several members, so each chunk is compressed separately. */
function fileWriter(handle: FileHandle, isCompressed: boolean): Write {
  return async (text) => {
    await handle.writeFile(isCompressed ? await promisify(gzip)(text) : text);
    return true;
  };
}

async function readStored(
  { client, clusterId }: Target,
  input: { scope: BulkScope; revision?: number; format: ExportFormat },
  take: Take,
): Promise<{ isPartial: boolean; missing: number }> {
  let total = 0;
  let missing = 0;
  let isPartial = false;
  await client.follow('keys.export', { clusterId, ...input }, async (item) => {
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
): Promise<{ isPartial: boolean; missing: number }> {
  const { decoderFor, readPages } = await import('./decode.ts');
  const { DECODED_HEAD, decodedEntry } = await import('#services/keys/files/write-decoded.ts');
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
