import { join } from 'node:path';
import { CodedError } from '#base/errors.ts';
import { isLeaseExpiryPaused, leasePauseFile } from '#base/lease-pause.ts';
import { loadAllCode } from '#base/load-all-code.ts';
import { parseDatabaseUrl } from '#common/clusters/database-url.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { deleteTrials } from '#services/clusters/setup/trial-node.ts';
import { localCertificates } from '#services/shared/local-access.ts';
import { resolveClientHost } from '#supervisor/client-host.ts';
import { type ClusterProcesses, ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { prepareDataDir, UP_FOLDER } from '#supervisor/data-dir.ts';
import { defaultDataDir } from '#supervisor/default-data-dir.ts';
import { findUntold } from '#supervisor/lease-holders.ts';
import { describeExit, type NodeSnapshot } from '#supervisor/node-state.ts';
import { openStandalone } from '#supervisor/standalone.ts';
import { environmentLines } from '../environment.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output, printError } from '../output/output.ts';
import { table } from '../output/table.ts';
import { Shutdown } from '../shutdown.ts';
import { clientHostJson, clientHostLines, warnIfExposed } from './client-host.ts';
import { type ClusterFlags, nodeFlagsOf, noteIgnoredVariables } from './cluster-options.ts';
import { noteMissingGateway } from './gateway-note.ts';
import type { ThrowAway } from './throw-away.ts';
import { serveUp, UP_CLUSTER } from './up-control.ts';
import { pauseLeaseExpiryIn, pauseNotice, warnOfUntold } from './up-pause.ts';
import {
  checkFlags,
  completeSetup,
  fixedSettings,
  prepareNew,
  startNodes,
  updateStored,
} from './up-setup.ts';

export interface UpOptions extends ClusterFlags {
  /** An absolute path. */
  dataDir?: string;
  nodes?: number;
  json?: true;
  pauseLeaseExpiry?: boolean;
  /** Use a temporary folder, and delete it on exit. */
  throwAway?: boolean;
}

/** Runs `raftdeck up`, a cluster in the foreground, until a signal stops it. Resolves with the exit code. */
export async function runUp(options: UpOptions, output: Output): Promise<number> {
  const settings = await fixedSettings(options);
  await noteIgnoredVariables(nodeFlagsOf(options), output);
  const { clientHost: typed } = options;
  const clientHost = typed === undefined ? undefined : await resolveClientHost(typed);
  const shutdown = new Shutdown();
  let temporary: ThrowAway | undefined;
  try {
    if (options.throwAway) temporary = await (await import('./throw-away.ts')).createThrowAway();
    const launcher = temporary?.launcher;
    const dataDir = temporary?.folder ?? options.dataDir ?? (await defaultUpDir());
    const stopping = new AbortController();
    void shutdown.requested.then(() => stopping.abort());
    const site = { dataDir, launcher, signal: stopping.signal };
    await checkFlags(site, settings, options);
    const { definition, lock, isNew } = await openStandalone({
      ...options,
      dataDir,
      clientHost,
      settings,
      port: options.port || undefined,
      prepare: (composed) => prepareNew(site, composed, options, output),
    });
    try {
      await deleteTrials(dataDir);
      if (options.pauseLeaseExpiry) pauseLeaseExpiryIn(dataDir, definition);
      const supervisor = await ClusterSupervisor.open({
        definition,
        clusterDir: dataDir,
        followLogs: false,
        ...(launcher && { launcher }),
        databasePassword: () => parseDatabaseUrl(options.databaseUrl ?? '')?.password,
      });
      if (!isNew) await updateStored(site, supervisor, options, output);
      if (typed !== undefined) await supervisor.setClientHost(clientHost);
      const stopServing = await serveUp(supervisor);
      return await superviseUntilStopped(supervisor, options, output, shutdown).finally(
        stopServing,
      );
    } finally {
      await lock.release();
    }
  } finally {
    shutdown.dispose();
    await temporary?.remove();
  }
}

/** Returns a folder inside the app's data folder, and marks that folder so that the app accepts it later. */
async function defaultUpDir(): Promise<string> {
  const parent = defaultDataDir();
  await prepareDataDir(parent, 'app');
  return join(parent, UP_FOLDER);
}

async function superviseUntilStopped(
  supervisor: ClusterSupervisor,
  options: UpOptions,
  output: Output,
  shutdown: Shutdown,
): Promise<number> {
  const startedAtMs = performance.now();
  const notices = supervisor.onChange(crashNotices(output));
  const stopping = new AbortController();
  let failure: unknown;
  try {
    const [{ waitForLeader }] = await Promise.all([
      import('./leader.ts'),
      startNodes(supervisor, output),
    ]);
    const isRequested = shutdown.requested.then(() => {
      stopping.abort();
      return null;
    });
    const overview = await Promise.race([isRequested, waitForLeader(supervisor, stopping.signal)]);
    if (overview !== null) {
      await completeSetup(supervisor, output);
      const tookMs = performance.now() - startedAtMs;
      const certificates = localCertificates(supervisor);
      const started = summary(supervisor.snapshot().nodes);
      const exposure = { ...started, certificates, clientHost: supervisor.definition.clientHost };
      warnIfExposed(exposure, output);
      noteMissingGateway(supervisor.definition, output);
      if (isLeaseExpiryPaused(leasePauseFile(supervisor.clusterDir))) {
        output.err(pauseNotice(UP_CLUSTER, supervisor.clusterDir));
      }
      await output.write(
        options.json
          ? jsonLine({ ...started, certificates, ...clientHostJson(exposure) })
          : readyText(supervisor, overview, tookMs, options.throwAway === true),
      );
      void loadAllCode();
      await Promise.race([shutdown.requested, supervisor.waitFor(failIfAllCrashed)]);
    }
  } catch (error) {
    failure = error;
  }
  notices.dispose();
  try {
    await Promise.race([supervisor.stop(), shutdown.forced.then(() => supervisor.kill())]);
  } catch (error) {
    failure ??= error;
  }
  supervisor.dispose();
  warnOfUntold(findUntold(supervisor.clusterDir), output);
  if (failure !== undefined) {
    printError(output, failure);
    return EXIT_FAILURE;
  }
  if (!shutdown.isForced) return EXIT_OK;
  output.err('raftdeck: the nodes were killed before they could shut down\n');
  return EXIT_FAILURE;
}

function failIfAllCrashed({ nodes }: ClusterProcesses): boolean {
  const last = nodes[0]?.lastExit;
  if (!nodes.every((node) => node.state === 'crashed')) return false;
  const why = last ? `; ${nodes[0]?.name} ${describeExit(last)}` : '';
  throw new CodedError('AllNodesCrashed', `all nodes have crashed and will not be restarted${why}`);
}

/** Returns a listener that reports each crash once, and whether the node will be restarted. */
function crashNotices(output: Output): (processes: ClusterProcesses) => void {
  const reported = new Map<string, number>();
  return ({ nodes }) => {
    for (const node of nodes) {
      const exit = node.lastExit;
      if (exit?.cause !== 'crash' || reported.get(node.name) === exit.atMs) continue;
      if (node.state !== 'backoff' && node.state !== 'crashed') continue;
      reported.set(node.name, exit.atMs);
      const next = node.state === 'backoff' ? 'restarting it' : 'it will not be restarted';
      const why = describeExit(exit).replaceAll('\n', ' ');
      output.err(`raftdeck: node ${node.name} ${why}; ${next}\n`);
    }
  };
}

function summary(nodes: NodeSnapshot[]) {
  return {
    endpoints: nodes.map((node) => node.clientUrl),
    nodes: nodes.map(({ name, pid, clientUrl, peerUrl, dataDir }) => ({
      name,
      pid,
      clientUrl,
      peerUrl,
      dataDir,
    })),
  };
}

function readyText(
  supervisor: ClusterSupervisor,
  { leader, term }: ClusterOverview,
  tookMs: number,
  isThrownAway: boolean,
): string {
  const { engine, clientHost } = supervisor.definition;
  const { nodes } = supervisor.snapshot();
  const isOnDatabase = engine.kind === 'database';
  const rows = nodes.map(({ name, clientUrl, peerUrl, pid }) => [
    ...[name, clientUrl, ...(isOnDatabase ? [] : [peerUrl]), String(pid ?? '-')],
    name === leader && !isOnDatabase ? `leader, term ${term}` : '',
  ]);
  const head = ['NODE', 'CLIENTS', ...(isOnDatabase ? [] : ['PEERS']), 'PID', ''];
  const location = isOnDatabase ? `Keys: ${engine.url}` : `Data: ${supervisor.clusterDir}`;
  const data = isOnDatabase ? 'the keys' : 'their data';
  const endpoints = nodes.map((node) => node.clientUrl);
  return [
    `Ready after ${(tookMs / 1_000).toFixed(1)} s. ${location}`,
    ...clientHostLines({ endpoints, clientHost }),
    '',
    table([head, ...rows], '  '),
    ...environmentLines(endpoints, localCertificates(supervisor)),
    '',
    `Ctrl-C stops the nodes and ${isThrownAway ? 'deletes' : 'keeps'} ${data}.`,
    '',
  ].join('\n');
}
