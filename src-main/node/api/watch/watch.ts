import type { ServiceImplementation } from '../../rpc/service.ts';
import { callEnd } from '../guard.ts';
import type { ServiceParts } from '../service-parts.ts';
import { SlicedSink } from './sliced-sink.ts';
import { watchDescriptor } from './watch-codec.ts';
import { WatchStream } from './watch-stream.ts';

export function watchService(parts: ServiceParts): ServiceImplementation {
  const { backend, guard, authenticator, deps } = parts;
  return {
    name: 'etcdserverpb.Watch',
    methods: [
      guard.bidi(watchDescriptor(), async (requests, responses, context) => {
        const principal = () => authenticator.of(context);
        const pacer = backend.pacer?.(context.signal);
        const sink = pacer === undefined ? responses : new SlicedSink(responses, pacer);
        const stream = new WatchStream(backend, deps, principal, requests, sink, context);
        // A client that half-closes keeps listening, so the stream stays open until the call ends.
        await callEnd(context.signal);
        stream.close();
      }),
    ],
  };
}
