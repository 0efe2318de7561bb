import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { clusterId, inCluster } from '../fields.ts';
import { isEndpoint, readAddress } from './address.ts';
import { secretFile, viaKubernetes } from './kubernetes.ts';
import { clusterName, requiresFreeName } from './local.ts';
import { MAX_PEM_CHARS } from './pem-limit.ts';
import { productOf, readStoreAddress } from './store-address.ts';
import type { ClusterSummary, TlsFacts } from './summary.ts';

export type { PemView } from './summary.ts';

/** Calls on the connection settings of remote clusters: endpoints, TLS, login and tunnel. */

export const MAX_ENDPOINTS = 32;
export const MAX_PROFILES_CHARS = 1024 * 1024;

const endpoint = z
  .string()
  .trim()
  .refine(
    (text) => isEndpoint(text) || readStoreAddress(text) !== null,
    'expected host:port, optionally with http:// or https://, a unix:// socket, or a zookeeper:// or consul:// address',
  );
const endpoints = z
  .array(endpoint)
  .min(1)
  .max(MAX_ENDPOINTS)
  .refine(
    (all) => all.length === 1 || !all.some(productOf),
    'a ZooKeeper or Consul address must be the only endpoint',
  );

/** Addresses that serve /metrics, as etcd's --listen-metrics-urls names them. */
export const metricsEndpoints = z
  .array(
    z
      .string()
      .trim()
      .refine(
        (text) => readAddress(text) !== null,
        'expected host:port, optionally with http:// or https://',
      ),
  )
  .max(MAX_ENDPOINTS);

const pem = z.string().max(MAX_PEM_CHARS);
const pemInput = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('file'), path: z.string().trim().min(1).max(4_096) }).strict(),
  z.object({ kind: z.literal('pem'), pem }).strict(),
  /** A Kubernetes Secret in the members' namespace. */
  secretFile.extend({ kind: z.literal('secret') }).strict(),
  /** Reuses the pasted text that the main process has stored. */
  z.object({ kind: z.literal('kept') }).strict(),
]);
const tls = z
  .object({
    ca: pemInput.optional(),
    cert: pemInput.optional(),
    key: pemInput.optional(),
    /** The passphrase of the key or PKCS#12 file. Defaults to the stored one. */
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
    /** Defaults to the stored password. With Kubernetes it may be secret:NAME/KEY. */
    password: z.string().max(1_024).optional(),
  })
  .strict();

const hostName = z
  .string()
  .trim()
  .regex(/^[A-Za-z0-9_][A-Za-z0-9._-]{0,252}$/);

/** The tunnel to members that are not routable from this machine. */
const via = z.discriminatedUnion('kind', [
  /** An http:// or socks5:// URL, optionally with a user and password. */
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

/** etcd closes connections that send keepalive pings more often than this. */
export const MIN_KEEP_ALIVE_SECONDS = 5;
export const MAX_KEEP_ALIVE_SECONDS = 3_600;
export const MAX_TIMEOUT_SECONDS = 120;

const access = {
  endpoints,
  /** The expected cluster ID in hex. If absent, it is read from the endpoints. */
  etcdClusterId: z
    .string()
    .regex(/^[0-9a-f]{1,16}$/)
    .optional(),
  tls: tls.optional(),
  user: user.optional(),
  /** If absent, connects directly or through the proxy in the environment variables. */
  via: via.optional(),
  /** The keepalive interval of a connection in use. Defaults to 10. */
  keepAliveSeconds: z
    .number()
    .int()
    .min(MIN_KEEP_ALIVE_SECONDS)
    .max(MAX_KEEP_ALIVE_SECONDS)
    .optional(),
  /** The request timeout. Other timeouts are scaled in proportion. Defaults to 5. */
  timeoutSeconds: z.number().int().min(1).max(MAX_TIMEOUT_SECONDS).optional(),
  /** For members whose client port serves no metrics. They are reached through `via`, and https:// uses `tls`. */
  metricsEndpoints: metricsEndpoints.optional(),
};

const profile = z.object({ name: clusterName, ...access }).strict();
const profileField = profile.omit({ etcdClusterId: true }).keyof();

export const PROFILE_CALLS = {
  'clusters.addRemote': {
    input: profile.extend({
      requiresFreeName,
      /** Accepts addresses that belong to different clusters, so that they can be diagnosed. No request uses them. */
      mayConflict: z.boolean().optional(),
      /**
       * The connection that this one duplicates. It supplies its protections, colour and group, and copies of the
       * secrets that the input omits, but never the password of its login.
       */
      copyOf: clusterId.optional(),
    }),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** Tests each endpoint. Secrets that the input omits are taken from the connection `clusterId`. */
  'clusters.testEndpoints': {
    input: z.object({ ...access, clusterId: clusterId.optional() }).strict(),
    output: gives<EndpointTest[]>(),
    effect: 'app',
  },
  /** Looks up the etcd endpoints in a domain's SRV records. Throws NotFound, Unavailable. */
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
  /** Replaces the profile. Stored secrets that it no longer uses are deleted. */
  'profiles.edit': {
    input: inCluster({
      ...profile.shape,
      /** Changes only these fields, so that a concurrent edit of the others is kept. */
      only: z.array(profileField).max(profileField.options.length).optional(),
      requiresFreeName,
    }),
    output: gives<ClusterSummary>(),
    effect: 'app',
  },
  /** Exports profiles with their colours and groups as a file, without passwords or pasted certificates and keys. */
  'profiles.export': {
    /** `only` is the id of one connection. By default, all are exported. */
    input: z.object({ only: clusterId.optional() }).strict(),
    output: gives<{ text: string; count: number }>(),
    effect: 'app',
  },
  /** Adds the profiles in a file. A name that is taken gets a number. */
  'profiles.import': {
    input: z
      .object({
        text: z.string().max(MAX_PROFILES_CHARS),
        /** Leaves out the connections that are already saved, and does not change those. */
        skipSaved: z.boolean().optional(),
      })
      .strict(),
    output: gives<ImportedProfiles>(),
    effect: 'app',
  },
} as const satisfies Calls;

export type ProfileInput = z.infer<typeof profile>;
export type ProfileField = z.infer<typeof profileField>;
export type AccessInput = Omit<ProfileInput, 'name'>;
export type PemInput = z.infer<typeof pemInput>;
export type Via = z.infer<typeof via>;

export interface ProfileView {
  name: string;
  endpoints: string[];
  /** `hasPassphrase`: a passphrase is stored. It is never returned. */
  tls: (TlsFacts & { hasPassphrase: boolean }) | null;
  user: string | null;
  /** A password is stored. It is never returned. */
  hasPassword: boolean;
  /** Excludes the proxy password. */
  via: Via | null;
  /** null for the default. */
  keepAliveSeconds: number | null;
  timeoutSeconds: number | null;
  metricsEndpoints: string[];
  /** The file that stores passwords and pasted certificates. */
  secretsFile: string;
}

/** Why an endpoint cannot be used. The UI has advice for each value. */
export type EndpointProblem =
  | 'access'
  /** The tunnel or proxy failed before any member was reached. */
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
  /** A warning only: a user was entered, but authentication is disabled. */
  | 'authOff'
  /** A warning only: etcd uses the client certificate's name as the user, who cannot read all keys. */
  | 'certificateUser'
  /** The addresses of the list belong to different clusters. */
  | 'mixedClusters'
  | 'notEtcd'
  /** The server is another product, which implements only part of etcd's API. */
  | 'partialApi'
  | 'version'
  | 'other';

export interface EndpointTest {
  endpoint: string;
  ok: boolean;
  version: string | null;
  latencyMs: number | null;
  /** Set if the cluster stores the objects of a Kubernetes API server. */
  isKubernetesStore?: true;
  /** Set for kine, whose `version` is null because it reports only the etcd version that it emulates. */
  server?: 'kine';
  problem: EndpointProblem | null;
  /** The error message, often from the server or the operating system. */
  error: string | null;
  hint: string | null;
}

export interface ImportedProfiles {
  names: string[];
  /** The profiles whose password or pasted certificates must be entered again. */
  incomplete: string[];
  /** The profiles that were distinct from a cluster that is missing or ambiguous here; absent if there are none. */
  lostDistinctFrom?: string[];
  /** The saved names of the connections that `skipSaved` has left out; absent if there are none. */
  skipped?: string[];
}
