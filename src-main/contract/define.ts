/** Each call or stream is one entry in the table of its feature. Its handler is in services/FEATURE/handlers.ts. */
import type { z } from 'zod';
import type { Capability } from './clusters/capabilities.ts';

/**
 * What a call or stream does.
 * - 'app' affects only this app.
 * - 'read' reads from a cluster.
 * - 'write' changes a cluster, its processes or its data.
 * - 'destroy' is a write that deletes something, changes many keys, or takes a member out of service. So is one
 *   that can lock a user out, or that grants full access.
 *
 * A read-only cluster rejects 'write' and 'destroy'. A guarded cluster requires its name as confirmation for 'destroy'.
 */
export type Effect = 'app' | 'read' | 'write' | 'destroy';

export function isWrite(effect: Effect): boolean {
  return effect === 'write' || effect === 'destroy';
}

/**
 * How the requests, the transferred bytes and the server's memory grow for a read. test/costs checks it on etcd.
 * - 'constant' has a limit that does not depend on the stored data.
 * - 'result' is proportional to the keys, changes or leases that it returns, counts or compares. The keys of a
 *   range take a request for each page, and not for each key.
 * - 'store' can read the whole store, its history or all leases, however small its result is.
 *
 * All reads of a cluster share its monitor, whose cost is that of `cluster.overview`.
 */
export type Cost = 'constant' | 'result' | 'store';

declare const TYPE: unique symbol;
export interface Output<T> {
  readonly [TYPE]?: T;
}
/** Declares the output type. The app produces the output itself, so it is not validated at run time. */
export const gives = <T>(): Output<T> => ({});

interface Signature {
  readonly input: z.ZodObject;
  /** For a stream, the type of each item. */
  readonly output: Output<unknown>;
  /** The capability that the cluster must have. Without it the call fails with Unsupported. */
  readonly needs?: Capability;
  /** For a 'write' that only some inputs make a 'destroy': returns whether this valid input does. */
  destroysIf?(input: unknown): boolean;
}
export type Declared = Signature &
  ({ readonly effect: 'read'; readonly cost: Cost } | { readonly effect: Exclude<Effect, 'read'> });
export type Calls = Readonly<Record<string, Declared>>;
export type OutputOf<D extends Declared> = D['output'] extends Output<infer T> ? T : never;
