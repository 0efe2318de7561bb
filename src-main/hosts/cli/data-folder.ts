/** How a command reaches the clusters of a data folder: by the app that holds it, or on its own. */
import { CodedError } from '../../base/errors.ts';
import type { ContractErrorCode } from '../../contract/errors.ts';
import { defaultDataDir } from '../../supervisor/data-dir.ts';
import type { SupervisorErrorCode } from '../../supervisor/errors.ts';
import { type ContractClient, clientOf, connectToApp } from '../control/client.ts';
import { ControlServer } from '../control/server.ts';
import { lineLogger } from '../security/logger.ts';

/** An app that is just starting, or one other command, is done within this. */
const IN_USE_WAIT_MS = 10_000;
const RETRY_MS = 100;

export interface DataFolderOptions {
  /** Absolute. */
  dataDir?: string;
  /** Name of a guarded cluster that may be harmed. */
  confirm?: string;
  /** False: passwords given to the app of this command are not written down. */
  keepsSecrets?: boolean;
  /** Others need not wait for its end: they work through this command, which ends after them. */
  isLong?: boolean;
  /** Sets up an app that this process starts, before other commands can connect to it. */
  prepare?: (client: ContractClient) => Promise<void>;
}

/**
 * Runs `work` with a client of the app that holds the folder. Where none does, this process is the
 * app for so long, and leaves the nodes running for whoever comes next. Throws DataDir*.
 */
export async function withDataFolder<T>(
  options: DataFolderOptions,
  work: (client: ContractClient, isOwn: boolean) => Promise<T>,
): Promise<T> {
  const { client, isOwn, close } = await open(options);
  client.confirm = options.confirm;
  try {
    return await work(client, isOwn);
  } catch (error) {
    throw isUnconfirmed(error) ? withHint(error) : error;
  } finally {
    client.close();
    await close();
  }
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
  isLong,
  prepare,
}: DataFolderOptions): Promise<Opened> {
  let deadlineMs = 0;
  let holder = '';
  for (;;) {
    const running = await connectToApp(dataDir);
    if (running !== null) return { client: running, isOwn: false, close: async () => {} };
    try {
      // Where an app runs, this process does not have to load one.
      const { createApp } = await import('../../services/app/app.ts');
      const logger = lineLogger('error', (line) => process.stderr.write(line));
      const own = keepsSecrets === undefined ? {} : { keepsSecrets };
      const app = await createApp({ dataDir, hostKind: 'cli', logger, ...own });
      const client = clientOf(app);
      await prepare?.(client).catch(async (error: unknown) => {
        await app.close('leave');
        throw error;
      });
      const door = isLong === true ? await ControlServer.open(app, dataDir, logger) : null;
      const close = async () => {
        await door?.close({ waits: true });
        await app.close('leave');
      };
      return { client, isOwn: true, close };
    } catch (error) {
      if (!isInUse(error)) throw error;
      // Many commands at once take their turns, each of which is short.
      if (error.message !== holder) deadlineMs = performance.now() + IN_USE_WAIT_MS;
      holder = error.message;
      if (performance.now() > deadlineMs) throw unreachable(error);
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

function isUnconfirmed(error: unknown): error is CodedError<ContractErrorCode> {
  return error instanceof CodedError && error.code === 'Unconfirmed';
}

function withHint(error: CodedError): CodedError {
  const hint = 'add --confirm with the name of the cluster, if that is what you want';
  return new CodedError(error.code, error.message, { cause: error, hint });
}

const IN_USE: readonly string[] = ['DataDirInUse', 'DataDirBusy'];

export function isInUse(error: unknown): error is CodedError<SupervisorErrorCode> {
  return error instanceof CodedError && IN_USE.includes(error.code);
}

function unreachable(error: CodedError): CodedError {
  return new CodedError(error.code, `${error.message}, which does not answer`, {
    cause: error,
    hint: 'do it in that Raftdeck, or close it and run this command again',
  });
}
