/** How a command lets an undo check the history for later deletions, if that needs a snapshot. */
import { formatSize } from '#common/sizes.ts';
import type { IfExpensive } from '#contract/history/replay.ts';
import type { Output } from '../../output/output.ts';
import type { Target } from '../../target/cluster.ts';
import { announceCopy } from '../expensive-replay.ts';
import { StatusLine } from './status-line.ts';

export const UNCHECKED_DELETIONS =
  'Warning: cannot check whether another client has re-created and deleted any of these keys since. The undo restores such keys too.\n';

export interface DownloadFlag {
  /** False with --no-download. */
  download?: boolean | undefined;
}

/** Sends a request for the undo `id`, and shows the size and the progress of the snapshot that it downloads. */
export function withUndoHistory<T>(
  { client, clusterId }: Target,
  { id, download }: { id: string } & DownloadFlag,
  output: Output,
  request: (ifExpensive: IfExpensive) => Promise<T>,
): Promise<T> {
  if (download === false) return request('skip');
  const status = new StatusLine(output);
  let isAnnounced = false;
  const show = ({ bytes, totalBytes }: { bytes: number; totalBytes: number }): boolean => {
    if (totalBytes === 0) return false;
    const size = formatSize(totalBytes);
    if (!isAnnounced) {
      output.err(
        `Downloading ${size} to check for later deletions. To skip that, add --no-download.\n`,
      );
    }
    isAnnounced = true;
    status.show(`${formatSize(bytes)} of ${size} downloaded`, bytes, totalBytes);
    return false;
  };
  return announceCopy(output, (ifExpensive) => {
    // The stream ends with the client. The request itself reports any failure.
    if (ifExpensive === 'copy')
      client.follow('keys.undoDownload', { clusterId, id }, show).catch(() => {});
    return request(ifExpensive);
  }).finally(() => status.clear());
}
