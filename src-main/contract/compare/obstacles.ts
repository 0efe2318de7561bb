/** What a copy to etcd cannot carry over. */

export const OBSTACLE_KINDS = [
  'unreadable',
  'oversized',
  'ephemeral',
  'session',
  'sequential',
  'acl',
  'flags',
] as const;
export type ObstacleKind = (typeof OBSTACLE_KINDS)[number];

export interface KeySample {
  count: number;
  /** The first few keys. */
  sample: Uint8Array[];
}

export interface Obstacles {
  /** The number of keys checked so far, out of `total`. */
  scanned: number;
  total: number;
  found: Partial<Record<ObstacleKind, KeySample>>;
  isDone: boolean;
}
