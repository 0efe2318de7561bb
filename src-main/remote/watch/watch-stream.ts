import type { ClientDuplexStream } from '@grpc/grpc-js';
import { remoteMessage } from '#messages/remote.ts';
import {
  WatchCreateRequest,
  WatchCreateRequest_FilterType,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '#proto/etcd/rpc.ts';
import type { EndpointChannel } from '../channel.ts';
import { readInFragments } from './watch-responses.ts';

const { NOPUT, NODELETE } = WatchCreateRequest_FilterType;
/** The filters that pass only these events. */
export const ONLY = { put: [NODELETE], delete: [NOPUT], none: [NOPUT, NODELETE] };
export const PROGRESS: WatchRequest = { requestUnion: { $case: 'progressRequest', value: {} } };

export function createRequest(fields: Partial<WatchCreateRequest>): WatchRequest {
  return { requestUnion: { $case: 'createRequest', value: WatchCreateRequest.create(fields) } };
}

/** One Watch call on one member. It calls no listener after `close`. */
export class WatchStream {
  readonly channel: EndpointChannel;
  readonly call: ClientDuplexStream<WatchRequest, WatchResponse>;
  readonly #closed = new AbortController();
  /** Aborts the reads that belong to this stream. */
  readonly signal: AbortSignal = this.#closed.signal;

  constructor(
    channel: EndpointChannel,
    onResponse: (response: WatchResponse) => void,
    onBroken: (error: unknown, hasResponded: boolean) => void,
  ) {
    this.channel = channel;
    this.call = channel.duplex(WatchService.watch, { requireLeader: true });
    let hasResponded = false;
    readInFragments(this.call, (response) => {
      hasResponded = true;
      if (!this.signal.aborted) onResponse(response);
    });
    this.call.on('error', (error) => onBroken(error, hasResponded));
    this.call.on('end', () => onBroken(new Error(remoteMessage('streamEnded').text), hasResponded));
  }

  close(): void {
    this.#closed.abort();
    this.call.removeAllListeners();
    // Cancelling emits an error, which is ignored.
    this.call.on('error', () => {});
    this.call.cancel();
  }
}
