/** Reads the cluster ID of a server without sending it any credentials. */

import type { Client } from '@grpc/grpc-js';
import type { Clock } from '#base/clock.ts';
import {
  ResponseHeader,
  WatchCreateRequest,
  type WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import { leaderMetadata, notSent } from './call-parts.ts';
import { type RemoteError, toRemoteError } from './errors.ts';

type WithHeader = { header?: ResponseHeader | undefined };

export interface IdentifyOptions {
  client: Client;
  /** Sends an anonymous Status request on `client`. */
  status: () => Promise<WithHeader>;
  /** Sends an anonymous transaction without operations on `client`. */
  emptyTxn: () => Promise<WithHeader>;
  /** The server probably rejects an anonymous Status, so the watch is sent at the same time to save a round trip. */
  expectsLogin: boolean;
  /** The deadline on `clock`. */
  deadline: number;
  clock: Clock;
  /** host:port, for errors. */
  endpoint: string;
}

/**
 * Returns a response header of the server. Its cluster ID is 0 if the server does not reveal it before a login, which
 * applies to learners of recent etcd versions with auth enabled. A learner accepts no writes and no logins. Throws a
 * RemoteError with the outcome "unsent".
 */
export async function identify(options: IdentifyOptions): Promise<ResponseHeader> {
  const { client, status, emptyTxn, expectsLogin, deadline, clock, endpoint } = options;
  const done = new AbortController();
  const watch = () => rejectedWatch(client, deadline - clock.nowMs(), done.signal);
  const early = expectsLogin ? watch() : null;
  // Its result is not needed if Status succeeds.
  early?.catch(() => {});
  try {
    // A gRPC proxy hides the header of a rejected watch, but passes on an empty transaction, which needs no permission.
    return await firstHeader([status, () => early ?? watch(), emptyTxn], endpoint);
  } finally {
    done.abort();
  }
}

/** Tries the requests in order. A response to the first one is final, even without a cluster ID. */
async function firstHeader(
  requests: readonly (() => Promise<WithHeader>)[],
  endpoint: string,
): Promise<ResponseHeader> {
  for (const [i, request] of requests.entries()) {
    try {
      const { header } = await request();
      if (header?.clusterId || i === 0) return header ?? ResponseHeader.create();
    } catch (thrown) {
      const error = toRemoteError(thrown, { endpoint, method: 'Status' });
      const isLearner = error.code === 'FailedPrecondition';
      if (isLearner || error.code === 'Unsupported') break;
      if (!needsLogin(error)) throw notSent(error);
    }
  }
  return ResponseHeader.create();
}

function needsLogin({ code }: RemoteError): boolean {
  return code === 'Unauthenticated' || code === 'PermissionDenied';
}

/**
 * With auth enabled, recent etcd versions reject anonymous calls with a bare status. A watch is the exception: it is
 * rejected inside its stream, with a full header, even without a quorum.
 */
function rejectedWatch(client: Client, timeoutMs: number, done: AbortSignal): Promise<WithHeader> {
  const { path, requestSerialize, responseDeserialize } = WatchService.watch;
  return new Promise((resolve, reject) => {
    const stream = client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      leaderMetadata(false),
      { deadline: Date.now() + timeoutMs },
    );
    done.addEventListener('abort', () => stream.cancel());
    stream.on('data', (response: WatchResponse) => resolve(response));
    stream.on('error', reject);
    stream.on('status', () => resolve({ header: undefined }));
    const value = { ...WatchCreateRequest.create(), key: Buffer.from([0]) };
    stream.write({ requestUnion: { $case: 'createRequest', value } });
  });
}
