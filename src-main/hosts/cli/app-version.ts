/**
 * Keeps a command away from an app that was started before an upgrade, which lacks the newer calls and fields. A newer
 * app needs no check, because it supports the calls of every release.
 */
import { CodedError } from '#base/errors.ts';
import { isNewer } from '#base/version.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { type ContractClient, connectToApp, type WaitLimit } from '../control/client.ts';
import { packageVersion } from './version.ts';

/** The first three releases all report this version. */
const AMBIGUOUS_VERSION = '0.1.0';

const HINTS: Record<AppInfo['host'], string> = {
  electron: 'restart the app: quit it, also in the tray, and open the new version',
  browser: 'restart the app: stop "raftdeck serve" or "raftdeck app", and start it again',
  cli: 'another command is acting as the app; wait until it finishes, or restart it',
};

/** Returns the error for an app that is older than `oldest`, or null. */
export function outdatedApp(
  { version, host, dataDir }: AppInfo,
  oldest: string = packageVersion(),
): CodedError<ContractErrorCode> | null {
  if (!isNewer(oldest, version)) return null;
  const running = version === AMBIGUOUS_VERSION ? '0.3.0 or earlier' : version;
  const message = `Raftdeck ${running} is still running on ${dataDir}, but this command is from ${packageVersion()}`;
  return new CodedError('FailedPrecondition', message, { hint: HINTS[host] });
}

/**
 * Connects to the app that holds the data folder, and returns null if none listens. Throws FailedPrecondition if the
 * app is older than `oldest`, which defaults to this version.
 */
export async function connectToCurrentApp(
  dataDir: string,
  oldest?: string,
  limits?: readonly WaitLimit[],
): Promise<ContractClient | null> {
  const client = await connectToApp(dataDir, limits);
  if (client === null) return null;
  // The app may be exiting.
  const info = await client.call('app.info', {}).catch(() => null);
  client.throwIfFailed();
  const error = info && outdatedApp(info, oldest);
  if (info !== null && error === null) return client;
  client.close();
  if (error !== null) throw error;
  return null;
}
