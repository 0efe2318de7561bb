import type { ClientHost } from '#contract/clusters/client-host.ts';
import { isSecure } from './certificates.ts';
import { prepareDataDir } from './data-dir.ts';
import {
  type ClusterDefinition,
  composeDefinition,
  LOCAL_TIMING,
  readDefinition,
  writeDefinition,
} from './definition.ts';
import { supervisorError } from './errors.ts';
import { InstanceLock } from './instance-lock.ts';
import { DEFAULT_NODES } from './limits.ts';
import { checkPorts, findFreeBlock, findPeerBase, UP_BASE_PORT } from './ports/ports.ts';

/**
 * The timing that earlier releases stored for `--timing local`. The same command must still restart
 * those clusters.
 */
const FORMER_LOCAL_TIMING = { heartbeatMs: 50, electionMs: 300 };

export interface StandaloneOptions {
  /** An absolute path, which is also the cluster's folder. */
  dataDir: string;
  /** The default is the stored value, or three for a new cluster. */
  nodes?: number;
  /** The default is the stored value, or the first free block for a new cluster. */
  basePort?: number;
  /** The first client port of a new cluster, if it differs from the base port. */
  port?: number | undefined;
  /** Completes the definition of a new cluster before it is stored. */
  prepare?: (definition: ClusterDefinition) => Promise<ClusterDefinition>;
  /** Applies to a new cluster. `ClusterSupervisor.setClientHost` changes that of a stored one. */
  clientHost?: ClientHost | undefined;
  /** Missing settings take the stored values, or the defaults for a new cluster. */
  settings?: StandaloneSettings;
}

export type StandaloneSettings = Partial<
  Pick<ClusterDefinition, 'engine' | 'timing' | 'strictCapability' | 'v2Api'> & { secure: boolean }
>;

export interface Standalone {
  definition: ClusterDefinition;
  /** The caller must release the lock. */
  lock: InstanceLock;
  /** Whether the cluster was created by this call. */
  isNew: boolean;
}

/**
 * Opens the cluster in a folder of `raftdeck up`, creating it on the first run. Throws DataDir*, Definition*, PortInUse
 * or NoFreePorts. DefinitionInvalid also means that the options conflict with the stored cluster.
 */
export async function openStandalone(options: StandaloneOptions): Promise<Standalone> {
  await prepareDataDir(options.dataDir, 'up');
  const lock = await InstanceLock.acquire(options.dataDir);
  try {
    const stored = await readDefinition(options.dataDir);
    if (stored !== null) {
      const definition = await withDatabase(stored, options);
      checkSame(definition, options);
      return { definition, lock, isNew: false };
    }
    return { definition: await create(options), lock, isNew: true };
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** The database URL may change between runs, because the folder holds none of the database's data. */
async function withDatabase(
  stored: ClusterDefinition,
  { dataDir, settings }: StandaloneOptions,
): Promise<ClusterDefinition> {
  const engine = settings?.engine;
  if (engine?.kind !== 'database' || stored.engine.kind !== 'database') return stored;
  const definition = { ...stored, engine };
  await writeDefinition(dataDir, definition);
  return definition;
}

async function create(options: StandaloneOptions): Promise<ClusterDefinition> {
  const nodes = options.nodes ?? DEFAULT_NODES;
  const compose = (basePort: number) =>
    composeDefinition({
      id: 'up',
      name: 'up',
      nodes,
      basePort,
      port: options.port,
      clientHost: options.clientHost,
      ...options.settings,
    });
  const { basePort, port } = options;
  const findBase = () =>
    port === undefined ? findFreeBlock(nodes, UP_BASE_PORT) : findPeerBase(nodes, port);
  const composed = compose(basePort ?? (await findBase()));
  await checkPorts(composed);
  const definition = (await options.prepare?.(composed)) ?? composed;
  await writeDefinition(options.dataDir, definition);
  return definition;
}

/** Rejects flags that conflict with the stored cluster, because members and ports are part of its data. */
function checkSame(stored: ClusterDefinition, options: StandaloneOptions): void {
  const hint = 'Omit the flag to restart that cluster, or choose another folder with --data-dir.';
  const { dataDir, nodes, basePort } = options;
  if (nodes !== undefined && nodes !== stored.nodes.length) {
    throw supervisorError(
      'DefinitionInvalid',
      `${dataDir} holds a cluster of ${countNodes(stored.nodes.length)}, not of ${nodes}`,
      { hint },
    );
  }
  const storedBase = stored.nodes[0]?.clientPort;
  if (basePort !== undefined && basePort !== storedBase) {
    throw supervisorError(
      'DefinitionInvalid',
      `${dataDir} holds a cluster with base port ${storedBase}, not ${basePort}`,
      { hint },
    );
  }
  const settings = { ...stored, secure: isSecure(stored) };
  for (const [name, value] of Object.entries(options.settings ?? {})) {
    const kept = settings[name as keyof StandaloneSettings];
    if (isSame(value, kept)) continue;
    if (isSame(value, LOCAL_TIMING) && isSame(kept, FORMER_LOCAL_TIMING)) continue;
    throw supervisorError(
      'DefinitionInvalid',
      `${dataDir} holds a cluster with other settings: ${name} is ${JSON.stringify(kept ?? false)}`,
      { hint },
    );
  }
}

function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

function countNodes(count: number): string {
  return count === 1 ? '1 node' : `${count} nodes`;
}
