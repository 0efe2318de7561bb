/** Keeps a command away from an app of another version, whose calls and fields may differ. */
import type { CodedError } from '#base/errors.ts';
import { compareVersions, isNewer } from '#base/version.ts';
import type { AppInfo } from '#contract/app/app.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { failure } from '#remote/failure.ts';
import { type ContractClient, connectToApp, type WaitLimit } from '../control/client.ts';
import { packageVersion } from './version.ts';

const RESTART_HINTS: Record<AppInfo['host'], string> = {
  electron: 'restart the app: quit it, also in the tray, and open the new version',
  browser: 'restart the app: stop "raftdeck serve" or "raftdeck app", and start it again',
  cli: 'another command is acting as the app; wait until it finishes, or restart it',
};

const NEWER_APP_HINT = 'upgrade this installation of raftdeck, or quit the app';

/** Returns the error for an app of another version, or null. With `oldest`, that version and all later ones are accepted. */
export function incompatibleApp(
  { version, host, dataDir }: AppInfo,
  oldest?: string,
): CodedError<ContractErrorCode> | null {
  const own = packageVersion();
  const isAccepted =
    oldest === undefined ? compareVersions(version, own) === 0 : !isNewer(oldest, version);
  if (isAccepted) return null;
  const message = `Raftdeck ${version} is running on ${dataDir}, but this command is from ${own}`;
  const hint = isNewer(version, own) ? NEWER_APP_HINT : RESTART_HINTS[host];
  return failure('FailedPrecondition', message, hint);
}

/**
 * Connects to the app that holds the data folder, and returns null if none listens. Throws FailedPrecondition if the
 * app is incompatible.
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
  const error = info && incompatibleApp(info, oldest);
  if (info !== null && error === null) return client;
  client.close();
  if (error !== null) throw error;
  return null;
}
