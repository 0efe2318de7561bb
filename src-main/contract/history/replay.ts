import { z } from 'zod';

/**
 * What a request does if its replay of the history could exhaust etcd's memory. `refuse` fails with Expensive. `copy`
 * reads a snapshot instead if the request can, and otherwise fails likewise. `once` reads a snapshot if it can,
 * and otherwise replays, but fails if the connection is lost. That is the default.
 * `skip` omits a replay that only serves an undo's check for later deletions, and otherwise fails like `refuse`.
 */
export const ifExpensive = z.enum(['refuse', 'copy', 'once', 'skip']).optional();
export type IfExpensive = NonNullable<z.output<typeof ifExpensive>>;
