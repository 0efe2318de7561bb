import { CodedError, errorMessage } from '../../base/errors.ts';
import type { EndpointTest, ProfileInput } from '../../contract/clusters/profiles.ts';
import { Access, type AccessSettings } from '../../remote/access.ts';
import { isLearnerRefusal } from '../../remote/auth-token.ts';
import { ClusterIdentity, type Survey } from '../../remote/cluster-identity.ts';
import { EtcdConnection } from '../../remote/connection.ts';
import { type Endpoint, parseEndpoint } from '../../remote/endpoint.ts';
import { WrongClusterError } from '../../remote/errors.ts';
import { holdsFor } from '../../remote/etcd-facts.ts';
import { surveyAddresses } from '../../remote/survey.ts';
import { failure } from '../shared/errors.ts';
import { checkPath, Finding, speaksTls } from './endpoint-path.ts';

const TIMEOUT_MS = 3_000;

/** Whether each endpoint answers as an etcd does, and if not at which step it fails. */
export async function testEndpoints(
  endpoints: readonly string[],
  settings: AccessSettings = {},
  etcdClusterId?: string,
): Promise<EndpointTest[]> {
  const access = new Access(settings);
  if (etcdClusterId !== undefined) {
    // Credentials then go only to the members of that cluster.
    access.identity = new ClusterIdentity({
      clusterId: BigInt(`0x${etcdClusterId}`),
      addresses: () => endpoints.map((endpoint) => parseEndpoint(endpoint).url),
      survey: (urls) => surveyAddresses(urls, access),
    });
  }
  try {
    const tests = await Promise.all(endpoints.map((endpoint) => testEndpoint(endpoint, access)));
    const reached = tests.filter(isEtcd).map(({ endpoint }) => endpoint);
    const { conflict } = await surveyIfSeveral(reached, access);
    if (conflict === null) return tests;
    const mixed = { ok: false, problem: 'mixedClusters', error: conflict.message } as const;
    return tests.map((test) => (isEtcd(test) ? { ...test, ...mixed } : test));
  } finally {
    access.dispose();
  }
}

/**
 * Returns the cluster ID to store with a connection, or undefined if it has to be learned at first use. Throws
 * InvalidArgument if the addresses belong to different clusters.
 */
export async function clusterIdToSave(
  { endpoints, etcdClusterId }: ProfileInput,
  settings: AccessSettings,
): Promise<bigint | undefined> {
  if (etcdClusterId !== undefined) return BigInt(`0x${etcdClusterId}`);
  const access = new Access(settings);
  const { clusterIds, conflict } = await surveyIfSeveral(endpoints, access).finally(() =>
    access.dispose(),
  );
  if (conflict !== null) throw failure('InvalidArgument', conflict.message, conflict.hint);
  return [...clusterIds.values()].find((id) => id !== 0n);
}

async function surveyIfSeveral(endpoints: readonly string[], access: Access): Promise<Survey> {
  const urls = [...new Set(endpoints.map((endpoint) => parseEndpoint(endpoint).url))];
  return urls.length < 2
    ? { clusterIds: new Map(), conflict: null }
    : surveyAddresses(urls, access);
}

function isEtcd({ ok, problem }: EndpointTest): boolean {
  return ok || problem === 'authFailed' || problem === 'authRequired';
}

async function testEndpoint(text: string, access: Access): Promise<EndpointTest> {
  try {
    const endpoint = parseEndpoint(text);
    await checkPath(endpoint, access);
    return { endpoint: text, hint: null, error: null, ...(await checkEtcd(endpoint, access)) };
  } catch (error) {
    const hint = error instanceof CodedError || error instanceof Finding ? error.hint : null;
    const problem = error instanceof Finding ? error.problem : 'other';
    const failed = { endpoint: text, ok: false, version: null, latencyMs: null } as const;
    return { ...failed, problem, error: errorMessage(error), hint: hint ?? null };
  }
}

async function checkEtcd(
  endpoint: Endpoint,
  access: Access,
): Promise<Pick<EndpointTest, 'ok' | 'version' | 'latencyMs' | 'problem'>> {
  const { url } = endpoint;
  const etcd = new EtcdConnection([url], { access });
  try {
    const version = await readVersion(etcd, url);
    await checkUser(etcd, url);
    // The first calls also made the connection; this one measures the way there and back.
    const startedAtMs = performance.now();
    const mayRead = await checkUser(etcd, url);
    const latencyMs = performance.now() - startedAtMs;
    const isOff = access.tokens !== null && access.tokens.known() === null;
    const isCertificateUser = access.tokens === null && !mayRead;
    const problem = isOff ? 'authOff' : isCertificateUser ? 'certificateUser' : null;
    return { ok: true, version, latencyMs, problem };
  } catch (error) {
    throw error instanceof Finding ? error : await judgeCall(endpoint, error, access);
  } finally {
    etcd.dispose();
  }
}

/** null where only root is told: a refusal is the answer of a living etcd. */
async function readVersion(etcd: EtcdConnection, url: string): Promise<string | null> {
  try {
    const { version } = await etcd.status(url, { timeoutMs: TIMEOUT_MS });
    if (!/^\d+\.\d+/.test(version)) throw new Finding('notEtcd', 'it gives no version of etcd');
    if (holdsFor('tellsTooLittle', [[version, version]])) {
      throw new Finding('version', `it is etcd ${version}`);
    }
    return version;
  } catch (error) {
    if (error instanceof CodedError && error.code === 'PermissionDenied') return null;
    throw error;
  }
}

/** A read that needs a user where there is authentication; whether the user may do it. */
async function checkUser(etcd: EtcdConnection, url: string): Promise<boolean> {
  const request = { key: Buffer.from([0]), limit: 1, countOnly: true, serializable: true };
  try {
    await etcd.rangeAt(url, request, { timeoutMs: TIMEOUT_MS });
    return true;
  } catch (error) {
    // A user without a role for this key is a user.
    if (!(error instanceof CodedError) || error.code !== 'PermissionDenied') throw error;
    return false;
  }
}

async function judgeCall(endpoint: Endpoint, error: unknown, access: Access): Promise<Finding> {
  const code = error instanceof CodedError ? String(error.code) : '';
  const said = errorMessage(error);
  if (error instanceof WrongClusterError) return new Finding('mixedClusters', said);
  if (isLearnerRefusal(error)) return new Finding('other', said);
  if (code === 'Unauthenticated') {
    return new Finding(access.tokens === null ? 'authRequired' : 'authFailed', said);
  }
  // The password is to be read from somewhere else, and is not there.
  if (code === 'FailedPrecondition' && access.tokens !== null) {
    return new Finding('authFailed', said);
  }
  if (!endpoint.secure && (await speaksTls(endpoint, access))) {
    return new Finding('tlsExpected', said);
  }
  if (code === 'Timeout') return new Finding('timeout', said);
  if (code === 'NoLeader') return new Finding('other', said);
  // Somebody listens there, and does not speak as etcd does.
  return new Finding('notEtcd', said);
}
