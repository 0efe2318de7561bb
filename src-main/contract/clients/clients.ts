import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes, nonEmptyKey } from '../fields.ts';
import type {
  ClientDetail,
  ClientList,
  KeyClients,
  RequestBatch,
  RequestMessages,
} from './rows.ts';

const filter = z
  .object({
    /** A client's ID. */
    client: z.string().max(64).optional(),
    /** Matches a request if any of its keys or ranges touches the prefix. */
    prefix: keyBytes.optional(),
    /** The start of the method's name, in any case. */
    method: z.string().max(64).optional(),
    onlyFailures: z.boolean().optional(),
    minDurationMs: z.number().nonnegative().optional(),
    /** Includes Raftdeck's own requests. */
    withOwn: z.boolean().optional(),
  })
  .strict();
export type RequestFilter = z.output<typeof filter>;

// These need only etcd's API, because a remote cluster shows whether it runs Raftdeck's nodes only when it is called.
export const CLIENT_STREAMS = {
  /** With `record`, requests are recorded for as long as the stream is open. */
  'clients.follow': {
    input: inCluster({ record: z.boolean().default(false) }),
    output: gives<ClientList>(),
    effect: 'read',
    needs: 'maintenance',
  },
  'clients.requests': {
    input: inCluster({
      filter: filter.default({}),
      /** Records for as long as the stream is open, and sends only the requests from now on. */
      record: z.boolean().default(false),
      /** Limits each batch to its newest rows. Without it, every row is sent. */
      newest: z.number().int().min(1).max(5_000).optional(),
      withMessages: z.boolean().default(false),
    }),
    output: gives<RequestBatch>(),
    effect: 'read',
    needs: 'maintenance',
  },
} as const satisfies Calls;

export const CLIENT_CALLS = {
  /** Returns null if the request is no longer kept. */
  'clients.messages': {
    input: inCluster({ seq: z.number().int().nonnegative() }),
    output: gives<RequestMessages | null>(),
    effect: 'app',
    needs: 'maintenance',
  },
  /** Returns null for an unknown client. */
  'clients.detail': {
    input: inCluster({ client: z.string().max(64) }),
    output: gives<ClientDetail | null>(),
    effect: 'read',
    needs: 'maintenance',
  },
  'clients.ofKey': {
    input: inCluster({ key: nonEmptyKey }),
    output: gives<KeyClients>(),
    effect: 'read',
    needs: 'maintenance',
  },
  /** Discards the recorded requests. */
  'clients.clear': {
    input: inCluster({}),
    output: gives<Record<string, never>>(),
    effect: 'app',
    needs: 'maintenance',
  },
} as const satisfies Calls;
