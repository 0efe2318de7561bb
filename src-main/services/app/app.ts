import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { type Clock, systemClock } from '#base/clock.ts';
import { hasCode } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { AppCommand, AppInfo } from '#contract/app/app.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { Withdrawal } from '#contract/clusters/lease-holders.ts';
import type { ProtectedCluster } from '#contract/clusters/summary.ts';
import type { ServerFrame } from '#contract/wire.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import type { Engine } from '#supervisor/definition.ts';
import type { Launcher } from '#supervisor/launcher.ts';
import { ClusterRegistry } from '#supervisor/registry.ts';
import { ClusterAppearances } from '../clusters/cluster-appearances.ts';
import { ClustersService } from '../clusters/clusters.ts';
import { protectedWithSameId } from '../clusters/protected-clusters.ts';
import { passphraseFromFile } from '../clusters/secrets/passphrase-file.ts';
import type { SecretsOptions } from '../clusters/secrets/profile-secrets.ts';
import { Workspace } from '../clusters/workspace.ts';
import { sweepLeftovers } from '../keys/bulk/leftovers.ts';
import { trackUse } from '../session/cluster-use.ts';
import { type Features, Session } from '../session/dispatcher.ts';
import { ClusterMarks, protectClusters } from '../session/protection.ts';
import { AppLog } from './app-log.ts';
import { Commands } from './commands.ts';
import { asDatabaseError } from './database-errors.ts';
import { createHandlers, type StartedServices } from './handlers.ts';
import { releasesOf } from './new-version.ts';
import { ownProgram } from './own-program.ts';
import { packageRoot } from './package-root.ts';
import { SettingsService } from './settings.ts';

export interface AppOptions extends Pick<SecretsOptions, 'keepsSecrets' | 'keychain'> {
  /** An absolute path. This process locks the folder until the app is closed. */
  dataDir: string;
  /**
   * Takes no lock, so that this process neither waits for others nor blocks them. Its clients must not change the saved
   * clusters or settings, nor start or stop nodes. It saves no secrets.
   */
  isShared?: boolean;
  /** For the private app of a command: the folder for the operations of its only cluster. */
  operationsDir?: string | undefined;
  hostKind: AppInfo['host'];
  logger: Logger;
  /** Timers and elapsed time of all services. Defaults to the system clock. */
  clock?: Clock;
  /** Starts the nodes. Defaults to child processes. */
  launcher?: Launcher;
  /** The engine of new local clusters. Defaults to the bundled node. */
  engine?: Engine;
  /** Opens a folder in the file manager. Absent without a desktop. */
  showFolder?: (path: string) => void;
  /**
   * Called repeatedly while a short-lived command holds the lock on the data folder. Return true to keep waiting.
   * Without this callback the app does not wait.
   */
  onBusy?: (message: string) => boolean;
  /** Brings the window to the front. Absent if the app has no window of its own. */
  showWindow?: () => void;
  /** For the private app of a command: lists the protected connections of the user's data folder. */
  protectedElsewhere?: (() => Promise<ProtectedCluster[]>) | undefined;
}

/** The app without a UI. Each host connects a transport to it. */
export interface App {
  openSession(send: (frame: ServerFrame) => void): Session;
  /** See ClusterStartup.startDefault. */
  startDefault(): Promise<void>;
  readonly settings: SettingsService;
  readonly clusters: Pick<
    ClustersService,
    'all' | 'get' | 'list' | 'follow' | 'start' | 'stop' | 'wake'
  >;
  /** Forwards a native menu command to the renderers. */
  command(command: AppCommand): void;
  /**
   * Closes the sessions, stops the local nodes or leaves them running according to the settings, and unlocks the data
   * folder. `onStopped` then gets the clients that were not notified of the end of a pause.
   */
  close(nodes?: 'stop' | 'leave', onStopped?: (result: Withdrawal) => void): Promise<void>;
}

/** How often to retry while a command holds the lock on the data folder. */
const LOCK_RETRY_MS = 100;
const packageSchema = z.object({ version: z.string(), homepage: z.string().optional() });

/** Throws DataDirForeign, DataDirUnwritable, DataDirInUse, DataDirBusy, DataDir. */
export async function createApp(options: AppOptions): Promise<App> {
  const { dataDir, hostKind, launcher, engine, isShared, keychain, showFolder, showWindow } =
    options;
  const keepsSecrets = isShared ? false : options.keepsSecrets;
  const root = packageRoot();
  const { version, homepage } = packageSchema.parse(
    JSON.parse(await readFile(join(root, 'package.json'), 'utf8')),
  );
  const { clock = systemClock } = options;
  const times = { clock, wallClockMs: Date.now, isOnDemand: hostKind === 'cli' };
  const registry = await (isShared
    ? ClusterRegistry.openShared(dataDir)
    : openRegistry(options, clock));
  try {
    const logger = await AppLog.open(dataDir, options.logger, isShared);
    await sweepLeftovers(dataDir, logger);
    const workspace = await Workspace.open(dataDir, logger);
    const settings = await SettingsService.open(dataDir, logger, workspace.entries);
    const readOnly = await ClusterMarks.open(dataDir, 'read-only', logger);
    const guarded = await ClusterMarks.open(dataDir, 'guarded', logger);
    const distinct = await ClusterMarks.open(dataDir, 'distinct', logger);
    const clusters = await ClustersService.open({
      registry,
      marks: { readOnly, guarded, distinct },
      appearances: await ClusterAppearances.open(dataDir, logger),
      workspace,
      protectedElsewhere: options.protectedElsewhere,
      operationsDir: options.operationsDir,
      logger,
      times,
      ...(launcher === undefined ? {} : { launcher }),
      ...(engine === undefined ? {} : { engine }),
      ...(keepsSecrets === undefined ? {} : { keepsSecrets }),
      ...(keychain === undefined ? {} : { keychain }),
      ...(await passphraseFromFile(process.env)),
    });
    const info: AppInfo = {
      version,
      host: hostKind,
      platform: process.platform,
      dataDir,
      isDefaultDataDir: dataDir === defaultDataDir({ ...process.env, RAFTDECK_DATA_DIR: '' }),
      program: ownProgram(root),
      canShowFolder: showFolder !== undefined,
      releases: releasesOf(homepage),
    };
    const commands = new Commands();
    const started: StartedServices = {};
    const services = {
      info,
      settings,
      clusters,
      commands,
      log: logger,
      showFolder: () => showFolder?.(dataDir),
      showWindow: () => showWindow?.(),
      times,
      started,
    };
    const find = createHandlers(services, (feature) =>
      protectClusters(
        trackUse(feature, (id) => clusters.find(id)?.monitor.use()),
        (id) => clusters.find(id)?.description ?? null,
        (id) => protectedWithSameId(id, clusters.all(), options.protectedElsewhere),
        (id) => clusters.identify(id),
      ),
    );
    const features: Features = {
      async find(name) {
        // The polls begin with the first client, and a long-running app records them from the start.
        if (!times.isOnDemand) await clusters.equipAll();
        return find(name);
      },
      explain: (error, input) => {
        const { clusterId = '' } = (input ?? {}) as { clusterId?: string };
        const cluster = clusters.find(clusterId)?.description;
        return cluster !== undefined && can(cluster, 'database') ? asDatabaseError(error) : error;
      },
    };
    const sessions = new Set<Session>();
    return {
      openSession(send) {
        const session = new Session(features, send, logger, () => sessions.delete(session));
        sessions.add(session);
        return session;
      },
      settings,
      clusters,
      command: (command) => commands.send(command),
      startDefault: () => clusters.startup.startDefault(settings.get().startClusters),
      async close(nodes = settings.get().quitClusters, onStopped = () => {}) {
        const { scenarios, samples, experiments } = started;
        // This comes first, because closing a session would start its scenario's cleanup and delay the exit.
        scenarios?.abandon();
        for (const session of [...sessions]) session.dispose();
        samples?.dispose();
        let withdrawal: Withdrawal;
        try {
          await experiments?.close();
          withdrawal = await clusters.close(nodes);
          await scenarios?.ended();
        } finally {
          await registry.close();
        }
        onStopped(withdrawal);
      },
    };
  } catch (error) {
    await registry.close();
    throw error;
  }
}

async function openRegistry(
  { dataDir, hostKind, onBusy }: AppOptions,
  clock: Clock,
): Promise<ClusterRegistry> {
  // Records only the first two arguments, because the others may contain passwords.
  const command = [
    'raftdeck',
    ...process.argv.slice(2, 4).filter((word) => /^[a-z-]+$/.test(word)),
  ];
  for (;;) {
    try {
      return await ClusterRegistry.open(
        dataDir,
        hostKind === 'cli' ? command.join(' ') : undefined,
      );
    } catch (error) {
      const isBusy = hasCode(error, 'DataDirBusy');
      if (!isBusy || onBusy?.(error.message) !== true) throw error;
    }
    await new Promise<void>((resolve) => clock.setTimer(LOCK_RETRY_MS, resolve));
  }
}
