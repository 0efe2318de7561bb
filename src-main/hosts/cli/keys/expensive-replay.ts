/** Warns on stderr before a command makes etcd replay a history that could exhaust its memory. */

import { hasCode } from '#base/errors.ts';
import type { IfExpensive } from '#contract/history/replay.ts';
import type { Output } from '../output/output.ts';

/** Sends a request with this `ifExpensive`. A refused request has had no effect. */
type Replay<T> = (ifExpensive: IfExpensive) => Promise<T>;

export const READS_SNAPSHOT =
  'The history is too large to replay safely, so the command reads a snapshot of the database if it can.\n';

/**
 * If the app refuses the request, prints its estimate and replays anyway. A lost connection then ends the command,
 * because the replay may have killed the member.
 */
export function warnIfExpensive<T>(output: Output, replay: Replay<T>): Promise<T> {
  return replay('copy').catch((error: unknown) => {
    if (!hasCode(error, 'Expensive')) throw error;
    output.err(`Warning: ${error.message}.\n`);
    return replay('once');
  });
}

/** Like `warnIfExpensive`, but also announces the download of a snapshot, which can take a while. */
export function announceCopy<T>(output: Output, replay: Replay<T>): Promise<T> {
  return replay('refuse').catch((error: unknown) => {
    if (!hasCode(error, 'Expensive')) throw error;
    output.err(READS_SNAPSHOT);
    return warnIfExpensive(output, replay);
  });
}
