/** Implements `raftdeck backup --node`, which saves what individual members hold before a repair changes it. */
import { cleanUp } from '#base/fs/clean-up.ts';
import { BackupFolder } from '#services/backups/backup-folder.ts';
import { SeriesRecord } from '#services/backups/series-record.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { CallError } from '../../control/client.ts';
import { listedMember, noSuchMember, surveyMembers } from '../find-member.ts';
import { countKeys } from '../keys/bulk/operation.ts';
import {
  EXIT_FAILURE,
  EXIT_OK,
  EXIT_WARNING,
  jsonLine,
  type Output,
  printError,
} from '../output/output.ts';
import { type Target, withCluster } from '../target/cluster.ts';
import {
  asFolderError,
  type BackupFlags,
  backupDeadline,
  clusterFolder,
  failureLine,
  requireSameFolder,
} from './backup.ts';
import { type Download, flawOf, writeSnapshot } from './write-snapshot.ts';

/**
 * Each member's files form a series of their own, so they neither count as backups of the cluster nor expire with
 * those. A member that fails does not keep the others from being saved.
 */
export async function backUpMembers(
  wanted: readonly string[],
  flags: BackupFlags,
  output: Output,
): Promise<number> {
  let savedId: string | undefined;
  const onSaved = ({ id }: { id: string }): void => {
    savedId = id;
  };
  const backUpAll = async (target: Target, signal: AbortSignal): Promise<number> => {
    const survey = await surveyMembers(target);
    const { cluster, clusterIdHex, nodes } = survey;
    // Creating the lost folder of the cluster's backups would hide the loss from their schedule.
    const { series } = clusterFolder(target, savedId, survey, flags.to);
    await requireSameFolder(
      await SeriesRecord.read(flags.dataDir ?? defaultDataDir(), series),
      flags,
    );
    const codes: number[] = [];
    // The app also finds a member on the other side of a split brain, which this list may lack.
    for (const name of new Set(wanted.map((one) => listedMember(nodes, one)?.name ?? one))) {
      const folder = new BackupFolder(flags.to, `${name}-of-${cluster.name}`, `${clusterIdHex}`);
      try {
        codes.push(print(await save(target, name, folder, signal), flags, output));
      } catch (error) {
        if (signal.aborted) throw error;
        const isUnknown =
          error instanceof CallError && error.messageId === 'features.unknownMember';
        const reason = isUnknown ? noSuchMember(nodes, name) : asFolderError(error, flags.to);
        if (flags.json) output.out(failureLine(reason, { node: name }));
        output.err(`No snapshot of ${name} was saved.\n`);
        printError(output, reason);
        codes.push(EXIT_FAILURE);
      }
    }
    return [EXIT_FAILURE, EXIT_WARNING].find((code) => codes.includes(code)) ?? EXIT_OK;
  };
  const deadline = backupDeadline(flags);
  try {
    return await withCluster({ ...flags, deadlines: [deadline], onSaved }, output, (target) =>
      backUpAll(target, deadline.signal),
    );
  } catch (error) {
    if (flags.json) output.out(failureLine(error));
    throw error;
  }
}

/** Keeps a damaged database too, because it is evidence. */
async function save(
  { client, clusterId }: Target,
  node: string,
  folder: BackupFolder,
  signal: AbortSignal,
): Promise<Download & { file: string }> {
  const path = await folder.prepare(Date.now());
  try {
    const download = await writeSnapshot(client, { clusterId, node }, path, signal);
    return { ...download, file: await folder.publish(path, Date.now()) };
  } finally {
    await cleanUp(path);
  }
}

/** Returns the exit code. An alarm or a lost quorum is expected during a repair, so only damage changes it. */
function print(download: Download & { file: string }, flags: BackupFlags, output: Output): number {
  const { saved, file, contents } = download;
  const flaw = flawOf(download);
  if (flaw !== null) output.err(`Warning: ${flaw}.\n`);
  const { revision = null, keys = null } = contents ?? {};
  const warnings = flaw === null ? [] : [flaw];
  if (flags.json) output.out(jsonLine({ ok: true, ...saved, file, revision, keys, warnings }));
  else {
    output.out(`Saved ${saved.bytes} bytes from ${saved.node} to ${file}\n`);
    if (keys !== null) output.out(`Verified ${countKeys(keys)} at revision ${revision}\n`);
  }
  return contents === null ? EXIT_WARNING : EXIT_OK;
}
