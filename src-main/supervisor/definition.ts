/**
 * The stored definition of a local cluster, <clusterDir>/cluster.json:
 *
 *     { "schemaVersion": 1, "id": "dev", "name": "dev", "token": "dev-5f0c…",
 *       "engine": { "kind": "bundled" },
 *       "nodes": [{ "name": "n1", "clientPort": 24790, "peerPort": 24791,
 *                   "dataDir": "nodes/n1/data" }],
 *       "timing": { "heartbeatMs": 50, "electionMs": 600 },
 *       "quotaBytes": 2147483648, "autoCompaction": null, "snapshotCount": 10000,
 *       "createdAt": "2026-11-22T10:00:00.000Z" }
 *
 * The field `clientHost` is stored in client-host.json instead, as { "name": "host.docker.internal", "address":
 * "172.17.0.1" }. Earlier releases reject a definition with an unknown field; this way they run the cluster on 127.0.0.1.
 * For the same reason, `flags` and `seed` are stored in setup.json. Its `seedFromHere` is the seed's path relative to
 * the cluster's folder, which finds the file after both have been moved together.
 */

import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import { writeFileAtomic } from '#base/fs/atomic-file.ts';
import type { Text } from '#base/message.ts';
import { ipAddressOf } from '#common/clusters/client-host.ts';
import {
  type DatabaseUrl,
  databaseUrlError,
  splitDatabaseUrl,
} from '#common/clusters/database-url.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import type { TimingPreset } from '#contract/clusters/local.ts';
import { type SeedFile, seedFile } from '#contract/clusters/setup.ts';
import { clientHostMessage } from '#messages/client-host.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { type SupervisorErrorCode, supervisorError } from './errors.ts';
import { DEFINITION_FILE } from './file-names.ts';
import { DEFAULT_QUOTA_BYTES, MAX_NODES } from './limits.ts';
import { findSnapshotCopy } from './snapshot-copies.ts';

export { DEFINITION_FILE };

const CLIENT_HOST_FILE = 'client-host.json';
const SETUP_FILE = 'setup.json';
export const SCHEMA_VERSION = 1;
/** etcd's default since 3.6: applied entries between two snapshots. */
export const DEFAULT_SNAPSHOT_COUNT = 10_000;
/** etcd's defaults, for links with real latency. */
export const ETCD_TIMING: Timing = { heartbeatMs: 100, electionMs: 1_000 };
/**
 * On one machine a round trip takes well under a millisecond, but on a busy one the leader can wait
 * over 200 ms for a CPU. The timeout allows for that, and still permits leases of one second (1.5
 * election timeouts).
 */
export const LOCAL_TIMING: Timing = { heartbeatMs: 50, electionMs: 600 };
/** etcd requires an election timeout of at least five heartbeats. */
const MIN_ELECTION_HEARTBEATS = 5;
/** A follower waits between one and two election timeouts, so "paper" gives the Raft paper's 150 to 300 ms. */
export const TIMINGS: Readonly<Record<TimingPreset, Timing>> = {
  local: LOCAL_TIMING,
  etcd: ETCD_TIMING,
  paper: { heartbeatMs: 30, electionMs: 150 },
};

export const MAX_PORT = 65_535;
const port = z.number().int().min(1).max(MAX_PORT);

const nodeSchema = z.strictObject({
  name: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9_.-]{0,62}$/),
  clientPort: port,
  peerPort: port,
  /** A path inside the cluster's folder. It is relative, so that the folder can be moved. */
  dataDir: z
    .string()
    .min(1)
    .refine((path) => !isAbsolute(path) && !path.split(/[\\/]/).includes('..'), {
      message: 'must be inside the cluster folder',
    }),
  /** Whether the node uses TLS for clients and peers, with the certificates in the cluster's folder. */
  secure: z.boolean().optional(),
  /** With `secure`, peer connections do not use TLS yet. */
  plainPeers: z.boolean().optional(),
  /** Whether the node joined an existing cluster (--initial-cluster-state existing). */
  joins: z.boolean().optional(),
  /**
   * A membership change in progress, stored before its first step. After a crash the app checks whether the cluster
   * applied the change, and completes or reverts it. 'forcing' starts the node with --force-new-cluster.
   */
  change: z.enum(['adding', 'removing', 'removingWithData', 'forcing']).optional(),
});

const timingSchema = z
  .strictObject({
    heartbeatMs: z.number().int().min(1).max(10_000),
    electionMs: z.number().int().min(10).max(50_000),
  })
  .refine((timing) => timing.electionMs >= MIN_ELECTION_HEARTBEATS * timing.heartbeatMs, {
    message: `electionMs must be at least ${MIN_ELECTION_HEARTBEATS} times heartbeatMs`,
  });

const engineSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('bundled') }),
  z.strictObject({ kind: z.literal('binary'), path: z.string().min(1) }),
  /** Bundled nodes that store their keys in this database. The URL has no password. */
  z.strictObject({ kind: z.literal('database'), url: z.string().min(1) }),
]);

const clientHostSchema = z.strictObject({
  name: z.string().regex(/^[\w.:-]{1,253}$/),
  address: z.string().refine((text) => ipAddressOf(text) === text, 'must be an IP address'),
});

const setupSchema = z.object({
  /** The user's flags for every node, each as `--name` or `--name=value`. */
  flags: z.array(z.string()).optional(),
  /** The file that the cluster was created or restored from. */
  seed: seedFile.optional(),
});

const storedSetupSchema = setupSchema.extend({ seedFromHere: z.string().optional() });

/** The settings that each engine does not support, with the reason. */
const UNSUPPORTED: Readonly<Record<z.infer<typeof engineSchema>['kind'], Record<string, string>>> =
  {
    bundled: {},
    binary: { strictCapability: String(supervisorMessage('strictOnEtcd')) },
    database: {
      strictCapability: String(supervisorMessage('strictOnDatabase')),
      v2Api: String(supervisorMessage('v2OnDatabase')),
      throwAway: String(supervisorMessage('temporaryOnDatabase')),
      restoreFrom: String(supervisorMessage('restoreOnDatabase')),
    },
  };

export const clusterDefinitionSchema = z
  .strictObject({
    schemaVersion: z.literal(SCHEMA_VERSION),
    id: z.string().regex(/^[A-Za-z0-9_-]{1,64}$/),
    name: z.string().trim().min(1).max(64),
    /** etcd's --initial-cluster-token, which keeps the members of two clusters apart. */
    token: z.string().min(1).max(128),
    engine: engineSchema,
    nodes: z.array(nodeSchema).min(1).max(MAX_NODES),
    timing: timingSchema,
    quotaBytes: z.number().int().positive(),
    /** etcd's two flags, such as periodic and "1h", or revision and "1000". null disables auto-compaction. */
    autoCompaction: z
      .strictObject({ mode: z.enum(['periodic', 'revision']), retention: z.string().min(1) })
      .nullable(),
    snapshotCount: z.number().int().positive(),
    /** Passes --strict-capability, which only bundled nodes support. */
    strictCapability: z.boolean().optional(),
    /** Whether the nodes serve the v2 API, which etcd has up to 3.5. */
    v2Api: z.boolean().optional(),
    /** Applies only to an etcd binary. It is off by default, because it lets any web page read and write keys. */
    jsonGateway: z.boolean().optional(),
    /** Where containers reach the nodes. Without it, they listen only on 127.0.0.1. */
    clientHost: clientHostSchema.optional(),
    /** A temporary cluster is deleted when it is stopped or the app quits. */
    throwAway: z.boolean().optional(),
    /**
     * TLS and authentication are being enabled or disabled. This is stored before the first step. Every step is
     * idempotent, so the app resumes the change after a crash.
     */
    securing: z.enum(['on', 'off']).optional(),
    /** The snapshot from which the nodes' data folders have yet to be created. */
    restoreFrom: z.string().refine(isAbsolute, 'must be absolute').optional(),
    ...setupSchema.shape,
    createdAt: z.iso.datetime(),
  })
  .superRefine((definition, context) => {
    for (const [name, message] of Object.entries(UNSUPPORTED[definition.engine.kind])) {
      const isSet = Boolean(definition[name as keyof typeof definition]);
      if (isSet) context.addIssue({ code: 'custom', message, path: [name] });
    }
    const { engine, clientHost, v2Api, jsonGateway } = definition;
    if (engine.kind === 'binary' && clientHost !== undefined && (v2Api || jsonGateway)) {
      context.addIssue({ code: 'custom', message: String(clientHostMessage('etcdServesPages')) });
    }
    reportDuplicates(context, 'node name', 'name', definition.nodes, (node) => [node.name]);
    reportDuplicates(context, 'data folder', 'dataDir', definition.nodes, (n) => [n.dataDir]);
    reportDuplicates(context, 'port', 'port', definition.nodes, (n) => [n.clientPort, n.peerPort]);
  });

const HTTP_API_FLAG = /^--enable-(?:grpc-gateway|v2)(?!=(?:0|f|false)$)(?:=|$)/i;

export type ClusterDefinition = z.infer<typeof clusterDefinitionSchema>;
export type NodeDefinition = z.infer<typeof nodeSchema>;
export type Engine = z.infer<typeof engineSchema>;
export type Timing = z.infer<typeof timingSchema>;

function reportDuplicates(
  context: z.RefinementCtx,
  what: string,
  field: string,
  nodes: NodeDefinition[],
  values: (node: NodeDefinition) => (string | number)[],
): void {
  const seen = new Set<string | number>();
  nodes.forEach((node, index) => {
    for (const value of values(node)) {
      if (seen.has(value)) {
        const message = `${what} ${value} is used twice`;
        context.addIssue({ code: 'custom', message, path: ['nodes', index, field] });
      }
      seen.add(value);
    }
  });
}

/** Parses a database URL and separates its password. Throws DefinitionInvalid. */
export function databaseOf(text: string): DatabaseUrl {
  const error = databaseUrlError(text);
  if (error === null) return splitDatabaseUrl(text);
  throw supervisorError('DefinitionInvalid', error.text, {
    hint: error.hintText,
  });
}

export interface NewCluster {
  id: string;
  name: string;
  nodes: number;
  /** Node i gets client port basePort + 2i and peer port basePort + 2i + 1. */
  basePort: number;
  /** Replaces `basePort` for the client ports. */
  port?: number | undefined;
  flags?: string[] | undefined;
  seed?: SeedFile | undefined;
  engine?: Engine;
  timing?: Timing;
  quotaBytes?: number;
  autoCompaction?: ClusterDefinition['autoCompaction'];
  snapshotCount?: number;
  strictCapability?: boolean | undefined;
  v2Api?: boolean | undefined;
  /** Whether the nodes use TLS. */
  secure?: boolean;
  jsonGateway?: boolean;
  clientHost?: ClientHost | undefined;
  throwAway?: boolean;
  /** An absolute path. */
  restoreFrom?: string;
}

/** Builds and validates a new definition without writing it. Throws DefinitionInvalid. */
export function composeDefinition(options: NewCluster): ClusterDefinition {
  const isOnDatabase = options.engine?.kind === 'database';
  if (isOnDatabase && (options.timing ?? options.quotaBytes) !== undefined) {
    const message = supervisorMessage('timingOnDatabase');
    throw supervisorError('DefinitionInvalid', message);
  }
  const nodes = Array.from({ length: options.nodes }, (_, i) => ({
    name: `n${i + 1}`,
    clientPort: (options.port ?? options.basePort) + 2 * i,
    peerPort: options.basePort + 2 * i + 1,
    dataDir: `nodes/n${i + 1}/data`,
    ...(options.secure === true ? { secure: true } : {}),
  }));
  return checkNewDefinition({
    schemaVersion: SCHEMA_VERSION,
    id: options.id,
    name: options.name,
    token: newToken(options.id),
    engine: options.engine ?? { kind: 'bundled' },
    nodes,
    timing: options.timing ?? LOCAL_TIMING,
    quotaBytes: options.quotaBytes ?? DEFAULT_QUOTA_BYTES,
    autoCompaction: options.autoCompaction ?? null,
    snapshotCount: options.snapshotCount ?? DEFAULT_SNAPSHOT_COUNT,
    ...(options.strictCapability === true ? { strictCapability: true } : {}),
    ...(options.v2Api === true ? { v2Api: true } : {}),
    ...(options.jsonGateway === true ? { jsonGateway: true } : {}),
    ...(options.clientHost === undefined ? {} : { clientHost: options.clientHost }),
    ...(options.throwAway === true ? { throwAway: true } : {}),
    ...(options.restoreFrom === undefined ? {} : { restoreFrom: options.restoreFrom }),
    ...(options.flags?.length ? { flags: options.flags } : {}),
    ...(options.seed === undefined ? {} : { seed: options.seed }),
    createdAt: new Date().toISOString(),
  });
}

/** A new token gives the cluster and its members new IDs. */
export function newToken(id: string): string {
  return `${id}-${randomBytes(8).toString('hex')}`;
}

export function portsOf({ nodes }: Pick<ClusterDefinition, 'nodes'>): number[] {
  return nodes.flatMap(({ clientPort, peerPort }) => [clientPort, peerPort]);
}

/** Returns whether a user's flag would let web pages reach an etcd binary on an opened address. */
export function opensToPages({ engine, clientHost }: ClusterDefinition, flag: string): boolean {
  return engine.kind === 'binary' && clientHost !== undefined && HTTP_API_FLAG.test(flag);
}

/** Also refuses the flags that `opensToPages`. A stored definition with those still opens, and its nodes start without them. */
export function checkNewDefinition(value: unknown): ClusterDefinition {
  const definition = checkDefinition(value);
  if (!definition.flags?.some((flag) => opensToPages(definition, flag))) return definition;
  throw supervisorError('DefinitionInvalid', clientHostMessage('etcdServesPages'));
}

/** Throws DefinitionInvalid with the first validation error. */
export function checkDefinition(value: unknown): ClusterDefinition {
  const parsed = clusterDefinitionSchema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw supervisorError(
    'DefinitionInvalid',
    supervisorMessage('invalidDefinition', { cause: firstIssue(parsed.error) }),
  );
}

/**
 * Reads <clusterDir>/cluster.json, or returns null if it does not exist. Throws DefinitionCorrupt or DefinitionVersion,
 * and never repairs or overwrites the file.
 */
export async function readDefinition(clusterDir: string): Promise<ClusterDefinition | null> {
  const file = join(clusterDir, DEFINITION_FILE);
  const value = await readJson(file);
  if (value === undefined) return null;
  const version = schemaVersionOf(value);
  if (version !== null && version > SCHEMA_VERSION) {
    throw supervisorError(
      'DefinitionVersion',
      supervisorMessage('newerSchema', { file, found: version, supported: SCHEMA_VERSION }),
      { hint: supervisorMessage('upgradeHint') },
    );
  }
  const definition = {
    ...parseStored(file, clusterDefinitionSchema, value),
    ...(await readSetup(clusterDir)),
  };
  if (definition.restoreFrom !== undefined) {
    definition.restoreFrom = findSnapshotCopy(clusterDir, definition.restoreFrom);
  }
  const hostFile = join(clusterDir, CLIENT_HOST_FILE);
  const host = await readJson(hostFile);
  if (host === undefined) return definition;
  return { ...definition, clientHost: parseStored(hostFile, clientHostSchema, host) };
}

async function readSetup(clusterDir: string): Promise<z.infer<typeof setupSchema>> {
  const file = join(clusterDir, SETUP_FILE);
  const stored = (await readJson(file)) ?? {};
  const { seedFromHere, ...setup } = parseStored(file, storedSetupSchema, stored);
  const { seed } = setup;
  if (seed === undefined || seedFromHere === undefined || existsSync(seed.path)) return setup;
  const path = resolve(clusterDir, seedFromHere);
  return existsSync(path) ? { ...setup, seed: { ...seed, path } } : setup;
}

/** Returns undefined if the file does not exist. */
async function readJson(file: string): Promise<unknown> {
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch (error) {
    if (systemErrorCode(error) === 'ENOENT') return undefined;
    throw corrupt(file, errorMessage(error), error);
  }
  try {
    return JSON.parse(text);
  } catch (error) {
    throw corrupt(file, supervisorMessage('invalidJson', { details: errorMessage(error) }), error);
  }
}

function parseStored<T>(file: string, schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (!parsed.success) throw corrupt(file, firstIssue(parsed.error), parsed.error);
  return parsed.data;
}

/** Writes <clusterDir>/cluster.json atomically. The folder must exist. */
export async function writeDefinition(clusterDir: string, value: ClusterDefinition): Promise<void> {
  const { clientHost, flags, seed, ...definition } = checkDefinition(value);
  const hostFile = join(clusterDir, CLIENT_HOST_FILE);
  // In this order, an interrupted write never leaves a cluster open that should not be.
  if (clientHost === undefined) await rm(hostFile, { force: true });
  await writeFileAtomic(join(clusterDir, DEFINITION_FILE), jsonText(definition));
  if (clientHost !== undefined) await writeFileAtomic(hostFile, jsonText(clientHost));
  const setupFile = join(clusterDir, SETUP_FILE);
  const seedFromHere = seed && relative(clusterDir, seed.path);
  if ((flags ?? seed) === undefined) await rm(setupFile, { force: true });
  else await writeFileAtomic(setupFile, jsonText({ flags, seed, seedFromHere }));
}

function jsonText(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

function schemaVersionOf(value: unknown): number | null {
  if (typeof value !== 'object' || value === null || !('schemaVersion' in value)) return null;
  return typeof value.schemaVersion === 'number' ? value.schemaVersion : null;
}

function corrupt(file: string, why: Text, cause: unknown): CodedError<SupervisorErrorCode> {
  return new CodedError(
    'DefinitionCorrupt',
    supervisorMessage('corruptDefinition', { file, cause: why }),
    {
      cause,
      hint: supervisorMessage('corruptDefinitionHint'),
    },
  );
}

function firstIssue(error: z.ZodError): Text {
  const issue = error.issues[0];
  if (issue === undefined) return 'unknown problem';
  const path = issue.path.map(String).join('.');
  return path === ''
    ? issue.message
    : supervisorMessage('invalidField', { field: path, cause: issue.message });
}
