import type { Event } from '#proto/etcd/kv.ts';
import type { EndpointChannel } from '../channel.ts';
import { ATTEMPT_TIMEOUT_MS } from '../retry-policy.ts';
import { createRequest, ONLY, WatchStream } from './watch-stream.ts';

/** It differs from the usual range of all keys, because grpc-proxy can skip events when it merges two equal watches. */
const ALL_KEYS = { key: Buffer.of(0), rangeEnd: Buffer.of(0xff, 0xff) };

/**
 * Returns the first put of any key from a revision on, or undefined if none arrives or the user may not watch all keys.
 * Pass the current revision, because the server loads everything after it.
 */
export function readNewestPut(
  channel: EndpointChannel,
  startRevision: number,
  signal: AbortSignal,
): Promise<Event | undefined> {
  return new Promise((resolve) => {
    const finish = (event?: Event): void => {
      cancelTimer();
      signal.removeEventListener('abort', giveUp);
      stream.close();
      resolve(event);
    };
    const giveUp = (): void => finish();
    const stream = new WatchStream(
      channel,
      ({ canceled, events }) => {
        if (canceled || events.length > 0) finish(events[0]);
      },
      giveUp,
    );
    // If the revision has no put, an idle cluster sends nothing.
    const cancelTimer = channel.setDeadline(
      channel.allowingForDistance(ATTEMPT_TIMEOUT_MS),
      giveUp,
    );
    signal.addEventListener('abort', giveUp);
    stream.call.write(createRequest({ ...ALL_KEYS, startRevision, filters: ONLY.put }));
  });
}
