import { z } from 'zod';

const text = z.strictObject({ en: z.string().min(1), zh: z.string().min(1) });
/** A member's role in a scenario: the initial leader, the other voters in name order, or the next leader. */
const part = z.enum(['leader', 'first', 'second', 'successor']);
/** `rest` stands for the learners, and for the voters of a larger cluster that have no other part. */
const parts = z.array(part.or(z.literal('rest'))).min(1);

const action = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['kill', 'start', 'pause', 'resume']), nodes: parts }),
  /** Cuts every link between these members and all others, in both directions. */
  z.strictObject({ kind: z.literal('cut'), nodes: parts }),
  /** Cuts every link of the cluster, except for the messages that these members send. */
  z.strictObject({ kind: z.literal('cutAll'), nodes: z.array(part).default([]) }),
  /** Delays the links between these members. The delay is measured in election timeouts. */
  z.strictObject({
    kind: z.literal('delay'),
    between: parts,
    elections: z.number().positive().max(2),
  }),
  /** Waits this many election timeouts. */
  z.strictObject({ kind: z.literal('wait'), elections: z.number().positive().max(10) }),
  /** Puts this many keys, overwriting those of earlier puts. */
  z.strictObject({
    kind: z.literal('put'),
    count: z.number().int().positive().max(50_000),
    value: z.string(),
  }),
  /** Sends a put to a member that cannot commit it, and gives up waiting for the response. */
  z.strictObject({ kind: z.literal('putUnconfirmed'), nodes: parts, value: z.string() }),
  /** Heals the cluster, and assigns the parts again, because the leader may have changed. */
  z.strictObject({ kind: z.literal('recast') }),
  z.strictObject({ kind: z.literal('heal') }),
]);

const condition = z.discriminatedUnion('kind', [
  /** `newLeader`: a leader is elected in a newer term, and becomes the successor. */
  z.strictObject({ kind: z.enum(['newLeader', 'noLeader', 'allFollow', 'caughtUp']) }),
  z.strictObject({ kind: z.enum(['leadsNoMore', 'stillLeads', 'snapshotInstalled']), node: part }),
  /** `uncommitted`: the member's log ends with such an entry. `refused`: it was refused a vote because of its log. */
  z.strictObject({ kind: z.enum(['uncommitted', 'refused']), node: part }),
  z.strictObject({
    kind: z.literal('behind'),
    node: part,
    entries: z.number().int().positive(),
  }),
  /** So many members were candidates in the same term that none could win. */
  z.strictObject({ kind: z.literal('splitVote') }),
  z.strictObject({ kind: z.enum(['writeFails', 'writeWorks', 'readFails']), node: part }),
  /** A serializable read still returns this value. */
  z.strictObject({ kind: z.literal('staleRead'), node: part, value: z.string() }),
  z.strictObject({ kind: z.literal('reads'), node: part, value: z.string() }),
]);

const heading = { id: z.string().regex(/^[a-z][a-z-]{1,63}$/), title: text, summary: text };

const scenario = z.strictObject({
  ...heading,
  members: z.number().int().min(1).max(7),
  steps: z
    .array(
      z.strictObject({
        say: text,
        do: z.array(action).optional(),
        lookFor: text.optional(),
        until: condition.optional(),
        /** Another outcome that can occur by chance, and the actions that retry the step. */
        instead: z.strictObject({ seen: condition, do: z.array(action).min(1) }).optional(),
        withinMs: z.number().int().positive().max(300_000).optional(),
      }),
    )
    .min(1),
});

/** An entry of the list that opens the experiment in a row of the store comparison. */
const link = z.strictObject({
  ...heading,
  experiment: z.strictObject({ topic: z.string(), row: z.string() }),
});

/** One file of resources/scenarios. */
export const entrySchema = z.union([scenario, link]);

export type ScenarioEntry = z.output<typeof entrySchema>;
export type Scenario = z.output<typeof scenario>;
export type ScenarioStep = Scenario['steps'][number];
export type Part = z.output<typeof part>;
export type Action = z.output<typeof action>;
export type Condition = z.output<typeof condition>;
