/** Applies the options of `raftdeck up` to the cluster in its folder. */
import { tmpdir } from 'node:os';
import { requireAllowedFlags, tryFlags } from '#services/clusters/setup/flag-trial.ts';
import {
  disarmAfterRaise,
  isQuotaRaised,
  recordRaisedQuota,
} from '#services/clusters/setup/raised-quota.ts';
import type { TrialSite } from '#services/clusters/setup/trial-node.ts';
import { localCertificates } from '#services/shared/local-access.ts';
import { isSecure } from '#supervisor/certificates.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import {
  type ClusterDefinition,
  databaseOf,
  portsOf,
  readDefinition,
  TIMINGS,
} from '#supervisor/definition.ts';
import { supervisorError } from '#supervisor/errors.ts';
import { clientUrl } from '#supervisor/layout.ts';
import { nodesToMove } from '#supervisor/ports/peer-ports.ts';
import { checkPorts } from '#supervisor/ports/ports.ts';
import { hasSameSetup, settingsOfFlags, withSetup } from '#supervisor/setup.ts';
import { deleteUnusedSnapshots } from '#supervisor/snapshot-copies.ts';
import type { StandaloneSettings } from '#supervisor/standalone.ts';
import type { Output } from '../output/output.ts';
import {
  type ClusterFlags,
  engineOf,
  savedFlagsOf,
  seedOf,
  warnOfIgnoredFlags,
} from './cluster-options.ts';
import { reportSeed, reportStart } from './start-report.ts';

/** Returns the settings that cannot change later. Throws EngineUnusable, DefinitionInvalid. */
export async function fixedSettings(options: ClusterFlags): Promise<StandaloneSettings> {
  const settings: StandaloneSettings = {};
  const engine = await engineOf(options);
  if (engine?.kind === 'database') settings.engine = { ...engine, url: databaseOf(engine.url).url };
  else if (engine !== undefined) settings.engine = engine;
  if (options.timing !== undefined) settings.timing = TIMINGS[options.timing];
  if (options.strictCapability === true) settings.strictCapability = true;
  if (options.enableV2 === true) settings.v2Api = true;
  if (options.tls === true) settings.secure = true;
  return settings;
}

/** Names every refused flag before the cluster's folder is created. Throws DefinitionInvalid. */
export async function checkFlags(
  site: TrialSite,
  settings: StandaloneSettings,
  options: ClusterFlags & { throwAway?: boolean },
): Promise<void> {
  // A stored cluster keeps its engine. If it cannot be read, opening the folder reports why.
  const stored = await readDefinition(site.dataDir).catch(() => null);
  const current = stored === null ? settings : { ...stored, secure: isSecure(stored) };
  const dataDir = options.throwAway ? site.dataDir : tmpdir();
  await requireAllowedFlags({ ...site, dataDir }, current, savedFlagsOf(options));
}

/** Adds the flags and the seed to the definition of a new cluster. */
export async function prepareNew(
  site: TrialSite,
  composed: ClusterDefinition,
  options: ClusterFlags,
  output: Output,
): Promise<ClusterDefinition> {
  const definition = await withOptions(site, composed, options, output);
  const seed = seedOf(options);
  if (seed === undefined) return definition;
  const { initialData } = await import('#services/clusters/new-cluster.ts');
  const given = settingsOfFlags(savedFlagsOf(options), { secure: isSecure(definition) });
  const chosen = { ...given, engine: definition.engine };
  const { loadedSeed, ...data } = await initialData(site, { seed }, chosen);
  reportSeed(loadedSeed, output);
  return { ...definition, ...data };
}

/** Changes the port, the quota and the flags of a stored cluster. Its data stays, so its seed is not loaded again. */
export async function updateStored(
  site: TrialSite,
  supervisor: ClusterSupervisor,
  options: ClusterFlags,
  output: Output,
): Promise<void> {
  const stored = supervisor.definition;
  const seed = seedOf(options);
  if (seed !== undefined && seed.path !== stored.seed?.path) {
    const message = `${site.dataDir} already holds a cluster, which was not created from ${seed.path}`;
    const hint = 'Omit --seed to restart that cluster, or use --throw-away or another --data-dir.';
    throw supervisorError('DefinitionInvalid', message, { hint });
  }
  const changed = await withOptions(site, stored, options, output);
  if (changed === stored) return;
  await checkPorts(changed, changed.nodes, portsOf(stored));
  await recordRaisedQuota(supervisor.clusterDir, stored, changed);
  await supervisor.stop();
  await supervisor.redefine(changed);
}

/** Starts the nodes, and moves them off peer ports that are in use. Throws PortInUse. */
export async function startNodes(supervisor: ClusterSupervisor, output: Output): Promise<void> {
  const moving = await nodesToMove(supervisor);
  if (moving.length === 0) return supervisor.start();
  const { unlistedCluster } = await import('#services/clusters/unlisted-cluster.ts');
  const { startOnOtherPeerPorts } = await import('#services/clusters/taken-ports.ts');
  const cluster = unlistedCluster(supervisor);
  const started = startOnOtherPeerPorts(cluster, moving, () => supervisor.start());
  reportStart(await started.finally(() => cluster.disconnect()), targetOf(supervisor), output);
}

/** Returns the flags with which another command reaches the cluster. */
function targetOf(supervisor: ClusterSupervisor): string[] {
  const endpoints = ['--endpoints', supervisor.definition.nodes.map(clientUrl).join()];
  const files = localCertificates(supervisor);
  if (files === undefined) return endpoints;
  return [...endpoints, '--cacert', files.ca, '--cert', files.client, '--key', files.client];
}

/** Deletes the snapshot of a loaded seed, and disarms NOSPACE after a raise of the quota. Call it once there is a leader. */
export async function completeSetup(supervisor: ClusterSupervisor, output: Output): Promise<void> {
  const { clusterDir, definition } = supervisor;
  await deleteUnusedSnapshots(clusterDir, [definition.restoreFrom]);
  if (!isQuotaRaised(clusterDir)) return;
  const { unlistedCluster } = await import('#services/clusters/unlisted-cluster.ts');
  const cluster = unlistedCluster(supervisor);
  const fullAlarm = await disarmAfterRaise(cluster).finally(() => cluster.disconnect());
  reportStart({ fullAlarm }, targetOf(supervisor), output);
}

async function withOptions(
  site: TrialSite,
  definition: ClusterDefinition,
  options: ClusterFlags,
  output: Output,
): Promise<ClusterDefinition> {
  const flags = savedFlagsOf({ nodeFlag: definition.flags ?? [], ...options });
  const changed = withSetup(definition, { port: options.port || undefined, flags });
  const isSame = hasSameSetup(definition, changed);
  warnOfIgnoredFlags(await tryFlags(site, isSame ? undefined : changed, flags), output);
  return isSame ? definition : changed;
}
