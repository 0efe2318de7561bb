/** The failures that clients meet in production. Separate from the schemas, so that it can be used without zod. */
export const FAILURES = [
  'leader-dies',
  'lost-response',
  'connections-cut',
  'lease-expires',
  'watch-compacted',
  'slow',
] as const;
export type Failure = (typeof FAILURES)[number];

/** The delay of `slow`. The default exceeds the 5 s of etcdctl and of many other clients. */
export const DEFAULT_SLOW_MS = 10_000;
export const MAX_SLOW_MS = 60_000;

/** What a test can do to a chosen node of a temporary cluster. */
export const NODE_ACTIONS = ['stop', 'kill', 'pause', 'isolate'] as const;

/** Returns true if the failure can be limited to the keys with a prefix. */
export function takesPrefix(failure: string): boolean {
  return failure === 'lost-response' || failure === 'lease-expires';
}

export interface FailureResult {
  /** The leader when the failure was triggered. */
  leader: string;
  /** The number of killed or slow nodes, responses to lose, cut connections, expired leases or held watches. */
  count: number;
}
