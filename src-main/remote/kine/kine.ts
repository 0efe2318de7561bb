/**
 * kine serves the part of etcd's API that Kubernetes uses from a SQL database. This folder has all its differences:
 * reads are translated so that they return what etcd would, and every other call is refused without being sent.
 */
import { successor } from '#base/bytes.ts';
import type { Text } from '#base/message.ts';
import { remoteMessage } from '#messages/remote.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import {
  ClusterService,
  KVService,
  LeaseService,
  LeaseTimeToLiveResponse,
  MaintenanceService,
  MemberListRequest,
  RangeRequest,
  RangeRequest_SortTarget,
  type RangeResponse,
  ResponseHeader,
  StatusRequest,
  type StatusResponse,
} from '#proto/etcd/rpc.ts';
import { type Method, methodName } from '../call-parts.ts';
import { RemoteError } from '../errors.ts';
import { RANGE } from '../range-response.ts';
import { boundedEnd, textBound } from './bounds.ts';
import { COMPACT_KEY, correctRow } from './rows.ts';

/**
 * Stands in for the cluster ID, which kine reports as 0. A connection therefore remembers that it leads to kine, and
 * never mixes kine with etcd. The bytes spell "kine".
 */
export const KINE_CLUSTER_ID = 0x6b696e65n;

/** kine creates this key when it starts. */
const HEALTH_KEY: Buffer = Buffer.from('/registry/health');
const NO_BYTES: Buffer = Buffer.alloc(0);
const WRITES: ReadonlySet<string> = new Set(
  [KVService.put, KVService.deleteRange, KVService.txn, KVService.compact].map(({ path }) => path),
);

/** Sends a call to the server unchanged. */
export type Send = <Request, Response>(
  method: Method<Request, Response>,
  request: Request,
) => Promise<Response>;

/** Returns the header that identifies kine, or null if a server without a cluster ID is something else. */
export async function identifyKine(send: Send): Promise<ResponseHeader | null> {
  const { members } = await send(ClusterService.memberList, MemberListRequest.create());
  if (members.length !== 1 || members[0]?.name !== 'kine' || members[0].ID !== 0n) return null;
  return { ...(await currentHeader(send)), clusterId: KINE_CLUSTER_ID };
}

/** Translates the unary calls of one network connection. */
export class Kine {
  readonly #endpoint: string;
  /** Whether the database accepts only text as a bound; undefined until the first range has probed it. */
  #needsText: boolean | undefined;

  constructor(endpoint: string) {
    this.#endpoint = endpoint;
  }

  /** Throws Unsupported for anything but a read that kine can serve. */
  async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    send: Send,
  ): Promise<Response> {
    const endpoint = this.#endpoint;
    switch (method.path) {
      case KVService.range.path:
        return (await this.#range(request as RangeRequest, send)) as Response;
      case MaintenanceService.status.path:
        return (await status(send)) as Response;
      case ClusterService.memberList.path:
        return send(method, request);
      case LeaseService.leaseTimeToLive.path: {
        // kine's lease is only the key's TTL in seconds. Callers read -1 as "no remaining time is known".
        const header = await currentHeader(send);
        return { ...LeaseTimeToLiveResponse.create(), header, TTL: -1 } as Response;
      }
      case AuthService.authenticate.path:
        throw this.#refusal(remoteMessage('kineNoLogin'));
    }
    if (WRITES.has(method.path)) {
      const message = remoteMessage('kineReadOnly', { name: endpoint });
      throw this.#refusal(message, remoteMessage('kineReadOnlyHint'));
    }
    const message = remoteMessage('kineLacksCall', { endpoint, method: methodName(method) });
    throw this.#refusal(message, remoteMessage('kineLacksHint'));
  }

  async #range(wanted: RangeRequest, send: Send): Promise<RangeResponse> {
    const request = { ...wanted, serializable: false };
    // This sort only makes etcd report leases (see keysOnlyWithoutLease), which kine always does.
    if (
      request.keysOnly &&
      request.sortTarget === RangeRequest_SortTarget.VALUE &&
      !request.limit
    ) {
      request.sortTarget = RangeRequest_SortTarget.KEY;
    }
    if (request.key.equals(COMPACT_KEY) && request.rangeEnd.length === 0) {
      request.rangeEnd = successor(COMPACT_KEY);
    }
    if (request.rangeEnd.length === 0) request.limit = 0;
    else {
      this.#needsText ??= await this.#probeRanges(send);
      request.rangeEnd = boundedEnd(request.rangeEnd);
      if (this.#needsText) {
        request.key = textBound(request.key);
        request.rangeEnd = textBound(request.rangeEnd);
      }
    }
    const response = await send(RANGE, request);
    if (request.countOnly) response.kvs = [];
    for (const row of response.kvs) {
      correctRow(row);
      if (request.keysOnly) row.value = NO_BYTES;
    }
    if (request.rangeEnd.length > 0) this.#checkOrder(request, response);
    return response;
  }

  /** Returns whether bounds must be text. Throws for an old kine, which silently reads any range as a folder. */
  async #probeRanges(send: Send): Promise<boolean> {
    const count = async (key: Buffer, rangeEnd: Buffer): Promise<number> =>
      (await send(RANGE, { ...RangeRequest.create(), key, rangeEnd, countOnly: true })).count;
    const binaryEnd = Buffer.concat([HEALTH_KEY, Buffer.from([0xff])]);
    // The second range finds kine's own row, in case the health key was deleted.
    const found =
      (await count(HEALTH_KEY, textBound(binaryEnd))) ||
      (await count(Buffer.from('compact'), Buffer.from('compacu')));
    if (found === 0) {
      const message = remoteMessage('kineTooOld', { endpoint: this.#endpoint });
      throw this.#refusal(message, remoteMessage('kineTooOldHint'));
    }
    return count(HEALTH_KEY, binaryEnd).then(
      () => false,
      (error: unknown) => {
        if (error instanceof RemoteError && /invalid byte sequence/.test(error.message))
          return true;
        throw error;
      },
    );
  }

  /** Paging would skip keys if the database's collation did not sort them as bytes. */
  #checkOrder({ key, rangeEnd }: RangeRequest, { kvs }: RangeResponse): void {
    const isInOrder = kvs.every((row, i) => {
      const previous = kvs[i - 1]?.key;
      const follows = previous ? row.key.compare(previous) > 0 : row.key.compare(key) >= 0;
      return follows && row.key.compare(rangeEnd) < 0;
    });
    if (!isInOrder) throw this.#refusal(remoteMessage('kineOrder', { endpoint: this.#endpoint }));
  }

  #refusal(message: Text, hint?: Text): RemoteError {
    const endpoint = this.#endpoint;
    const rule = { code: 'Unsupported', outcome: 'refused', elsewhere: false, endpoint } as const;
    return new RemoteError(rule, message, { hint });
  }
}

async function currentHeader(send: Send): Promise<ResponseHeader> {
  const { header } = await send(RANGE, { ...RangeRequest.create(), key: HEALTH_KEY });
  return header ?? ResponseHeader.create();
}

/**
 * kine reports only the size of its database and an etcd version that it emulates. The result is that of a node on a
 * database, which names a leader for as long as it reaches the database.
 */
async function status(send: Send): Promise<StatusResponse> {
  const [reported, header] = await Promise.all([
    send(MaintenanceService.status, StatusRequest.create()),
    currentHeader(send),
  ]);
  return { ...reported, header, leader: KINE_CLUSTER_ID, dbSizeInUse: reported.dbSize };
}
