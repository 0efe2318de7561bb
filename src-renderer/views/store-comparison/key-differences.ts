/**
 * The rows (`topic/row`) that the comparison opens on, by heading. They are chosen so that each store's strengths
 * show, and each label must be clear without its topic.
 */
export const KEY_DIFFERENCES = {
  data: ['data-model/shape', 'api/protocol', 'data-model/old-values', 'limits/value'],
  reads: ['reads/plain', 'watch/missed', 'watch/reconnect'],
  discovery: ['discovery/find', 'discovery/health', 'discovery/mesh'],
  operations: ['consensus/no-vote', 'multi-dc/data', 'ecosystem/managed', 'ecosystem/licence'],
  locks: ['locks/queue', 'locks/takeover', 'transactions/cas'],
} as const;

export type KeyHeading = keyof typeof KEY_DIFFERENCES;
export const KEY_HEADINGS = Object.keys(KEY_DIFFERENCES) as KeyHeading[];
export const KEY_ROWS: readonly string[] = Object.values(KEY_DIFFERENCES).flat();
