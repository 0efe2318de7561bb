import { type FileHandle, open } from 'node:fs/promises';
import { basename } from 'node:path';
import { CodedError } from '#base/errors.ts';
import { temporaryFile } from '#base/fs/temporary-file.ts';
import {
  type ImportCheck,
  type ImportDeletion,
  type ImportedFile,
  type ImportSample,
  MAX_IMPORT_CHOICES,
  MAX_IMPORT_CHUNK_BYTES,
} from '#contract/keys/transfer.ts';
import { importsMessage } from '#messages/imports.ts';
import { explainFullDisk, writeAt } from '#services/snapshots/files.ts';
import { EXIT_OK, type Output } from '../output/output.ts';
import { cutItems } from '../output/terminal.ts';
import { requireConsent } from '../prompt.ts';
import { type ClusterFlags, clusterName, type Target, withCluster } from '../target/cluster.ts';
import { forbiddenJson, reportDenial, requirePermitted } from './bulk/denied-plan.ts';
import { countKeys, type OperationPlan, runOperation } from './bulk/operation.ts';
import { failingLeftOut, LEFT_OUT_NOTE, listsAllKeys, moreKeys } from './bulk/plan-report.ts';
import { StatusLine } from './bulk/status-line.ts';
import { summaryText } from './changes/lines.ts';
import { formatBytes, parseArgument } from './escaping.ts';
import { errorsOf, type FileFlags, invalidFile, reportReading, unreadable } from './file-report.ts';
import { type DeletionFlags, deletionOf, requireExtraKeys } from './import-deletion.ts';
import { checkJoin } from './join-check.ts';
import { warnOfTerminating } from './kubernetes-warning.ts';
import { jsonLine } from './read.ts';

export interface ImportFlags extends ClusterFlags, DeletionFlags, FileFlags {
  json?: true;
  dryRun?: true;
  includeLeased?: true;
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
  const deletion = deletionOf(flags);
  const isPiped = file === undefined || file === '-';
  const handle = isPiped ? await spoolStandardInput() : await open(file).catch(unreadable);
  try {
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
        return await importStaged(target, { id, fileName, deletion }, flags, output);
      } finally {
        // The staged copy may contain secrets. A failure here must not hide the import's own result.
        await client.call('keys.importClose', { clusterId, id }).catch(() => {});
      }
    });
  } finally {
    await handle.close();
  }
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
  deletion: ImportDeletion | undefined;
}

async function importStaged(
  target: Target,
  { id, fileName, deletion }: StagedImport,
  flags: ImportFlags,
  output: Output,
): Promise<number> {
  const { overwrite = false, skipErrors = false } = flags;
  const except = (flags.except ?? []).map((word) => parseArgument(word, flags));
  const prefix = parseArgument(flags.to ?? '', flags);
  const { encoding, includeLeased: includesLeased } = flags;
  const listsAll = listsAllKeys(flags);
  const check = await checked(
    target,
    { id, overwrite, except, prefix, encoding, includesLeased, listsAll, deletion },
    output,
  );
  const { total: count, faults, faultCount } = check;
  const file = { ...(check.file as ImportedFile), count, faults, faultCount };
  reportReading(file, 'written', output);
  if (faultCount > 0) {
    const step = deletion ? 'correct the file' : 'add --skip-errors to import the valid entries';
    if (!skipErrors) throw invalidFile(file, `nothing was written; ${step}`);
    output.err(`Skipped: ${errorsOf(file)}\n`);
  }
  const leftOut = includesLeased ? 0 : check.leased;
  if (leftOut) output.err(`${LEFT_OUT_NOTE.replace('%', countKeys(leftOut))}\n`);
  const results = [check.unjoined, ...check.sample.map(({ key }) => key)];
  warnOfTerminating(check, output);
  checkJoin({ from: new Uint8Array(), to: prefix }, results, flags, output);
  const extra = deletion && requireExtraKeys(check, deletion, flags);
  if (extra?.leased)
    output.err(`Kept ${countKeys(extra.leased)} with a lease that the file lacks.\n`);
  if (flags.dryRun === true) {
    const overwrites = overwrite
      ? check.changes - except.length
      : Math.min(check.kept, except.length);
    if (check.file?.isCreateOnly && overwrites > 0) {
      const hint = importsMessage('createOnlyHint');
      throw new CodedError('InvalidArgument', importsMessage('createOnly'), { hint });
    }
    if (flags.json === true) output.out(jsonLine(planJson(check)));
    else {
      const sample = await describedSample(target, id, check, listsAll);
      output.out(cutItems(planText({ ...check, sample }, flags), process.stdout));
    }
    reportDenial(check, flags, output);
    return EXIT_OK;
  }
  requirePermitted(check);
  const { revision, adds, changes } = check;
  const input = {
    clusterId: target.clusterId,
    id,
    overwrite,
    except,
    revision,
    skipErrors,
    includesLeased,
    deletion,
  };
  // Without --overwrite, the keys in `except` are the ones that are overwritten.
  const chosen = overwrite ? 0 : except.length;
  const skipped = Math.max(0, check.kept - chosen);
  if (skipped > 0) {
    const advice = check.file?.isCreateOnly ? '' : ' Add --overwrite to replace existing values.';
    output.err(`Skipped ${countKeys(skipped)} with a different existing value.${advice}\n`);
  }
  const [writes, deletes] = [adds + changes + chosen, extra?.count ?? 0];
  if (deletion && writes + deletes > 0 && !flags.yes) {
    const sample = await describedSample(target, id, check, false);
    const written = `${except.length > 0 ? 'up to ' : ''}${countKeys(writes)}`;
    const question = `This deletes ${countKeys(deletes)} and writes ${written} in ${clusterName(target)}.`;
    const plan = planText({ ...check, sample }, flags);
    await requireConsent({ plan, question, followsInput: fileName === undefined }, flags, output);
  }
  const plan: OperationPlan = {
    total: writes + deletes,
    places: 1,
    done: 'written',
    skipped: skipped + failingLeftOut(leftOut, writes + deletes + check.same),
  };
  return runOperation(target, 'keys.importRun', { ...input, fileName }, plan, flags, output);
}

async function* chunksOf(file: FileHandle): AsyncGenerator<Uint8Array> {
  try {
    yield* file.createReadStream({ highWaterMark: MAX_IMPORT_CHUNK_BYTES });
  } catch (error) {
    unreadable(error);
  }
}

async function checked(
  { client, clusterId }: Target,
  input: {
    id: string;
    overwrite: boolean;
    except: Uint8Array[];
    prefix: Uint8Array;
    encoding: FileFlags['encoding'];
    includesLeased: true | undefined;
    listsAll: boolean;
    deletion: ImportDeletion | undefined;
  },
  output: Output,
): Promise<ImportCheck> {
  const status = new StatusLine(output);
  let check: ImportCheck | undefined;
  await client.follow('keys.importCheck', { clusterId, ...input }, (item) => {
    check = item;
    if (item.file === null) status.show('Reading the file', item.read, 1);
    else status.show(`Comparing ${countKeys(item.total)}`, item.scanned, item.total);
    return false;
  });
  status.clear();
  return check as ImportCheck;
}

/** How many differing keys a dry run lists in a terminal. */
const MAX_SHOWN = 20;

/** Returns the keys that a dry run lists, each with its summary. */
async function describedSample(
  { client, clusterId }: Target,
  id: string,
  { sample }: ImportCheck,
  listsAll: boolean,
): Promise<ImportSample[]> {
  const shown = listsAll ? sample : sample.slice(0, MAX_SHOWN);
  const deferred = shown.filter(({ summary }) => summary === undefined);
  for (let at = 0; at < deferred.length; at += MAX_IMPORT_CHOICES) {
    const batch = deferred.slice(at, at + MAX_IMPORT_CHOICES);
    const keys = batch.map(({ key }) => key);
    const summaries = await client.call('keys.importSummaries', { clusterId, id, keys });
    for (const [i, one] of batch.entries()) if (summaries[i]) one.summary = summaries[i];
  }
  return shown;
}

function planText(check: ImportCheck, flags: ImportFlags): string {
  const { adds, changes, conflicts, withoutRevision = 0, same, kept, revision } = check;
  const { unreadable = 0 } = check;
  const rows: [number, string][] = [
    [adds, 'new'],
    [changes, 'with a different value, to be overwritten'],
    [kept, 'with a different value, skipped without --overwrite'],
    [
      flags.overwrite ? conflicts - withoutRevision : 0,
      'of these modified after the file was exported',
    ],
    [same, 'unchanged'],
    [unreadable, 'not compared, because this user may not read them'],
  ];
  const lines = rows.filter(([count]) => count > 0).map(([count, what]) => `  ${count} ${what}\n`);
  const keys = check.sample.map(({ key, what, summary }) => {
    const text = summary ? summaryText(summary) : '';
    return `  ${what === 'add' ? 'new' : 'exists'}  ${formatBytes(key, flags)}: ${text}\n`;
  });
  const more = moreKeys(adds + changes + kept, keys.length);
  // The revision is 0 if no key was read.
  const when = revision === 0 ? '' : `, as of revision ${revision}`;
  return `${countKeys(check.total)} in the file${when}\n${lines.join('')}${keys.join('')}${more}${deletionText(check, flags)}`;
}

function deletionText({ extra }: ImportCheck, flags: ImportFlags): string {
  if (extra === undefined) return '';
  const shown = listsAllKeys(flags) ? extra.sample : extra.sample.slice(0, MAX_SHOWN);
  const keys = shown.map((key) => `  delete  ${formatBytes(key, flags)}\n`);
  const heading = `${countKeys(extra.count)} only in the cluster below ${formatBytes(extra.prefix, flags)}`;
  return `${heading}\n${keys.join('')}${moreKeys(extra.count, keys.length)}`;
}

function planJson(check: ImportCheck) {
  const { file, adds, changes, conflicts, same, kept, revision, faultCount } = check;
  const unreadable = check.unreadable || undefined;
  const figures = {
    adds,
    changes,
    conflicts,
    same,
    kept,
    deletes: check.extra?.count,
    unreadable,
    revision,
    faults: faultCount,
  };
  const { format, omitted, warnings, leased } = file ?? {};
  return { dryRun: true, format, ...figures, omitted, warnings, leased, ...forbiddenJson(check) };
}
