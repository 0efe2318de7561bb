/** Tests an address as a new client would, because an open connection outlives many faults. */
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { idToHex } from '#base/bytes.ts';
import { systemErrorCode } from '#base/errors.ts';
import { shownName } from '#common/escapes.ts';
import type { AddressState } from '#contract/diagnosis/facts.ts';
import {
  ClusterService,
  KVService,
  MaintenanceService,
  MemberListRequest,
  type MemberListResponse,
  RangeRequest,
  type ResponseHeader,
  StatusRequest,
} from '#proto/etcd/rpc.ts';
import type { Access } from '#remote/access.ts';
import { type CallLimits, EndpointChannel } from '#remote/channel.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type Endpoint, hostAndPort, isSocketPath, parseEndpoint } from '#remote/endpoint.ts';
import { RemoteError } from '#remote/errors.ts';
import { PortUnreachable } from '#remote/tunnels/tunnel.ts';
import type { ListedMember, Responder, Visit } from '../rules/observations.ts';

const CONNECT_TIMEOUT_MS = 4_000;
const CALL_TIMEOUT_MS = 2_000;
const KNOCK_TIMEOUT_MS = 1_500;
const LIST = MemberListRequest.create({ linearizable: false });

export interface VisitSources {
  toMembers: Pick<EtcdConnection, 'openChannel' | 'probeKey'>;
  access: Access;
}

/** Opens a new connection, and reports who responds on it. Credentials are sent only to the connection's own cluster. */
export async function visit(
  url: string,
  { toMembers, access }: VisitSources,
  signal: AbortSignal,
): Promise<Pick<Visit, 'state' | 'responder'>> {
  const channel = toMembers.openChannel(url);
  const close = () => channel.dispose();
  signal.addEventListener('abort', close);
  try {
    const timeoutMs = CONNECT_TIMEOUT_MS * access.timeoutFactor;
    const startedAtMs = access.clock.nowMs();
    if (!(await channel.ready(timeoutMs))) {
      signal.throwIfAborted();
      // A connection that fails does so immediately.
      const hasTimedOut = access.clock.nowMs() - startedAtMs > 0.9 * timeoutMs;
      const state = await knock(channel.endpoint, access, signal);
      return {
        state: state === 'accepted' ? (hasTimedOut ? 'waiting' : 'failed') : state,
        responder: null,
      };
    }
    const limits = { timeoutMs: CALL_TIMEOUT_MS * access.timeoutFactor, signal };
    const header = await channel.identify(limits).catch(() => null);
    if (!header?.clusterId) return { state: 'responds', responder: null };
    const isOwn = header.clusterId === access.identity?.clusterId;
    const responder = isOwn
      ? await describeOwn(channel, header, limits, toMembers.probeKey)
      : await describeForeign(new EndpointChannel(parseEndpoint(url), access), header, limits);
    return { state: 'responds', responder };
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

async function describeOwn(
  channel: EndpointChannel,
  first: ResponseHeader,
  limits: CallLimits,
  key: Buffer,
): Promise<Responder> {
  const read = RangeRequest.create({ key, countOnly: true });
  // etcd checks permissions only after it has confirmed the read index.
  const readerId = await channel
    .unary(KVService.range, read, { ...limits, requireLeader: true })
    .then(
      ({ header }) => header?.memberId,
      (error: unknown) => (isDenial(error) ? first.memberId : undefined),
    );
  const [status, list] = await Promise.all([
    channel.unary(MaintenanceService.status, StatusRequest.create(), limits).catch(() => null),
    channel.unary(ClusterService.memberList, LIST, limits).catch(() => null),
  ]);
  const header = status?.header ?? first;
  // A gRPC proxy may send each call to another member.
  const isServing = status !== null && status.leader !== 0n && readerId === header.memberId;
  const servesUnder = isServing
    ? { leaderId: idToHex(status.leader), term: status.raftTerm }
    : null;
  return { ...identityOf(header), servesUnder, members: membersIn(list, header) };
}

async function describeForeign(
  channel: EndpointChannel,
  header: ResponseHeader,
  limits: CallLimits,
): Promise<Responder> {
  try {
    const list = await channel
      .anonymously(ClusterService.memberList, LIST, limits)
      .catch(() => null);
    return { ...identityOf(header), servesUnder: null, members: membersIn(list, header) };
  } finally {
    channel.dispose();
  }
}

function isDenial(error: unknown): boolean {
  return error instanceof RemoteError && error.code === 'PermissionDenied';
}

function identityOf({ clusterId, memberId, revision }: ResponseHeader) {
  return { clusterId: idToHex(clusterId), memberId: idToHex(memberId), revision };
}

function membersIn(list: MemberListResponse | null, of: ResponseHeader): ListedMember[] | null {
  if (list === null || list.header?.clusterId !== of.clusterId) return null;
  return list.members.map(({ ID, name, isLearner, clientURLs, peerURLs }) => ({
    id: idToHex(ID),
    name: shownName(name) || idToHex(ID),
    isLearner,
    clientUrls: clientURLs,
    peerUrls: peerURLs,
  }));
}

type Knock = 'accepted' | Exclude<AddressState, 'responds' | 'waiting'>;

/** Opens a bare connection, because gRPC does not report whether one was accepted. A tunnel reports only failures. */
function knock(endpoint: Endpoint, access: Access, signal: AbortSignal): Promise<Knock> {
  return new Promise((resolve) => {
    let stream: Duplex | undefined;
    let isDone = false;
    const finish = (result: Knock) => {
      isDone = true;
      cancelTimer();
      signal.removeEventListener('abort', giveUp);
      stream?.destroy();
      resolve(result);
    };
    const giveUp = () => finish('silent');
    const fail = (error: unknown) => {
      const isRefused =
        error instanceof PortUnreachable || systemErrorCode(error) === 'ECONNREFUSED';
      finish(isRefused ? 'refused' : 'failed');
    };
    const follow = (opened: Duplex) => {
      stream = opened.on('error', fail).once('connect', () => finish('accepted'));
      if (isDone) opened.destroy();
      else if (opened.errored !== null) fail(opened.errored);
    };
    const cancelTimer = access.clock.setTimer(KNOCK_TIMEOUT_MS * access.timeoutFactor, giveUp);
    signal.addEventListener('abort', giveUp);
    const { address } = endpoint;
    const forwarder = access.forwarderTo(endpoint);
    if (forwarder !== null) forwarder.open(address).then(follow, fail);
    else follow(isSocketPath(address) ? connect(address) : connect(hostAndPort(address)));
  });
}
