import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster } from '../fields.ts';
import type { ImportedFile } from '../keys/transfer.ts';
import { autoCompaction } from '../storage/auto-compaction.ts';
import { type FullAlarm, seedFile } from './setup.ts';
import type { ClusterSummary } from './summary.ts';

/** Calls that create and configure local clusters. */

export const clusterName = z.string().trim().min(1).max(64);

/** Rejects the name of a connection with AlreadyExists if it is the name or id of another cluster. */
export const requiresFreeName = z.boolean().optional();

const databaseUrl = z.string().trim().min(1).max(4_096);

/** ADDRESS, NAME or NAME=ADDRESS, as client-host.ts parses it. 127.0.0.1 selects the default. */
const clientHost = z.string().max(512);

/** What the nodes run: the bundled node, an installed etcd binary, or the bundled node on a SQL database. */
const engine = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('bundled') }).strict(),
  z.object({ kind: z.literal('binary'), path: z.string().trim().min(1).max(4_096) }).strict(),
  /** For example postgres://user:password@host:5432/database. The password is stored with the other secrets. */
  z.object({ kind: z.literal('database'), url: databaseUrl }).strict(),
]);

/** Heartbeat and election timeouts: tuned for one machine, etcd's defaults, or those of the Raft paper. */
export const TIMING_PRESETS = ['local', 'etcd', 'paper'] as const;
export type TimingPreset = (typeof TIMING_PRESETS)[number];

/** The settings that can change after the creation. */
const changeable = {
  /** The client port of the first node. Each further node adds 2, and peer ports are not affected. */
  port: z.number().int().min(1).max(65_535).optional(),
  quotaBytes: z.number().int().positive().optional(),
  /** etcd's flags for every node, each as NAME or NAME=VALUE. */
  flags: z.array(z.string().min(1).max(4_096)).max(128).optional(),
};

export interface LoadedSeed {
  keys: number;
  /** How a file of keys was read, with the notes of an import. Absent for a snapshot. */
  file?: ImportedFile | undefined;
}

export interface ConfiguredCluster extends ClusterSummary {
  /** The given flags that have no effect on the nodes, each with the reason. */
  ignoredFlags?: Record<string, string> | undefined;
  /** Set if the call has read a seed. */
  loadedSeed?: LoadedSeed | undefined;
  fullAlarm?: FullAlarm | undefined;
  /** Set if a reset has replaced data that had authentication enabled with data that does not. */
  hasDisabledAuth?: boolean | undefined;
}

export const localClusterInput = z
  .object({
    name: clusterName,
    nodes: z.union([z.literal(1), z.literal(3), z.literal(5), z.literal(7)]),
    basePort: z.number().int().min(1024).max(65_000).optional(),
    /** Defaults to the bundled node, unless the app was started with another engine. */
    engine: engine.optional(),
    /** Defaults to local. */
    timing: z.enum(TIMING_PRESETS).optional(),
    ...changeable,
    /** The initial data. Its path is saved, so that a reset can read it again. */
    seed: seedFile.optional(),
    autoCompaction: autoCompaction.optional(),
    /** Bundled nodes only: serve no clients until all initial members have joined. */
    strictCapability: z.boolean().optional(),
    /** Bundled nodes only: also serve the etcd v2 API. */
    v2Api: z.boolean().optional(),
    /** Enables TLS for clients and peers, with certificates generated for the cluster. Off by default. */
    secure: z.boolean().optional(),
    /** Where containers reach the nodes. By default they listen only on 127.0.0.1. */
    clientHost: clientHost.optional(),
    /** A temporary cluster, which is deleted with its data when it stops or the app quits. */
    throwAway: z.boolean().optional(),
    /** The absolute path of a snapshot to restore. */
    restoreFrom: z.string().min(1).max(4_096).optional(),
    /** The database to restore, if `restoreFrom` is an archive with several. */
    restoreEntry: z.string().min(1).max(4_096).optional(),
    /** Rejects a snapshot without a checksum with Conflict, so that the user can be asked first. */
    checkedOnly: z.boolean().optional(),
    start: z.boolean().default(true),
  })
  .strict();

export const LOCAL_CLUSTER_CALLS = {
  'clusters.createLocal': {
    input: localClusterInput,
    output: gives<ConfiguredCluster>(),
    effect: 'app',
  },
  /** Creates a cluster with the same settings on other ports. `withData` also copies the current data. */
  'clusters.clone': {
    input: inCluster({ name: clusterName, withData: z.boolean() }),
    output: gives<ClusterSummary>(),
    effect: 'read',
    cost: 'store',
    needs: 'processes',
  },
  /**
   * Enables TLS with a generated CA, and authentication with the user root. All nodes restart together, and clients
   * without a certificate are rejected afterwards.
   */
  'clusters.secure': {
    input: inCluster({}),
    output: gives<ClusterSummary>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Disables TLS and authentication, so that every client has full access. Users and roles are kept. */
  'clusters.unsecure': {
    input: inCluster({}),
    output: gives<ClusterSummary>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Switches a cluster on a database to another URL. One node tries the URL first, then the others restart. */
  'clusters.setDatabase': {
    input: inCluster({ url: databaseUrl }),
    output: gives<ClusterSummary>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Changes where containers reach the nodes. Running nodes restart together. */
  'clusters.setClientHost': {
    input: inCluster({ host: clientHost }),
    output: gives<ClusterSummary>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Changes the given settings and keeps the data. `flags` replaces all flags. Running nodes restart together. */
  'clusters.configure': {
    input: inCluster(changeable),
    output: gives<ConfiguredCluster>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Replaces all data with that of a file, or with none. The name, the addresses and the certificates stay. */
  'clusters.reset': {
    input: inCluster({
      from: seedFile.nullable(),
      /** Continues above the old revision with a compacted history, so that watchers get an error and list again. */
      raiseRevision: z.boolean().optional(),
    }),
    output: gives<ConfiguredCluster>(),
    effect: 'destroy',
    needs: 'processes',
  },
  /** Lists the processes that are connected to the cluster's nodes, except the app itself. */
  'clusters.programs': {
    input: inCluster({}),
    /** null if the operating system does not provide the list. */
    output: gives<ConnectedProgram[] | null>(),
    effect: 'read',
    cost: 'constant',
    needs: 'processes',
  },
  /** Reads the version of an etcd binary. The default is the etcd on PATH. */
  'engines.look': {
    input: z.object({ path: z.string().trim().min(1).max(4_096).optional() }).strict(),
    /** null if there is no etcd on PATH. */
    output: gives<EtcdBinary | null>(),
    effect: 'app',
  },
} as const satisfies Calls;

export interface EtcdBinary {
  path: string;
  version: string;
}

export interface ConnectedProgram {
  /** null for a process of another user or on another machine. */
  pid: number | null;
  /** Empty if unknown. */
  name: string;
  connections: number;
}
