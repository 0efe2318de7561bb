import { type FileHandle, open } from 'node:fs/promises';
import { basename } from 'node:path';
import { temporaryFile } from '#base/fs/temporary-file.ts';
import {
  type ImportCheck,
  type ImportedFile,
  MAX_IMPORT_CHOICES,
  MAX_IMPORT_CHUNK_BYTES,
} from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { failure } from '#remote/failure.ts';
import { explainFullDisk, writeAt } from '#services/snapshots/files.ts';
import { EXIT_OK, type Output } from '../output/output.ts';
import { requireConsent } from '../prompt.ts';
import { type ClusterFlags, clusterName, type Target, withCluster } from '../target/cluster.ts';
import { requirePermitted } from './bulk/denied-plan.ts';
import { countKeys, runOperation } from './bulk/operation.ts';
import {
  countUnwritten,
  keyLines,
  listsAllKeys,
  noticesOf,
  type PlanFlags,
  printDryRun,
  readPreview,
  rulesOf,
} from './bulk/plan-report.ts';
import { summaryText } from './changes/lines.ts';
import { formatBytes, parseArgument } from './escaping.ts';
import { errorsOf, type FileFlags, invalidFile, reportReading, unreadable } from './file-report.ts';
import { checkJoin } from './join-check.ts';
import {
  type DeletionFlags,
  matchedPrefixOf,
  mismatchError,
  siblingError,
} from './matched-prefix.ts';

export interface ImportFlags extends ClusterFlags, DeletionFlags, FileFlags, PlanFlags {
  except?: string[];
  skipErrors?: true;
  overwrite?: true;
  yes?: true;
}

/** Imports a file, or standard input if the file is absent or "-". */
export async function importKeys(
  file: string | undefined,
  flags: ImportFlags,
  output: Output,
): Promise<number> {
  const folder = matchedPrefixOf(flags);
  const isPiped = file === undefined || file === '-';
  await using handle = isPiped ? await spoolStandardInput() : await open(file).catch(unreadable);
  const keeps = flags.dryRun !== true;
  return await withCluster({ ...flags, keeps }, output, async (target) => {
    const { client, clusterId } = target;
    const source = { format: flags.format, fileName: file };
    const { id } = await client.call('keys.importOpen', { clusterId, ...source });
    try {
      for await (const bytes of chunksOf(handle)) {
        await client.call('keys.importChunk', { clusterId, id, bytes });
      }
      const fileName = isPiped ? undefined : basename(file);
      return await importStaged(target, { id, fileName, folder }, flags, output);
    } finally {
      // The staged copy may contain secrets. A failure here must not hide the import's own result.
      await client.call('keys.importClose', { clusterId, id }).catch(() => {});
    }
  });
}

/** Reads all input before the data folder is opened, because the command that writes it may be waiting for that folder. */
async function spoolStandardInput(): Promise<FileHandle> {
  const file = await temporaryFile();
  let size = 0;
  try {
    for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
      await writeAt(file, chunk, size);
      size += chunk.length;
    }
  } catch (error) {
    await file.close();
    throw explainFullDisk(error, 'standard input');
  }
  return file;
}

interface StagedImport {
  id: string;
  /** Undefined for standard input. */
  fileName: string | undefined;
  /** The prefix of --delete. */
  folder: Uint8Array | undefined;
}

async function importStaged(
  target: Target,
  { id, fileName, folder }: StagedImport,
  flags: ImportFlags,
  output: Output,
): Promise<number> {
  const { encoding, skipErrors = false } = flags;
  const request = { clusterId: target.clusterId, id, rules: rulesOf(flags), folder };
  const [prefix, listsAll] = [parseArgument(flags.to ?? '', flags), listsAllKeys(flags)];
  const reading = { ...request, prefix, encoding, listsAll };
  const check = await readPreview(target, 'keys.importCheck', reading, output);
  requireImportable(check, fileName, prefix, flags, output);
  const { writes, deletes, kept, extra, revision } = check;
  output.err(noticesOf('import', check, flags));
  if (extra?.leased)
    output.err(`Kept ${countKeys(extra.leased)} with a lease that the file lacks.\n`);
  const describe = async () => planText(await withSummaries(target, id, check, listsAll), flags);
  if (flags.dryRun === true) {
    const text = flags.json ? '' : await describe();
    printDryRun(check, { json: planJson(check), text }, flags, output);
    return EXIT_OK;
  }
  requirePermitted(check);
  if (kept > 0) {
    const advice = check.file?.isCreateOnly ? '' : ' Add --overwrite to replace existing values.';
    output.err(`Skipped ${countKeys(kept)} with a different existing value.${advice}\n`);
  }
  if (folder && writes + deletes > 0 && !flags.yes) {
    const question = `This deletes ${countKeys(deletes)} and writes ${countKeys(writes)} in ${clusterName(target)}.`;
    const prompt = { plan: await describe(), question, followsInput: fileName === undefined };
    await requireConsent(prompt, flags, output);
  }
  const skipped = countUnwritten(check, flags);
  const plan = { total: writes + deletes, places: 1, done: 'written', skipped } as const;
  const input = { ...request, revision, skipErrors, fileName };
  return runOperation(target, 'keys.importRun', input, plan, flags, output);
}

/** Reports how the file was read. Throws if the file or a prefix looks like a mistake. */
function requireImportable(
  check: ImportCheck,
  name: string | undefined,
  prefix: Uint8Array,
  flags: ImportFlags,
  output: Output,
): void {
  const { total: count, faults, faultCount, folder, mismatch, extra } = check;
  const file = { ...(check.file as ImportedFile), count, faults, faultCount, name };
  reportReading(file, 'written', output);
  if (faultCount > 0) {
    const step = folder ? 'correct the file' : 'add --skip-errors to import the valid entries';
    if (!flags.skipErrors) throw invalidFile(file, `nothing was written; ${step}`);
    output.err(`Skipped: ${errorsOf(file)}\n`);
  }
  const results = [check.unjoined, ...check.sample.map(({ key }) => key)];
  checkJoin({ from: new Uint8Array(), to: prefix }, results, flags, output);
  if (folder && mismatch) throw mismatchError(mismatch, folder, flags);
  if (folder && extra?.sibling) throw siblingError(extra.sibling, folder, flags);
  if (file.isCreateOnly && check.replaces > 0) {
    const hint = importsMessage('createOnlyHint');
    throw failure('InvalidArgument', importsMessage('createOnly'), hint);
  }
}

async function* chunksOf(file: FileHandle): AsyncGenerator<Uint8Array> {
  try {
    yield* file.createReadStream({ highWaterMark: MAX_IMPORT_CHUNK_BYTES });
  } catch (error) {
    unreadable(error);
  }
}

/** How many differing keys a dry run lists in a terminal. */
const MAX_SHOWN = 20;

/** Returns the preview with only the keys that a dry run lists, each with its summary. */
async function withSummaries(
  { client, clusterId }: Target,
  id: string,
  check: ImportCheck,
  listsAll: boolean,
): Promise<ImportCheck> {
  const shown = check.sample.slice(0, listsAll ? undefined : MAX_SHOWN);
  const deferred = shown.filter(({ summary }) => summary === undefined);
  for (let at = 0; at < deferred.length; at += MAX_IMPORT_CHOICES) {
    const batch = deferred.slice(at, at + MAX_IMPORT_CHOICES);
    const keys = batch.map(({ key }) => key);
    const summaries = await client.call('keys.importSummaries', { clusterId, id, keys });
    for (const [i, one] of batch.entries()) if (summaries[i]) one.summary = summaries[i];
  }
  return { ...check, sample: shown };
}

function planText(check: ImportCheck, flags: ImportFlags): string {
  const { writes, replaces, conflicts, withoutRevision, same, kept, unreadable, revision } = check;
  const rows: [number, string][] = [
    [writes - replaces, 'new'],
    [replaces, 'with a different value, to be overwritten'],
    [kept, 'with a different value, skipped without --overwrite'],
    [
      flags.overwrite ? conflicts - withoutRevision : 0,
      'of these modified after the file was exported',
    ],
    [same, 'unchanged'],
    [unreadable, 'not compared, because this user may not read them'],
  ];
  const lines = rows.filter(([count]) => count > 0).map(([count, what]) => `  ${count} ${what}\n`);
  const keys = check.sample.map(({ key, verdict, summary }) => {
    const text = summary ? summaryText(summary) : '';
    return `${verdict === 'add' ? 'new' : 'exists'}  ${formatBytes(key, flags)}: ${text}`;
  });
  // The revision is 0 if no key was read.
  const when = revision === 0 ? '' : `, as of revision ${revision}`;
  return `${countKeys(check.total)} in the file${when}\n${lines.join('')}${keyLines(keys, writes + kept)}${deletionText(check, flags)}`;
}

function deletionText({ extra, folder }: ImportCheck, flags: ImportFlags): string {
  if (extra === undefined || folder === undefined) return '';
  const shown = listsAllKeys(flags) ? extra.sample : extra.sample.slice(0, MAX_SHOWN);
  const keys = shown.map((key) => `delete  ${formatBytes(key, flags)}`);
  const heading = `${countKeys(extra.count)} only in the cluster below ${formatBytes(folder, flags)}`;
  return `${heading}\n${keyLines(keys, extra.count)}`;
}

function planJson(check: ImportCheck): object {
  const { file, writes, replaces, conflicts, same, kept, revision, faultCount: faults } = check;
  const counts = { adds: writes - replaces, changes: replaces, conflicts, same, kept };
  const rare = { unreadable: check.unreadable || undefined, outside: check.outside || undefined };
  const { format, omitted, warnings, leased } = file ?? {};
  const deletes = check.extra?.count;
  return { format, ...counts, deletes, ...rare, revision, faults, omitted, warnings, leased };
}
