/** The failures that clients meet in production. Separate from the schemas, so that it can be used without zod. */
export const FAILURES = [
  'leader-dies',
  'lost-response',
  'connections-cut',
  'lease-expires',
  'watch-compacted',
] as const;
export type Failure = (typeof FAILURES)[number];

/** What a test can do to a chosen node of a temporary cluster. */
export const NODE_ACTIONS = ['stop', 'kill', 'pause', 'isolate'] as const;

/** Returns true if the failure can be limited to the keys with a prefix. */
export function takesPrefix(failure: string): boolean {
  return failure === 'lost-response' || failure === 'lease-expires';
}

export interface FailureResult {
  /** The leader when the failure was triggered. */
  leader: string;
  /** The number of killed nodes, responses to lose, cut connections, expired leases or held watches. */
  count: number;
}
