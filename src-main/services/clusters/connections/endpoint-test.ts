import { type Clock, systemClock } from '#base/clock.ts';
import { scoped } from '#base/disposable.ts';
import { CodedError, errorMessage, errorText, hasCode } from '#base/errors.ts';
import type { EndpointTest, ProfileInput } from '#contract/clusters/profiles.ts';
import { productOf } from '#contract/clusters/store-address.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { Access, type AccessSettings } from '#remote/access.ts';
import { isLearnerRefusal } from '#remote/auth-token.ts';
import { ClusterIdentity, type Survey } from '#remote/cluster-identity.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { type Endpoint, parseEndpoint } from '#remote/endpoint.ts';
import { isProxyWithoutEtcd, RemoteError, WrongClusterError } from '#remote/errors.ts';
import { holdsFor } from '#remote/etcd-facts.ts';
import { surveyAddresses } from '#remote/survey.ts';
import { isKubernetesStore } from '../../kubernetes/find-store.ts';
import { failure } from '../../shared/errors.ts';
import { ClusterAccess } from '../../users/access.ts';
import { testStore } from '../store-connection.ts';
import { checkPath, EndpointFailure, usesTls } from './endpoint-path.ts';

const TIMEOUT_MS = 3_000;
/** k8s-dqlite rejects an option with the status Unknown, so only the text shows the reason. */
const UNSUPPORTED = /unsupported|not supported|not implemented/i;

type EtcdTest = Omit<EndpointTest, 'endpoint' | 'error' | 'hint'>;

/** Tests whether each endpoint is a working etcd, and reports the step that fails if it is not. */
export async function testEndpoints(
  endpoints: readonly string[],
  settings: AccessSettings = {},
  etcdClusterId?: string,
  clock: Clock = systemClock,
): Promise<EndpointTest[]> {
  const store = endpoints.find(productOf);
  if (store !== undefined) return [await testStore(store, settings)];
  using access = scoped(new Access(settings));
  if (etcdClusterId !== undefined) {
    // Credentials then go only to the members of that cluster.
    access.identity = new ClusterIdentity({
      clusterId: BigInt(`0x${etcdClusterId}`),
      addresses: () => endpoints.map((endpoint) => parseEndpoint(endpoint).url),
      survey: (urls) => surveyAddresses(urls, access),
    });
  }
  const tests = await Promise.all(
    endpoints.map((endpoint) => testEndpoint(endpoint, access, clock)),
  );
  const reached = tests.filter(isEtcd).map(({ endpoint }) => endpoint);
  const { conflict } = await surveyIfSeveral(reached, access);
  if (conflict === null) return tests;
  const mixed = { ok: false, problem: 'mixedClusters', error: conflict.message } as const;
  return tests.map((test) => (isEtcd(test) ? { ...test, ...mixed } : test));
}

/**
 * Returns the cluster ID to store with a connection, or undefined if it has to be learned at first use. Throws
 * InvalidArgument if the addresses belong to different clusters, unless `mayConflict` is set.
 */
export async function clusterIdToSave(
  { endpoints, etcdClusterId }: ProfileInput,
  settings: AccessSettings,
  mayConflict = false,
): Promise<bigint | undefined> {
  if (endpoints.some(productOf)) return undefined;
  if (etcdClusterId !== undefined) return BigInt(`0x${etcdClusterId}`);
  const access = new Access(settings);
  const { clusterIds, conflict } = await surveyIfSeveral(endpoints, access).finally(() =>
    access.dispose(),
  );
  if (conflict !== null && mayConflict) return undefined;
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

async function testEndpoint(text: string, access: Access, clock: Clock): Promise<EndpointTest> {
  try {
    const endpoint = parseEndpoint(text);
    await checkPath(endpoint, access);
    return {
      endpoint: text,
      hint: null,
      error: null,
      ...(await checkEtcd(endpoint, access, clock)),
    };
  } catch (error) {
    const hint =
      error instanceof CodedError || error instanceof EndpointFailure ? error.hint : null;
    const problem = error instanceof EndpointFailure ? error.problem : 'other';
    const failed = { endpoint: text, ok: false, version: null, latencyMs: null } as const;
    return { ...failed, problem, error: errorMessage(error), hint: hint ?? null };
  }
}

async function checkEtcd(endpoint: Endpoint, access: Access, clock: Clock): Promise<EtcdTest> {
  const { url } = endpoint;
  using etcd = scoped(new EtcdConnection([url], { access }));
  try {
    const version = await readVersion(etcd, url);
    await checkUser(etcd, url);
    if (etcd.isKine) await checkKineLists(etcd);
    // The first calls included connection setup, so this call measures the round trip.
    const startedAtMs = clock.nowMs();
    const mayRead = await checkUser(etcd, url);
    const latencyMs = clock.nowMs() - startedAtMs;
    const isOff = access.tokens !== null && access.tokens.known() === null;
    const isCertificateUser = access.tokens === null && !mayRead;
    const problem = isOff ? 'authOff' : isCertificateUser ? 'certificateUser' : null;
    const user = new ClusterAccess({ etcd, clock, name: () => access.tokens?.user ?? null });
    const isStore = await isKubernetesStore(etcd, user, TIMEOUT_MS);
    const result: EtcdTest = { ok: true, version, latencyMs, problem };
    if (isStore) result.isKubernetesStore = true;
    if (etcd.isKine) result.server = 'kine';
    return result;
  } catch (error) {
    if (error instanceof EndpointFailure) throw error;
    if (await isPartialApi(etcd, error)) {
      const cause = errorText(error);
      throw new EndpointFailure('partialApi', clustersMessage('testPartialApi', { cause }));
    }
    throw await diagnoseCall(endpoint, error, access);
  }
}

/** Returns the etcd version, or null if only root may read it. The rejection still proves that etcd is running. */
async function readVersion(etcd: EtcdConnection, url: string): Promise<string | null> {
  try {
    // The default timeout is longer, and HAProxy needs three seconds to report that it cannot reach etcd.
    const { version } = await etcd.status(url);
    if (etcd.isKine) return null;
    if (!/^\d+\.\d+/.test(version))
      throw new EndpointFailure('partialApi', clustersMessage('testNoVersion'));
    // No etcd before 3.0 has this call. Xline, for example, reports 0.x.
    if (Number.parseInt(version, 10) < 3) {
      throw new EndpointFailure('partialApi', clustersMessage('testOtherProduct', { version }));
    }
    if (holdsFor('statusIsIncomplete', [[version, version]])) {
      throw new EndpointFailure('version', clustersMessage('testOldVersion', { version }));
    }
    return version;
  } catch (error) {
    if (hasCode(error, 'PermissionDenied')) return null;
    throw error;
  }
}

/** Returns whether the server has rejected a call as unsupported, although it serves the simplest read. */
async function isPartialApi(etcd: EtcdConnection, error: unknown): Promise<boolean> {
  if (!(error instanceof RemoteError) || isLearnerRefusal(error)) return false;
  if (error.code !== 'Unsupported' && !UNSUPPORTED.test(error.message)) return false;
  return etcd.range({ key: Buffer.from('health') }, { timeoutMs: TIMEOUT_MS }).then(
    () => true,
    () => false,
  );
}

async function checkKineLists(etcd: EtcdConnection): Promise<void> {
  const request = { key: Buffer.from([1]), rangeEnd: Buffer.from([2]), countOnly: true };
  await etcd.range(request, { timeoutMs: TIMEOUT_MS }).catch((error: unknown) => {
    if (!hasCode(error, 'Unsupported')) throw error;
    throw new EndpointFailure('partialApi', error.message, error.hint);
  });
}

/** Sends a read that needs a login if authentication is enabled. Returns whether the user has permission for it. */
async function checkUser(etcd: EtcdConnection, url: string): Promise<boolean> {
  const request = { key: Buffer.from([0]), limit: 1, countOnly: true, serializable: true };
  try {
    await etcd.rangeAt(url, request, { timeoutMs: TIMEOUT_MS });
    return true;
  } catch (error) {
    // PermissionDenied means that the login succeeded.
    if (!hasCode(error, 'PermissionDenied')) throw error;
    return false;
  }
}

async function diagnoseCall(
  endpoint: Endpoint,
  error: unknown,
  access: Access,
): Promise<EndpointFailure> {
  const code = error instanceof CodedError ? String(error.code) : '';
  const reason = errorMessage(error);
  if (error instanceof WrongClusterError) return new EndpointFailure('mixedClusters', reason);
  if (isLearnerRefusal(error)) return new EndpointFailure('other', reason);
  if (code === 'Unauthenticated') {
    return new EndpointFailure(access.tokens === null ? 'authRequired' : 'authFailed', reason);
  }
  // The password is stored elsewhere and could not be read.
  if (code === 'FailedPrecondition' && access.tokens !== null) {
    return new EndpointFailure('authFailed', reason);
  }
  if (!endpoint.secure && (await usesTls(endpoint, access))) {
    return new EndpointFailure('tlsExpected', reason);
  }
  if (code === 'Timeout') return new EndpointFailure('timeout', reason);
  if (code === 'NoLeader') return new EndpointFailure('other', reason);
  // A server listens on this port, but it does not speak etcd's protocol, or is a proxy that cannot reach etcd.
  const hint = error instanceof CodedError ? (error.hint ?? null) : null;
  const isBehindProxy = error instanceof RemoteError && isProxyWithoutEtcd(error);
  return new EndpointFailure(isBehindProxy ? 'other' : 'notEtcd', reason, hint);
}
