import { type Clock, systemClock } from '#base/clock.ts';
import { PREPARE_MODE } from '#base/data-jobs.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import { syncFolder } from '#base/fs/sync-folder.ts';
import { NEVER_PAUSED } from '#base/lease-pause.ts';
import type { Logger } from '#base/logger.ts';
import { SNAPSHOT_MODE } from '#base/snapshot-reports.ts';
import { standardOutput } from '#base/standard-stream.ts';
import { TEMPORARY_MODE } from '#base/temporary-node.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { openSecrets } from './auth/secrets.ts';
import { type ClientListener, listenForClients } from './client-listener.ts';
import { loadConfig, warnOfIgnored } from './config/load.ts';
import { isSecure, type NodeConfig } from './config.ts';
import { listenForControl, reportListening } from './control/listener.ts';
import { followSuspensions } from './control/suspension.ts';
import { Faults } from './faults/faults.ts';
import { faultyIo } from './faults/faulty-io.ts';
import { collectWhenIdle } from './idle-memory.ts';
import type { NodeIo } from './io.ts';
import { createNodeLogger } from './log.ts';
import { NodeCounters } from './metrics/node-counters.ts';
import { timedFiles } from './metrics/timed-files.ts';
import { NodeServer } from './server/node-server.ts';
import { openNode } from './server/start/bootstrap.ts';
import { exposedFolders, removeLeftovers } from './server/start/data-dir.ts';
import { systemIo } from './server/start/system-io.ts';
import { exitOnEarlySignal, stopSignal } from './stop-signal.ts';
import { CredentialFiles } from './tls/credentials.ts';
import { SecurePeers } from './tls/peers.ts';

/** Exit codes. EXIT_USAGE means that the flags or the data folder are unusable, so a restart would not help. */
export const EXIT_OK = 0;
export const EXIT_FAILURE = 1;
export const EXIT_USAGE = 2;

/** How long calls in progress may take to finish during shutdown. */
const STOP_GRACE_MS = 1_000;

/**
 * Runs one node in the foreground until SIGINT or SIGTERM, and resolves with the exit code. The caller must exit the
 * process, because a thread or a database connection could keep it alive.
 */
export async function runNode(
  args: string[],
  clock: Clock = systemClock,
  onServing?: (node: NodeServer) => void,
): Promise<number> {
  if (args[0] === TEMPORARY_MODE) {
    const { runTemporary } = await import('./temporary/main.ts');
    return runTemporary(args[1] ?? '', (flags, serving) => runNode(flags, clock, serving));
  }
  if (args[0] === SNAPSHOT_MODE) return (await import('./snapshot/main.ts')).serveSnapshot(args);
  if (args[0] === PREPARE_MODE) return (await import('./prepare/main.ts')).prepareData();
  exitOnEarlySignal();
  let config: NodeConfig | undefined;
  let logger: Logger;
  try {
    config = await loadConfig(args, process.env);
    if (config === undefined) return await flushHelp();
    logger = createNodeLogger(config.name, config.logLevel, config.logOutputs);
    warnOfIgnored(config, logger);
  } catch (error) {
    printError(error);
    return EXIT_USAGE;
  }
  try {
    return await serve(config, logger, clock, onServing);
  } catch (error) {
    logger.error('node cannot start', { reason: errorMessage(error) });
    printError(error);
    return error instanceof CodedError ? EXIT_USAGE : EXIT_FAILURE;
  }
}

async function flushHelp(): Promise<number> {
  try {
    await standardOutput().flush();
    return EXIT_OK;
  } catch (error) {
    printError(error);
    return EXIT_FAILURE;
  }
}

async function serve(
  config: NodeConfig,
  logger: Logger,
  clock: Clock,
  onServing?: (node: NodeServer) => void,
): Promise<number> {
  if (config.controlDir !== undefined) await listenForControl(config.controlDir, logger);
  const tls = await openTls(config, logger);
  if (config.databaseUrl !== undefined) {
    const { serveDatabase } = await import('./serve-database.ts');
    await serveDatabase(config.databaseUrl, {
      config,
      logger,
      clock,
      files: tls.clients,
    });
    return EXIT_OK;
  }
  const counters = new NodeCounters();
  const secrets = await openSecrets(config, clock);
  const { io, faults } = ioFor(config, clock, counters, tls.peers, logger);
  const opened = await openNode(config, io, logger);
  await tidyDataDir(config, logger);
  const failed = Promise.withResolvers<number>();
  const fail = (error: unknown) => {
    logger.error('node stopped after a fatal error', {
      reason: errorMessage(error),
      stack: error instanceof Error ? error.stack : undefined,
    });
    printError(error);
    failed.resolve(EXIT_FAILURE);
  };
  // On a full disk LMDB rejects promises that nothing handles, possibly while the node is still starting.
  const end = (error: unknown) => {
    fail(error);
    process.exit(EXIT_FAILURE);
  };
  process.once('uncaughtException', end);
  const removed = Promise.withResolvers<number>();
  const leave = () => {
    printError(new CodedError('MemberRemoved', 'this member was removed from the cluster'));
    removed.resolve(EXIT_OK);
  };
  const node = new NodeServer({
    ...io,
    config,
    opened,
    logger,
    faults,
    onFatal: fail,
    onRemoved: leave,
  });
  let listener: ClientListener | undefined;
  const stopTidying = collectWhenIdle({ clock, clearCaches: () => node.state.clearCaches() });
  try {
    await node.start();
    node.electImmediately();
    listener = await listenForClients(node, {
      config,
      member: node,
      files: tls.clients,
      secrets,
      logger,
      counters,
      clock,
    });
    reportListening(config, logger);
    onServing?.(node);
    const stopped = stopSignal(logger).then(() => EXIT_OK);
    const code = await Promise.race([failed.promise, removed.promise, stopped]);
    // After a fatal error nothing more may be written, not even during shutdown.
    if (code === EXIT_FAILURE) process.exit(code);
    return code;
  } finally {
    process.off('uncaughtException', end);
    stopTidying();
    await node.handOver();
    await listener?.stop(STOP_GRACE_MS);
    await node
      .stop()
      .catch((error: unknown) =>
        logger.error('not stopped cleanly', { reason: errorMessage(error) }),
      );
    logger.info('stopped');
  }
}

/** Loads and checks the TLS files before any data is touched. Throws TlsFile. */
async function openTls(config: NodeConfig, logger: Logger) {
  const { clientTls, peerTls, listenPeerUrls } = config;
  const listenClientUrls = [...config.listenClientUrls, ...config.listenMetricsUrls];
  const clients = new CredentialFiles(clientTls, logger);
  const peers = new SecurePeers(peerTls, logger);
  if (listenClientUrls.some(isSecure)) await clients.check();
  await peers.check();
  const plain = [
    ...(clientTls.cert === undefined ? [] : listenClientUrls),
    ...(peerTls.cert === undefined ? [] : listenPeerUrls),
  ].filter((url) => !isSecure(url));
  // Warns as etcd does, because a user who passes certificates may assume that all traffic is encrypted.
  if (plain.length > 0) logger.warn('served without TLS, since these URLs are http', { plain });
  return { clients, peers };
}

/**
 * Builds the node's I/O. With --experimental-fault-lab, the log and the peer connections pass through the injected
 * faults.
 */
function ioFor(
  config: NodeConfig,
  clock: Clock,
  counters: NodeCounters,
  tls: SecurePeers,
  logger: Logger,
): { io: NodeIo; faults: Faults | undefined } {
  const faults = config.faultLab ? new Faults(clock) : undefined;
  // A node that runs as a server treats leases as etcd does.
  const lastResumedMs =
    config.controlDir === undefined ? NEVER_PAUSED : followSuspensions(clock, logger);
  const real = systemIo(clock, counters, tls, config, lastResumedMs);
  const io = faults === undefined ? real : faultyIo(real, faults);
  // Timing wraps the faults, so that the metrics show an injected disk delay.
  const files = timedFiles(io.disk.files, counters.walSync);
  return { io: { ...io, disk: { ...io.disk, files } }, faults };
}

/** Removes files that a crash left, and warns of folders that others can read. The folder must be locked. */
async function tidyDataDir({ dataDir: dir, noSync }: NodeConfig, logger: Logger): Promise<void> {
  for (const { path, mode } of exposedFolders(dir)) {
    logger.warn('folder can be read by others; mode 0700 is recommended', { path, mode });
  }
  if (noSync) {
    logger.warn('--unsafe-no-fsync is set: a crash of the machine can lose or corrupt the data');
  } else if (!(await syncFolder(dir))) {
    logger.warn(
      'this file system cannot sync directories: a power failure may lose the newest files',
      {
        path: dir,
      },
    );
  }
  const removed = await removeLeftovers(dir, Date.now());
  if (removed.length > 0) logger.info('removed files left by a crash', { files: removed });
}

function printError(error: unknown): void {
  const cause = errorMessage(error);
  const advice = error instanceof CodedError ? error.hint : undefined;
  const text =
    advice === undefined
      ? supervisorMessage('nodeError', { cause })
      : supervisorMessage('nodeErrorWithAdvice', { cause, advice });
  process.stderr.write(`${text}\n`);
}
