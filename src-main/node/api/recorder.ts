import { RecorderService } from '#proto/raftdeck/recorder.ts';
import { encodeRequests } from '../requests/codec.ts';
import type { LeaseLookup } from '../requests/open-clients.ts';
import type { RequestRecorder } from '../requests/recorder.ts';
import { type ServiceImplementation, unary } from '../rpc/service.ts';
import type { Backend } from './backend.ts';
import { toRpcError } from './errors.ts';

/** Serves the data for the app's Clients view. Learners and leaderless members serve it too. */
export function recorderService(
  backend: Backend,
  recorder: RequestRecorder,
): ServiceImplementation {
  const lookUp: LeaseLookup = async (id) => {
    const ttl = await backend.grantedTtl?.(id);
    return ttl === undefined ? undefined : { ttl, keys: await backend.reads.leaseKeys(id) };
  };
  return {
    name: 'raftdeck.recorder.Recorder',
    methods: [
      unary({ ...RecorderService.requests, responseSerialize: encodeRequests }, async (request) =>
        recorder.read(request),
      ),
      unary(RecorderService.clients, ({ key }) =>
        recorder.clients.list(key, lookUp).catch((error: unknown) => {
          throw toRpcError(error);
        }),
      ),
    ],
  };
}
