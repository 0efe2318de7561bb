import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId, inCluster, none } from '../fields.ts';
import { readAddress } from './address.ts';
import { secretFile, viaKubernetes } from './kubernetes.ts';
import { clusterName } from './local.ts';
import type { SecretFile } from './secret-file.ts';
import type { ClusterSummary } from './summary.ts';

/** How a remote cluster is reached: its endpoints, TLS, and who signs in. */

export const MAX_PEM_CHARS = 256 * 1024;
export const MAX_ENDPOINTS = 32;
export const MAX_PROFILES_CHARS = 1024 * 1024;

const endpoint = z
  .string()
  .trim()
  .refine((text) => readAddress(text) !== null, 'host:port, optionally with http:// or https://');
const endpoints = z.array(endpoint).min(1).max(MAX_ENDPOINTS);

const pem = z.string().max(MAX_PEM_CHARS);
const pemInput = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('file'), path: z.string().trim().min(1).max(4_096) }).strict(),
  z.object({ kind: z.literal('pem'), pem }).strict(),
  /** Of Kubernetes, beside the members. */
  secretFile.extend({ kind: z.literal('secret') }).strict(),
  /** What was pasted before and is kept in main. */
  z.object({ kind: z.literal('kept') }).strict(),
]);
const tls = z
  .object({
    ca: pemInput.optional(),
    cert: pemInput.optional(),
    key: pemInput.optional(),
    /** Of the key, or of a PKCS#12 file. Absent: the one that is kept. */
    passphrase: z.string().max(1_024).optional(),
    serverName: z
      .string()
      .trim()
      .regex(/^[A-Za-z0-9._:-]{1,253}$/)
      .optional(),
    skipVerify: z.boolean().default(false),
  })
  .strict();
const user = z
  .object({
    name: z.string().min(1).max(256),
    /** Absent: the one that is kept. In Kubernetes it may be secret:NAME/KEY. */
    password: z.string().max(1_024).optional(),
  })
  .strict();

const hostName = z
  .string()
  .trim()
  .regex(/^[A-Za-z0-9_][A-Za-z0-9._-]{0,252}$/);

/** How members are reached whose addresses lead nowhere from here. */
const via = z.discriminatedUnion('kind', [
  /** http:// or socks5://, a user and a password in it if it wants them. */
  z.object({ kind: z.literal('proxy'), url: z.string().trim().min(1).max(1_024) }).strict(),
  /** A host of ~/.ssh/config, user@host or ssh://user@host:port. */
  z
    .object({
      kind: z.literal('ssh'),
      host: z
        .string()
        .trim()
        .regex(/^[^-\s]\S{0,255}$/),
    })
    .strict(),
  viaKubernetes,
]);

/** etcd hangs up on whoever asks more often whether it is still there. */
export const MIN_KEEP_ALIVE_SECONDS = 5;
export const MAX_KEEP_ALIVE_SECONDS = 3_600;
export const MAX_TIMEOUT_SECONDS = 120;

const access = {
  endpoints,
  /** The cluster that the addresses are known to belong to, in hex. Absent: it is learned from them. */
  etcdClusterId: z
    .string()
    .regex(/^[0-9a-f]{1,16}$/)
    .optional(),
  tls: tls.optional(),
  user: user.optional(),
  /** Absent: directly, or by the proxy that this machine's environment names. */
  via: via.optional(),
  /** How often a connection in use is checked for being alive. Absent: 10. */
  keepAliveSeconds: z
    .number()
    .int()
    .min(MIN_KEEP_ALIVE_SECONDS)
    .max(MAX_KEEP_ALIVE_SECONDS)
    .optional(),
  /** How long a call may take; what waits shorter or longer is scaled alike. Absent: 5. */
  timeoutSeconds: z.number().int().min(1).max(MAX_TIMEOUT_SECONDS).optional(),
};

export const PROFILE_CALLS = {
  'clusters.addRemote': {
    input: z.object({ name: clusterName, ...access }).strict(),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** With the secrets that are kept of `clusterId`, where the input says so. */
  'clusters.testEndpoints': {
    input: z.object({ ...access, clusterId: clusterId.optional() }).strict(),
    output: gives<EndpointTest[]>(),
    effect: 'app',
  },
  /** The addresses that a domain's DNS names as those of an etcd. Throws NotFound, Unavailable. */
  'clusters.discover': {
    input: z.object({ domain: hostName, name: hostName.optional() }).strict(),
    output: gives<{ endpoints: string[] }>(),
    effect: 'app',
  },
  'profiles.get': {
    input: inCluster({}),
    output: gives<ProfileView>(),
    effect: 'app',
  },
  /** Replaces all of it; what is kept and not named is deleted. */
  'profiles.edit': {
    input: inCluster({ name: clusterName, ...access }),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** All of them as a file, without passwords and without what was pasted. */
  'profiles.export': {
    input: none,
    output: gives<{ text: string; count: number }>(),
    effect: 'app',
  },
  /** Adds those of a file; one whose name is taken gets another. */
  'profiles.import': {
    input: z.object({ text: z.string().max(MAX_PROFILES_CHARS) }).strict(),
    output: gives<ImportedProfiles>(),
    effect: 'app',
  },
} as const satisfies Calls;

export type ProfileInput = z.infer<(typeof PROFILE_CALLS)['clusters.addRemote']['input']>;
export type AccessInput = Omit<ProfileInput, 'name'>;
export type PemInput = z.infer<typeof pemInput>;
export type Via = z.infer<typeof via>;

/** A file's path, or that something pasted is kept. The text itself never comes back. */
export type PemView =
  | { kind: 'file'; path: string }
  | ({ kind: 'secret' } & SecretFile)
  | { kind: 'kept' };

export interface ProfileView {
  name: string;
  endpoints: string[];
  tls: {
    ca: PemView | null;
    cert: PemView | null;
    key: PemView | null;
    /** One is kept, and never comes back. */
    hasPassphrase: boolean;
    serverName: string | null;
    skipVerify: boolean;
  } | null;
  user: string | null;
  /** It is known, and never comes back. */
  hasPassword: boolean;
  /** Without the password of a proxy. */
  via: Via | null;
  /** null: as it always is. */
  keepAliveSeconds: number | null;
  timeoutSeconds: number | null;
  /** Where passwords and pasted certificates are kept. */
  secretsFile: string;
}

/** Why an endpoint cannot be used; the page says of each what to do. */
export type EndpointProblem =
  | 'access'
  /** The tunnel or the proxy, before any member was reached. */
  | 'way'
  | 'dns'
  | 'refused'
  | 'unreachable'
  | 'timeout'
  | 'tlsExpected'
  | 'plainExpected'
  | 'tlsFailed'
  | 'untrusted'
  | 'wrongName'
  | 'expired'
  | 'notYetValid'
  | 'certificateDemanded'
  | 'certificateRefused'
  | 'authRequired'
  | 'authFailed'
  /** No failure: a user was given to a cluster without authentication. */
  | 'authOff'
  /** No failure: etcd takes the client certificate's name as the user, who may not read all. */
  | 'certificateUser'
  /** The addresses of the list belong to different clusters. */
  | 'mixedClusters'
  | 'notEtcd'
  | 'version'
  | 'other';

export interface EndpointTest {
  endpoint: string;
  ok: boolean;
  version: string | null;
  latencyMs: number | null;
  problem: EndpointProblem | null;
  /** What was said there, in the words of the server or the system. */
  error: string | null;
  hint: string | null;
}

export interface ImportedProfiles {
  names: string[];
  /** Those whose password or pasted texts have to be typed in again. */
  incomplete: string[];
}
