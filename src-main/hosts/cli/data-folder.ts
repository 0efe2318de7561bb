/** Connects a command to a data folder, through the running app if there is one. A command never serves another. */

import { CodedError, hasCode } from '#base/errors.ts';
import type { AppOptions } from '#services/app/app.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { SupervisorErrorCode } from '#supervisor/errors.ts';
import { type ContractClient, clientOf, limitClient } from '../control/client.ts';
import { lineLogger } from '../security/logger.ts';
import { connectToCurrentApp } from './app-version.ts';
import type { Deadline } from './deadline.ts';

/** A starting app or one other command releases the folder or accepts connections within this time. */
const IN_USE_WAIT_MS = 10_000;
const RETRY_MS = 100;

export interface DataFolderOptions
  extends Pick<AppOptions, 'protectedElsewhere' | 'operationsDir' | 'isShared'> {
  /** An absolute path. */
  dataDir?: string;
  /** The name of a guarded cluster, which confirms destructive calls. */
  confirm?: string;
  /** Protected connections whose cluster ID matches only by coincidence. */
  distinctFrom?: string[];
  /** The app rejects every write. */
  dryRun?: true;
  /** If false, passwords given to this command's own app are not saved. */
  keepsSecrets?: boolean;
  /** They limit every wait: for the folder, for the app and for each request. */
  deadlines?: readonly Deadline[] | undefined;
  /** The oldest version of an open app that has all calls of the command. Default: this version. */
  oldestApp?: string;
}

/**
 * Runs `work` with a client of the app that holds the folder. If no app does, this process runs the services until `work`
 * finishes, and leaves the nodes running. Throws DataDir*, Timeout, Unavailable, or FailedPrecondition if the app is too old.
 */
export async function withDataFolder<T>(
  options: DataFolderOptions,
  work: (client: ContractClient, isOwn: boolean) => Promise<T>,
): Promise<T> {
  const { client, isOwn, close } = await open(options);
  client.confirm = options.confirm;
  client.distinctFrom = options.distinctFrom;
  client.dataDir = options.dataDir;
  try {
    if (options.dryRun) client.forbidWrites();
    return await work(client, isOwn);
  } catch (error) {
    client.throwIfFailed();
    throw hasCode(error, 'Unconfirmed') ? withHint(error) : error;
  } finally {
    client.close();
    await close();
  }
}

/** Like `withDataFolder`, for work that changes no saved cluster and no node's process, and so needs no lock. */
export function withSharedFolder<T>(
  options: DataFolderOptions,
  work: (client: ContractClient, isOwn: boolean) => Promise<T>,
): Promise<T> {
  return withDataFolder({ ...options, isShared: true }, work);
}

interface Opened {
  client: ContractClient;
  /** This process is the app. */
  isOwn: boolean;
  close(): Promise<void>;
}

async function open({
  dataDir = defaultDataDir(),
  keepsSecrets,
  isShared = false,
  oldestApp,
  deadlines = [],
  operationsDir,
  protectedElsewhere,
}: DataFolderOptions): Promise<Opened> {
  let deadlineMs = 0;
  let holder = '';
  for (;;) {
    const running = await connectToCurrentApp(dataDir, oldestApp, deadlines);
    if (running !== null) return { client: running, isOwn: false, close: async () => {} };
    try {
      // Imported lazily, because it is not needed if an app is running.
      const { createApp } = await import('#services/app/app.ts');
      const logger = lineLogger('error', (line) => process.stderr.write(line));
      const own = keepsSecrets === undefined ? {} : { keepsSecrets };
      const app = await createApp({
        dataDir,
        hostKind: 'cli',
        logger,
        isShared,
        operationsDir,
        protectedElsewhere,
        ...own,
      });
      const client = clientOf(app);
      for (const deadline of deadlines) limitClient(client, deadline);
      return { client, isOwn: true, close: () => app.close('leave') };
    } catch (error) {
      if (!isInUse(error)) throw error;
      const passed = deadlines.find(({ signal }) => signal.aborted);
      if (passed !== undefined) throw passed.error(error);
      // Concurrent commands hold the lock briefly, one after another, so each new holder restarts the timeout.
      if (error.message !== holder) deadlineMs = performance.now() + IN_USE_WAIT_MS;
      holder = error.message;
      if (performance.now() > deadlineMs) throw unreachable(error);
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function withHint(error: CodedError): CodedError {
  const hint = error.hint ?? 'to confirm, add --confirm with the name of the cluster';
  return new CodedError(error.code, error.message, { cause: error, hint });
}

const IN_USE: readonly string[] = ['DataDirInUse', 'DataDirBusy'];

export function isInUse(error: unknown): error is CodedError<SupervisorErrorCode> {
  return error instanceof CodedError && IN_USE.includes(error.code);
}

function unreachable(error: CodedError): CodedError {
  if (error.code === 'DataDirBusy') return error;
  return new CodedError(error.code, `${error.message}, which does not respond`, {
    cause: error,
    hint: 'use that Raftdeck instance, or close it and run this command again',
  });
}
