import { FaultGetRequest, FaultLabService, type FaultSet } from '#proto/raftdeck/inspect.ts';
import { contextOf } from '#remote/call-parts.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { toRemoteError } from '#remote/errors.ts';

/** Yields a node's faults and every change of them, until the node stops or the signal aborts. Throws RemoteError. */
export async function* watchFaults(
  etcd: Pick<EtcdConnection, 'openChannel'>,
  url: string,
  signal: AbortSignal,
): AsyncGenerator<FaultSet, undefined> {
  const channel = etcd.openChannel(url);
  const stream = channel.serverStream(FaultLabService.watch, FaultGetRequest.create(), 'call');
  const close = (): void => {
    stream.cancel();
    channel.dispose();
  };
  // A cancelled call may report its status after the loop has ended.
  stream.on('error', () => {});
  signal.addEventListener('abort', close);
  try {
    yield* stream as AsyncIterable<FaultSet>;
  } catch (error) {
    throw toRemoteError(error, contextOf(channel.endpoint, FaultLabService.watch));
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
