/** Calls that inject network and disk faults into a cluster. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, MAX_KEY_BYTES, nodeName } from '../fields.ts';
import { FAILURES, type FailureResult, MAX_SLOW_MS } from './failures.ts';

/** Replaces the app's login for this call. Local clusters only. */
const user = z
  .strictObject({ name: z.string().min(1).max(1_024), password: z.string().max(1_024) })
  .optional();

const linkFault = z
  .object({
    peer: nodeName,
    cutOutgoing: z.boolean().default(false),
    cutIncoming: z.boolean().default(false),
    delayMs: z.number().int().min(0).max(60_000).default(0),
    lossPerMille: z.number().int().min(0).max(1_000).default(0),
  })
  .strict();
const diskFault = z
  .object({
    syncDelayMs: z.number().int().min(0).max(60_000).default(0),
    error: z.enum(['none', 'full', 'broken']).default('none'),
  })
  .strict()
  .default({ syncDelayMs: 0, error: 'none' });

export const FAULT_CALLS = {
  /** Changes the injected faults of these members. Other members keep theirs. */
  'faults.set': {
    input: inCluster({
      nodes: z
        .array(
          z
            .object({
              node: nodeName,
              links: z.array(linkFault).max(64),
              disk: diskFault,
              responseDelayMs: z.number().int().min(0).max(MAX_SLOW_MS).optional(),
            })
            .strict(),
        )
        .min(1)
        .max(64),
      /** By default, these faults replace the active ones. With `add` and `remove`, the others keep their own ends. */
      mode: z.enum(['add', 'remove']).optional(),
      /** The faults are cleared automatically after this time. If absent, they stay until healed. */
      durationMs: z.number().int().min(1).max(3_600_000).optional(),
    }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  /** Triggers a failure that the cluster's clients see. */
  'faults.trigger': {
    input: inCluster({
      failure: z.enum(FAILURES),
      /** Limits `lost-response` to writes to these keys, and `lease-expires` to their leases. */
      prefix: z.string().max(MAX_KEY_BYTES).optional(),
      /** Limits `lease-expires` to one lease, in any spelling that etcdctl prints. */
      lease: z.string().max(64).optional(),
      /** The delay of `slow`. */
      delayMs: z.number().int().min(1).max(MAX_SLOW_MS).optional(),
      user,
    }),
    output: gives<FailureResult>(),
    effect: 'destroy',
  },
  /** Clears all injected faults and resumes paused members. */
  'faults.heal': {
    input: inCluster({
      /** Also starts the nodes that are not running. */
      startNodes: z.boolean().default(true),
      user,
    }),
    output: gives<Record<string, never>>(),
    // Healing must also work on a read-only or guarded cluster.
    effect: 'app',
  },
} as const satisfies Calls;
