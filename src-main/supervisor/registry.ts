import { existsSync, mkdirSync } from 'node:fs';
import { readdir, rename, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errorMessage, ifMissing, systemErrorCode } from '#base/errors.ts';
import { cleanUp, sweepDiscarded } from '#base/fs/clean-up.ts';
import { retryWhileHeld } from '#base/held-file.ts';
import { Sequencer } from '#base/sequencer.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { prepareDataDir } from './data-dir.ts';
import {
  type ClusterDefinition,
  checkDefinition,
  composeDefinition,
  DEFINITION_FILE,
  type NewCluster,
  portsOf,
  readDefinition,
  writeDefinition,
} from './definition.ts';
import { supervisorError } from './errors.ts';
import { CLUSTERS_FOLDER } from './file-names.ts';
import { InstanceLock } from './instance-lock.ts';
import { nodePaths } from './layout.ts';
import { DEFAULT_NODES } from './limits.ts';
import {
  appBasePort,
  checkPorts,
  clientPortsFrom,
  findFreeBlock,
  findPeerBase,
} from './ports/ports.ts';
import { requireStopped } from './processes/require-stopped.ts';

/** The definition's name after a cluster was removed without its data. */
const REMOVED_FILE = 'cluster.removed.json';
/** The definition's name while the cluster's data is being deleted. */
const DELETED_FILE = 'cluster.deleted.json';
const MAX_ID_CHARS = 40;
const MAX_CLUSTERS = 200;

export interface BrokenCluster {
  id: string;
  error: string;
}

export interface ClusterList {
  clusters: ClusterDefinition[];
  /** Folders with an unreadable definition. They are not modified. */
  broken: BrokenCluster[];
}

/** The settings of a new cluster. The ID and any missing settings are chosen automatically. */
export type CreateCluster = Omit<NewCluster, 'id' | 'basePort'> & {
  /** The default is the first free block of ports. Given ports must be free, or belong to another saved cluster. */
  basePort?: number;
  /** Values that already select other clusters. */
  reservedIds?: readonly string[];
};

/** Runs once a new cluster has passed every check, and before anything of it is on the disk. */
type BeforeSave = (id: string) => Promise<void>;

/** Manages the local clusters of one data folder, which it locks for this process. */
export class ClusterRegistry {
  readonly dataDir: string;
  readonly #lock: InstanceLock | null;
  /** Serializes creations, because each takes a folder and ports that it has just found free. */
  readonly #creations = new Sequencer();

  private constructor(dataDir: string, lock: InstanceLock | null) {
    this.dataDir = dataDir;
    this.#lock = lock;
  }

  /** `command` names the caller if it is a short-lived command. Throws one of the DataDir errors. */
  static async open(dataDir: string, command?: string): Promise<ClusterRegistry> {
    await prepareDataDir(dataDir, 'app');
    const registry = new ClusterRegistry(dataDir, await InstanceLock.acquire(dataDir, { command }));
    await registry.#clearLeftovers();
    return registry;
  }

  /** Opens the folder without its lock. The caller must not change any cluster. Throws one of the DataDir errors. */
  static async openShared(dataDir: string): Promise<ClusterRegistry> {
    await prepareDataDir(dataDir, 'app', { isReader: true });
    return new ClusterRegistry(dataDir, null);
  }

  /** Whether another process may hold the folder and supervise its nodes. */
  get isShared(): boolean {
    return this.#lock === null;
  }

  /** Unlocks the data folder. */
  async close(): Promise<void> {
    await this.#lock?.release();
  }

  clusterDir(id: string): string {
    return clusterDirIn(this.dataDir, id);
  }

  list(): Promise<ClusterList> {
    return readClusters(this.dataDir);
  }

  /** Throws ClusterNotFound, DefinitionCorrupt or DefinitionVersion. */
  async get(id: string): Promise<ClusterDefinition> {
    const known = ((await foldersIn(this.dataDir)) ?? []).includes(id);
    const definition = known ? await readDefinition(this.clusterDir(id)) : null;
    if (definition !== null) return definition;
    throw supervisorError('ClusterNotFound', supervisorMessage('noSuchCluster', { id }));
  }

  /** Throws DefinitionInvalid, PortInUse, NoFreePorts, ClusterExists. */
  create(options: CreateCluster, beforeSave?: BeforeSave): Promise<ClusterDefinition> {
    return this.#creations.take(() => this.#create(options, beforeSave));
  }

  async #create(options: CreateCluster, beforeSave?: BeforeSave): Promise<ClusterDefinition> {
    const folders = (await foldersIn(this.dataDir)) ?? [];
    if (folders.length >= MAX_CLUSTERS) {
      const message = supervisorMessage('tooManyClusters', { count: MAX_CLUSTERS });
      throw supervisorError('DefinitionInvalid', message);
    }
    const { clusters } = await this.list();
    const saved = clusters.flatMap(portsOf);
    const id = freeId(options.name, new Set([...folders, ...(options.reservedIds ?? [])]));
    // Validate the other settings before probing any port.
    composeDefinition({ ...options, id, basePort: appBasePort(), port: undefined });
    const { nodes, port } = options;
    const taken = new Set([...saved, ...clientPortsFrom(port, nodes)]);
    // A user who sets the variable has chosen the range of the peer ports too.
    const findBase = () =>
      port === undefined || process.env.RAFTDECK_BASE_PORT
        ? findFreeBlock(nodes, appBasePort(), taken)
        : findPeerBase(nodes, port, saved);
    const basePort = options.basePort ?? (await findBase());
    const definition = composeDefinition({ ...options, id, basePort });
    // Saved clusters may take turns on a port, so only a start checks those.
    await checkPorts(definition, definition.nodes, saved);
    await beforeSave?.(id);
    this.#makeFolder(id);
    await writeDefinition(this.clusterDir(id), definition);
    return definition;
  }

  /** Creates the three-node cluster "dev" on the first run in this data folder. Returns null on later runs. */
  async createDefault(beforeSave?: BeforeSave): Promise<ClusterDefinition | null> {
    if ((await foldersIn(this.dataDir)) !== null) return null;
    return this.create({ name: 'dev', nodes: DEFAULT_NODES }, beforeSave);
  }

  async rename(id: string, name: string): Promise<ClusterDefinition> {
    const definition = checkDefinition({ ...(await this.get(id)), name });
    await writeDefinition(this.clusterDir(id), definition);
    return definition;
  }

  /**
   * Removes a cluster from the list, and deletes its folder if requested. Throws ClusterRunning if a node may still
   * be running. Files that cannot be deleted are retried the next time that the data folder is opened.
   */
  async delete(id: string, options: { deleteData: boolean }): Promise<void> {
    const definition = await this.get(id);
    const dir = this.clusterDir(id);
    for (const node of definition.nodes) await requireStopped(node.name, nodePaths(dir, node));
    // The rename comes first, so that an interrupted deletion leaves no partial cluster in the list.
    const name = options.deleteData ? DELETED_FILE : REMOVED_FILE;
    await retryWhileHeld(() => rename(join(dir, DEFINITION_FILE), join(dir, name)));
    if (options.deleteData) await deleteFolder(dir);
  }

  /** Retries the deletion of a removed cluster's data. Returns its folder if files remain. */
  async finishDeletion(id: string): Promise<string | undefined> {
    const dir = this.clusterDir(id);
    const marker = join(dir, DELETED_FILE);
    if (existsSync(marker)) await deleteFolder(dir);
    return existsSync(marker) ? dir : undefined;
  }

  /** Removes the folders of clusters that were being created or deleted when the app was killed. */
  async #clearLeftovers(): Promise<void> {
    for (const id of (await foldersIn(this.dataDir)) ?? []) {
      const dir = this.clusterDir(id);
      // `list` reports an unreadable folder.
      const names = await readdir(dir).catch(() => null);
      if (names === null) continue;
      if (names.includes(DELETED_FILE)) await deleteFolder(dir);
      // The folder has at most the temporary file of its definition.
      else if (names.every((name) => name.startsWith(`.${DEFINITION_FILE}.`))) {
        await cleanUp(dir);
        // If this was the only cluster, the next run counts as the first run again.
        await rmdir(dirname(dir)).catch(() => {});
      } else for (const name of ['.', 'nodes', 'logs']) await sweepDiscarded(join(dir, name));
    }
  }

  /** Makes both folders without a pause. A kill between them leaves what looks like a user's deletion of every cluster. */
  #makeFolder(id: string): void {
    mkdirSync(join(this.dataDir, CLUSTERS_FOLDER), { recursive: true, mode: 0o700 });
    try {
      mkdirSync(this.clusterDir(id), { mode: 0o700 });
    } catch (error) {
      if (systemErrorCode(error) !== 'EEXIST') throw error;
      const message = supervisorMessage('folderExists', { dir: this.clusterDir(id) });
      throw supervisorError('ClusterExists', message, { cause: error });
    }
  }
}

/** Lists the local clusters of a data folder, oldest first. It does not need the folder's lock. */
export async function readClusters(dataDir: string): Promise<ClusterList> {
  const clusters: ClusterDefinition[] = [];
  const broken: BrokenCluster[] = [];
  for (const id of (await foldersIn(dataDir)) ?? []) {
    try {
      const definition = await readDefinition(clusterDirIn(dataDir, id));
      if (definition === null) continue;
      if (definition.id === id) clusters.push(definition);
      else
        broken.push({ id, error: String(supervisorMessage('idMismatch', { id: definition.id })) });
    } catch (error) {
      broken.push({ id, error: errorMessage(error) });
    }
  }
  clusters.sort((a, b) => a.createdAt.localeCompare(b.createdAt));
  return { clusters, broken };
}

function clusterDirIn(dataDir: string, id: string): string {
  return join(dataDir, CLUSTERS_FOLDER, id);
}

/** Returns null if no cluster has ever been created. */
async function foldersIn(dataDir: string): Promise<string[] | null> {
  const folder = join(dataDir, CLUSTERS_FOLDER);
  const entries = await readdir(folder, { withFileTypes: true }).catch(ifMissing(null));
  return entries?.filter((entry) => entry.isDirectory()).map((entry) => entry.name) ?? null;
}

/** Deletes the marker file last, so that an interrupted or failed deletion is resumed. */
async function deleteFolder(dir: string): Promise<void> {
  const names = (await readdir(dir)).filter((name) => name !== DELETED_FILE);
  const deleted = await Promise.all(names.map((name) => cleanUp(join(dir, name))));
  if (deleted.every(Boolean)) await cleanUp(dir);
}

/** Derives a folder name from a display name ("My test" becomes "my-test"), adding a number if it is taken. */
function freeId(name: string, taken: ReadonlySet<string>): string {
  const slug = name.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  const base = slug.slice(0, MAX_ID_CHARS).replace(/^-+|-+$/g, '') || 'cluster';
  for (let i = 1; ; i++) {
    const id = i === 1 ? base : `${base}-${i}`;
    if (!taken.has(id)) return id;
  }
}
