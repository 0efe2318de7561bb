import type { Clock } from '#base/clock.ts';
import { followLeasePause, leasePauseStartMs } from '#base/lease-pause.ts';
import type { Logger } from '#base/logger.ts';
import type { Backend } from './api/backend.ts';
import type { ApiDeps } from './api/deps.ts';
import { withPrivateRpcs } from './api/private-rpcs.ts';
import { createServices } from './api/services.ts';
import type { Secrets } from './auth/types.ts';
import { type NodeConfig, parseUrl } from './config.ts';
import { JsonCalls } from './gateway/calls.ts';
import { createGateway } from './gateway/gateway.ts';
import type { NodeMetrics } from './gateway/metrics.ts';
import { V2Api } from './gateway/v2/api.ts';
import type { NodeCounters } from './metrics/node-counters.ts';
import { openLeasePause } from './pause/open.ts';
import { withdrawLongTtls } from './pause/withdrawal.ts';
import { callerAt, type RequestRecorder } from './requests/recorder.ts';
import { createH2Server } from './rpc/h2/server.ts';
import type { ListenAddress } from './rpc/listener.ts';
import { GRPC_OVERHEAD_BYTES } from './rpc/server.ts';
import type { NodeServer } from './server/node-server.ts';
import type { CredentialFiles } from './tls/credentials.ts';
import { createSecureServer } from './tls/server.ts';

/** A client that was stopped during a pause of lease expiry keeps its idle connections for this long after it. */
const SILENT_AFTER_PAUSE_MS = 20_000;

export interface ClientListener {
  stop(graceMs: number): Promise<void>;
}

/** The node as the client port sees it, whether it stores its keys with Raft or in a database. */
export interface ServedNode extends Backend, Omit<NodeMetrics, 'counters' | 'quotaBytes'> {
  readonly requests: RequestRecorder;
}

export interface ListenerDeps {
  config: NodeConfig;
  /** Set if the node stores its keys itself. The Raft view and the v2 API read its state directly. */
  member?: NodeServer;
  /** The TLS files for https URLs. */
  files: CredentialFiles;
  secrets: Secrets;
  logger: Logger;
  counters: NodeCounters;
  clock: Clock;
}

/** Serves the API and the gateway on the client ports. Rejects with PortInUse, naming the port. */
export async function listenForClients(
  node: ServedNode,
  { config, member, files, secrets, logger, counters, clock }: ListenerDeps,
): Promise<ClientListener> {
  const stopping = new AbortController();
  const { leasePauseFile } = config;
  const lastPausedMs = followLeasePause(leasePauseFile, clock);
  const leaseUse = openLeasePause(node, config, clock, logger);
  const deps: ApiDeps = {
    logger,
    clock,
    secrets,
    counters: counters.streams,
    stopping: stopping.signal,
    lastPausedMs,
    sincePauseBeganMs: () => {
      const startMs = leasePauseFile === undefined ? undefined : leasePauseStartMs(leasePauseFile);
      return startMs === undefined ? 0 : Date.now() - startMs;
    },
    leaseUse,
    watchProgressIntervalMs: config.watchProgressIntervalMs,
    // As in etcd, the leader is checked once per election timeout, and three failed checks close the stream.
    leaderCheckIntervalMs: config.electionTimeoutMs,
  };
  // Prefers HTTP/1.1: a client that offers both (a browser, curl, a monitor) wants the gateway. gRPC clients offer only
  // HTTP/2.
  const secure = { files, logger, protocols: ['http/1.1', 'h2'] };
  const recorder = node.requests;
  counters.calls.observer = recorder;
  const all = createServices(node, deps, member);
  const services = config.privateRpcs ? withPrivateRpcs(all) : all;
  const maxReceiveBytes = config.maxRequestBytes + GRPC_OVERHEAD_BYTES;
  const gateway = (calls?: JsonCalls, v2?: V2Api) =>
    createGateway(node, {
      logger,
      access: config.webAccess,
      calls,
      v2,
      metrics: () => {
        // The results are part of the next scrape, so an unmonitored node sends nothing.
        member?.probeLinks();
        return {
          leaderChanges: node.leaderChanges,
          quotaBytes: node.quotaBytes,
          proposals: node.proposals,
          roundTrips: node.roundTrips,
          isPeerConnected: node.isPeerConnected,
          snapshotTimes: node.snapshotTimes,
          ...(node.database === undefined ? {} : { database: node.database }),
          counters,
        };
      },
    });
  const forCalls = { logger, counts: counters.calls, maxReceiveBytes };
  const shared = {
    ...forCalls,
    secureServer: (serve: Parameters<typeof createSecureServer>[1]) =>
      createSecureServer(secure, serve),
    maxStreamsPerConnection: config.maxConcurrentStreams,
    minPingIntervalMs: config.minPingIntervalMs,
    keepalive: config.keepalive,
    keepsSilent: () => lastPausedMs() > clock.nowMs() - SILENT_AFTER_PAUSE_MS,
  };
  const calls = config.jsonGateway
    ? new JsonCalls({ ...forCalls, services, recorder, stopping: stopping.signal })
    : undefined;
  const v2 =
    member !== undefined && config.v2Api
      ? new V2Api({
          backend: member,
          figures: member,
          traffic: counters.peers,
          passwords: secrets.passwords,
          pausedAtMs: () => Date.now() - (clock.nowMs() - lastPausedMs()),
          logger,
          stopping: stopping.signal,
        })
      : undefined;
  const servers = [
    createH2Server({
      ...shared,
      services,
      listen: config.listenClientUrls.map((url) =>
        addressOf(url, config.listenClientHttpUrls.includes(url) ? 'client-http' : 'client'),
      ),
      http1: gateway(calls, v2),
      onDisconnect: (peer, isClosedByClient) => leaseUse?.disconnected(peer, isClosedByClient),
    }),
    createH2Server({
      ...shared,
      services: [],
      listen: config.listenMetricsUrls.map((url) => addressOf(url, 'metrics')),
      http1: gateway(),
    }),
  ];
  recorder.clients.connections = () =>
    (servers[0]?.connections() ?? []).map(({ peer, userAgent, isHttp }) =>
      callerAt(peer, userAgent, '', isHttp),
    );
  member?.failures.onCut((exceptPeer) => servers[0]?.cutConnections(exceptPeer) ?? 0);
  await Promise.all(servers.map((server) => server.start()));
  // Scripts and test harnesses wait for this line of etcd's log.
  void Promise.resolve(member?.whenReady() ?? true).then((isReady) => {
    if (isReady) logger.info('ready to serve client requests');
  });
  return {
    async stop(graceMs) {
      await withdrawLongTtls();
      leaseUse?.stop();
      stopping.abort();
      await Promise.all(servers.map((server) => server.stop(graceMs)));
      recorder.stop();
    },
  };
}

function addressOf(url: string, use: 'client' | 'client-http' | 'metrics'): ListenAddress {
  return { ...parseUrl(url), flag: `--listen-${use}-urls` };
}
