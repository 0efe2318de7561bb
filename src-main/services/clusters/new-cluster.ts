import { sizeOf } from '#base/fs/file-size.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { EtcdBinary, LoadedSeed } from '#contract/clusters/local.ts';
import { setupMessage } from '#messages/setup.ts';
import { resolveClientHost } from '#supervisor/client-host.ts';
import { databaseOf, type Engine, TIMINGS } from '#supervisor/definition.ts';
import { findEtcd, inspectEtcd } from '#supervisor/etcd-binary.ts';
import { fittingQuota } from '#supervisor/limits.ts';
import type { CreateCluster } from '#supervisor/registry.ts';
import { settingsOfFlags } from '#supervisor/setup.ts';
import { failure } from '../shared/errors.ts';
import { requireAllowedFlags } from './setup/flag-trial.ts';
import { snapshotOfSeed } from './setup/seed-snapshot.ts';
import type { TrialSite } from './setup/trial-node.ts';
import { prepareRestore } from './snapshot-file.ts';

export interface NewClusterSettings extends CreateCluster {
  /** Stored with the secrets, not in the cluster definition. */
  databasePassword?: string | undefined;
}

/**
 * Validates the request as far as possible before anything is created. `defaultEngine` is the engine that the app was
 * started with. Throws InvalidArgument, NotFound.
 */
export async function newCluster(
  site: TrialSite,
  input: CallParsed<'clusters.createLocal'>,
  defaultEngine: Engine | undefined,
): Promise<NewClusterSettings> {
  const { name, nodes, timing } = input;
  const { strictCapability = false, v2Api = false, throwAway = false, secure = false } = input;
  const { engine, databasePassword } = splitPassword(
    input.engine ?? defaultEngine ?? { kind: 'bundled' },
  );
  if (engine.kind === 'binary') await inspectEtcd(engine.path);
  const timed = timing === undefined ? {} : { timing: TIMINGS[timing] };
  await requireAllowedFlags(site, { engine, secure, ...timed }, input.flags);
  return {
    name,
    nodes,
    engine,
    databasePassword,
    strictCapability,
    v2Api,
    throwAway,
    secure,
    ...(input.clientHost === undefined
      ? {}
      : { clientHost: await resolveClientHost(input.clientHost) }),
    ...timed,
    ...(input.basePort === undefined ? {} : { basePort: input.basePort }),
    ...(input.quotaBytes === undefined ? {} : { quotaBytes: input.quotaBytes }),
    ...(input.autoCompaction === undefined ? {} : { autoCompaction: input.autoCompaction }),
    ...(input.port === undefined ? {} : { port: input.port }),
    ...settingsOfFlags(input.flags, { secure }),
  };
}

type DataSource = Pick<
  CallParsed<'clusters.createLocal'>,
  'seed' | 'restoreFrom' | 'restoreEntry' | 'checkedOnly'
>;

type InitialData = Pick<CreateCluster, 'seed' | 'restoreFrom' | 'quotaBytes'> & {
  loadedSeed?: LoadedSeed | undefined;
};

/** Prepares the snapshot that a new cluster starts from. Unless the user has chosen a quota, it gets one that fits. */
export async function initialData(
  site: TrialSite,
  { restoreFrom: path, restoreEntry: entry, checkedOnly = false, seed: given }: DataSource,
  { engine = { kind: 'bundled' }, quotaBytes }: Pick<CreateCluster, 'engine' | 'quotaBytes'>,
): Promise<InitialData> {
  if (given !== undefined && path !== undefined)
    throw failure('InvalidArgument', setupMessage('seedAndSnapshot'));
  const seed = path === undefined ? given : { path, entry };
  if (seed === undefined) return {};
  const { restoreFrom, loadedSeed }: InitialData & { restoreFrom: string } = await (path ===
  undefined
    ? snapshotOfSeed(site, engine, seed)
    : prepareRestore({ ...site, path, entry, checkedOnly }));
  if (engine.kind === 'database') return { restoreFrom };
  const quota = quotaBytes ?? fittingQuota(await sizeOf(restoreFrom));
  return { seed, restoreFrom, quotaBytes: quota, loadedSeed };
}

function splitPassword(engine: Engine): { engine: Engine; databasePassword?: string | undefined } {
  if (engine.kind !== 'database') return { engine };
  const { url, password } = databaseOf(engine.url);
  return { engine: { ...engine, url }, databasePassword: password };
}

/** Inspects the etcd binary at the path, or else the one on PATH; null if there is none. Throws InvalidArgument. */
export async function inspectEngine(path: string | undefined): Promise<EtcdBinary | null> {
  const found = path ?? (await findEtcd());
  return found === null ? null : inspectEtcd(found);
}
