import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { systemClock } from '../../base/clock.ts';
import { CodedError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import type { AppCommand, AppInfo } from '../../contract/app/app.ts';
import type { ServerFrame } from '../../contract/wire.ts';
import { defaultDataDir } from '../../supervisor/data-dir.ts';
import type { Engine } from '../../supervisor/definition.ts';
import type { Launcher } from '../../supervisor/launcher.ts';
import { outlivesApp } from '../../supervisor/node-runtime.ts';
import { ClusterRegistry } from '../../supervisor/registry.ts';
import { ClusterLooks } from '../clusters/cluster-looks.ts';
import { ClustersService } from '../clusters/clusters.ts';
import type { SecretsOptions } from '../clusters/secrets/profile-secrets.ts';
import { sweepLeftovers } from '../keys/bulk/leftovers.ts';
import { NotesExperiments } from '../notes/experiments/service.ts';
import { loadNotes } from '../notes/notes.ts';
import { OwnNotes } from '../notes/own-notes.ts';
import { loadScenarios } from '../raft/scenarios/load.ts';
import { ScenarioService } from '../raft/scenarios/service.ts';
import { type Handlers, Session } from '../session/dispatcher.ts';
import { ClusterMarks, protectClusters } from '../session/protection.ts';
import { AppLog } from './app-log.ts';
import { Commands } from './commands.ts';
import { inWordsOfDatabase } from './database-errors.ts';
import { createHandlers } from './handlers.ts';
import { releasesOf } from './new-version.ts';
import { packageRoot } from './package-root.ts';
import { SettingsService } from './settings.ts';

export interface AppOptions extends Pick<SecretsOptions, 'keepsSecrets' | 'keychain'> {
  /** Absolute; locked for this process until the app is closed. */
  dataDir: string;
  hostKind: AppInfo['host'];
  logger: Logger;
  /** How nodes are started; child processes if absent. */
  launcher?: Launcher;
  /** What new local clusters run; the bundled node if absent. */
  engine?: Engine;
  /** Shows a folder to the user; absent where there is no desktop. */
  showFolder?: (path: string) => void;
  /**
   * A command holds the folder, which ends by itself: called again and again until then. False: it is waited for no more.
   * Absent: it is not waited for.
   */
  onBusy?: (message: string) => boolean;
  /** Brings the window to the front; absent where there is none of our own. */
  showWindow?: () => void;
}

/** The app without its window: what both hosts put a transport in front of. */
export interface App {
  openSession(send: (frame: ServerFrame) => void): Session;
  /** See ClustersService.startDefault. */
  startDefault(): Promise<void>;
  readonly settings: SettingsService;
  readonly clusters: Pick<ClustersService, 'all' | 'get' | 'list' | 'follow' | 'start' | 'stop'>;
  /** Has the pages do what was chosen in a native menu. */
  command(command: AppCommand): void;
  /**
   * Ends the sessions, stops the local nodes or leaves them running, as the settings say, gives the
   * data folder back.
   */
  close(nodes?: 'stop' | 'leave'): Promise<void>;
}

/** For the end of a command that holds the folder. */
const LOOK_AGAIN_MS = 100;
const packageSchema = z.object({ version: z.string(), homepage: z.string().optional() });

/** Throws DataDirForeign, DataDirUnwritable, DataDirInUse, DataDirBusy, DataDir. */
export async function createApp(options: AppOptions): Promise<App> {
  const { dataDir, hostKind, launcher, engine, keepsSecrets, keychain, showFolder, showWindow } =
    options;
  const root = packageRoot();
  const { version, homepage } = packageSchema.parse(
    JSON.parse(await readFile(join(root, 'package.json'), 'utf8')),
  );
  const registry = await openRegistry(options);
  try {
    const logger = await AppLog.open(dataDir, options.logger);
    await sweepLeftovers(dataDir, logger);
    const settings = await SettingsService.open(dataDir, logger);
    const readOnly = await ClusterMarks.open(dataDir, 'read-only', logger);
    const guarded = await ClusterMarks.open(dataDir, 'guarded', logger);
    const clusters = await ClustersService.open({
      registry,
      marks: { readOnly, guarded },
      looks: await ClusterLooks.open(dataDir, logger),
      logger,
      times: { clock: systemClock, wallClockMs: Date.now },
      ...(launcher === undefined ? {} : { launcher }),
      ...(engine === undefined ? {} : { engine }),
      ...(keepsSecrets === undefined ? {} : { keepsSecrets }),
      ...(keychain === undefined ? {} : { keychain }),
      ...(await givenPassphrase(process.env)),
    });
    const { platform, versions } = process;
    const info: AppInfo = {
      version,
      host: hostKind,
      platform,
      dataDir,
      isDefaultDataDir: dataDir === defaultDataDir({ ...process.env, RAFTDECK_DATA_DIR: '' }),
      nodeVersion: versions.node,
      canLeaveNodes: outlivesApp(),
      canShowFolder: showFolder !== undefined,
      releases: releasesOf(homepage),
    };
    const commands = new Commands();
    const notes = () => loadNotes(join(root, 'resources', 'notes'), logger);
    const scenarios = new ScenarioService(
      () => loadScenarios(join(root, 'resources', 'scenarios'), logger),
      { clock: systemClock, wallClockMs: Date.now },
    );
    const ownNotes = await OwnNotes.open(dataDir, logger);
    const experiments = new NotesExperiments(clusters, systemClock, logger);
    const open = createHandlers({
      ...{ info, settings, clusters, commands, log: logger },
      showFolder: () => showFolder?.(dataDir),
      showWindow: () => showWindow?.(),
      ...{ notes, ownNotes, experiments, scenarios },
    });
    const handlers: Handlers = {
      ...protectClusters(open, (id) => clusters.traits(id)),
      explain: (error, input) => {
        const { clusterId = '' } = (input ?? {}) as { clusterId?: string };
        const isOnDatabase = clusters
          .all()
          .some(({ id, monitor }) => id === clusterId && monitor.summary().store === 'database');
        return isOnDatabase ? inWordsOfDatabase(error) : error;
      },
    };
    const sessions = new Set<Session>();
    return {
      openSession(send) {
        const session = new Session(handlers, send, logger, () => sessions.delete(session));
        sessions.add(session);
        return session;
      },
      settings,
      clusters,
      command: (command) => commands.send(command),
      startDefault: () => clusters.startDefault(settings.get().startClusters),
      async close(nodes = info.canLeaveNodes ? settings.get().quitClusters : 'stop') {
        // Before its session goes: that would have a scenario put its cluster right first.
        scenarios.abandon();
        for (const session of [...sessions]) session.dispose();
        try {
          await experiments.close();
          await clusters.close(nodes);
          await scenarios.ended();
        } finally {
          await registry.close();
        }
      },
    };
  } catch (error) {
    await registry.close();
    throw error;
  }
}

/** For a service or a script: a file, since others of this machine may see variables. */
async function givenPassphrase({
  RAFTDECK_PASSPHRASE_FILE: file,
}: NodeJS.ProcessEnv): Promise<{ passphrase?: string }> {
  if (!file) return {};
  return { passphrase: (await readFile(file, 'utf8')).replace(/\r?\n$/, '') };
}

async function openRegistry({ dataDir, hostKind, onBusy }: AppOptions): Promise<ClusterRegistry> {
  // No more than its first two words: passwords may be among the others.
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
      const isBusy = error instanceof CodedError && error.code === 'DataDirBusy';
      if (!isBusy || onBusy?.(error.message) !== true) throw error;
    }
    await sleep(LOOK_AGAIN_MS);
  }
}
