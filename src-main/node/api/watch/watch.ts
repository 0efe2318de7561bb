import { bidi, type ServiceImplementation } from '../../rpc/service.ts';
import type { Authenticator } from '../authenticator.ts';
import type { Backend } from '../backend.ts';
import type { ApiDeps } from '../deps.ts';
import { callEnd, type Guard } from '../guard.ts';
import { SlicedSink } from './sliced-sink.ts';
import { watchDescriptor } from './watch-codec.ts';
import { WatchStream } from './watch-stream.ts';

export function watchService(
  backend: Backend,
  guard: Guard,
  authenticator: Authenticator,
  deps: ApiDeps,
): ServiceImplementation {
  return {
    name: 'etcdserverpb.Watch',
    methods: [
      bidi(
        watchDescriptor(),
        guard.bidi(async (requests, responses, context) => {
          const principal = () => authenticator.of(context);
          const pacer = backend.pacer?.(context.signal);
          const sink = pacer === undefined ? responses : new SlicedSink(responses, pacer);
          const stream = new WatchStream(backend, deps, principal, requests, sink, context);
          // A client that half-closes keeps listening, so the stream stays open until the call ends.
          await callEnd(context.signal);
          stream.close();
        }),
      ),
    ],
  };
}
