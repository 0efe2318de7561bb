import { CLIENT_CALLS, CLIENT_STREAMS } from '#contract/clients/clients.ts';
import type { RequestBatch } from '#contract/clients/rows.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { type ItemSize, latest, queue } from '../session/stream.ts';
import type { ArtifactRecording } from './artifact-recording.ts';
import type { ClientInspector } from './inspector.ts';

const ROW_BYTES = 300;
const EFFECT_BYTES = 100;
/** The most that a node keeps of a request and its response. */
const MAX_MESSAGES_BYTES = 64 * 1024;

export function clientHandlers(
  clients: ClusterLookup<ClientInspector | ArtifactRecording>,
): FeatureHandlers<`clients.${string}`> {
  return {
    declared: { ...CLIENT_CALLS, ...CLIENT_STREAMS },
    calls: {
      'clients.messages': async (input) => clients(input).log.at(input.seq)?.messages() ?? null,
      'clients.detail': (input) => clients(input).detail(input.client),
      'clients.ofKey': (input) => clients(input).ofKey(input.key, input.modRevision),
      'clients.authorOf': async (input) => clients(input).log.authors.at(input.revision),
      'clients.deleterOf': (input) => clients(input).deleterOf(input.key),
      'clients.clear': async (input) => {
        clients(input).log.clear();
        return {};
      },
    },
    streams: {
      'clients.follow': latest((input, sink) => clients(input).follow(input.record, sink)),
      'clients.requests': queue(sizeOfBatch, (input, sink) => clients(input).requests(input, sink)),
    },
  };
}

function sizeOfBatch({ rows: added, renamed = [] }: RequestBatch): ItemSize {
  const rows = [...added, ...renamed.flatMap(({ row }) => row ?? [])];
  let bytes = 0;
  for (const { messages, effects, requestBytes, responseBytes } of rows) {
    bytes += effects.length * EFFECT_BYTES;
    bytes +=
      ROW_BYTES + (messages ? Math.min(requestBytes + responseBytes, MAX_MESSAGES_BYTES) : 0);
  }
  return { count: Math.max(1, rows.length), bytes };
}
