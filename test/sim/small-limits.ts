import type { Edit } from './planted/types.ts';

const limit = (file: string, find: string, replace: string): Edit => ({
  file: `src-main/node/${file}`,
  find,
  replace,
});

/**
 * Reduces product limits that a small simulated cluster would never reach, so that the code beyond them runs too. The
 * edits apply only to the simulator's bundle, and none of these limits is a public guarantee.
 */
export const SMALL_LIMITS: readonly Edit[] = [
  limit('mvcc/watch-hub.ts', 'REPLAY_ROWS_PER_SLICE = 1_000;', 'REPLAY_ROWS_PER_SLICE = 7;'),
  limit('mvcc/watch-hub.ts', 'REPLAY_WATCHERS_PER_SLICE = 512;', 'REPLAY_WATCHERS_PER_SLICE = 3;'),
  limit('mvcc/versions.ts', 'WALK_LIMIT = 16;', 'WALK_LIMIT = 2;'),
  limit('storage/schema/history.ts', 'SIGNPOST_VERSIONS = 64;', 'SIGNPOST_VERSIONS = 5;'),
  limit('mvcc/pacer.ts', 'SLICE_ROWS = 100;', 'SLICE_ROWS = 3;'),
  limit(
    'mvcc/watch-hub.ts',
    'PER_TICK = 2 * REPLAY_ROWS_PER_SLICE;',
    'PER_TICK = REPLAY_ROWS_PER_SLICE;',
  ),
  limit('mvcc/work-meter.ts', 'MAX_READ_ROWS = 14_000;', 'MAX_READ_ROWS = 4;'),
  limit('mvcc/work-meter.ts', 'SPARE_ROWS = 10_000;', 'SPARE_ROWS = 6;'),
  limit('mvcc/list-cache.ts', 'BLOCK_BYTES = 128 * 1024;', 'BLOCK_BYTES = 100;'),
  limit('api/watch/sliced-sink.ts', 'LARGE_EVENTS = 2_000;', 'LARGE_EVENTS = 3;'),
  limit('api/watch/watch-codec.ts', 'PART_BYTES = 256 * 1024;', 'PART_BYTES = 1;'),
  limit('api/kv/kv.ts', 'LARGE_RESPONSE_BYTES = 1024 * 1024;', 'LARGE_RESPONSE_BYTES = 500;'),
  limit('mvcc/range.ts', 'CHEAP_CHANGES = 1_000;', 'CHEAP_CHANGES = 10;'),
  limit('raft/log.ts', 'MAX_COMMITTED_PER_READY = 8192;', 'MAX_COMMITTED_PER_READY = 20;'),
  limit('server/group/apply-queue.ts', 'SLICE_ENTRIES = 512;', 'SLICE_ENTRIES = 9;'),
  limit(
    'server/group/group.ts',
    'MAX_BYTES_PER_APPEND = 1024 * 1024;',
    'MAX_BYTES_PER_APPEND = 400;',
  ),
  limit('server/group/group.ts', 'MAX_INFLIGHT_APPENDS = 256;', 'MAX_INFLIGHT_APPENDS = 4;'),
  limit(
    'wal/wal.ts',
    'PREALLOCATE_BYTES: number = 1024 * 1024;',
    'PREALLOCATE_BYTES: number = 3_000;',
  ),
  limit(
    'wal/wal.ts',
    'SEGMENT_BYTES: number = 64 * 1024 * 1024;',
    'SEGMENT_BYTES: number = 20_000;',
  ),
  limit(
    'lease/expiry.ts',
    'CHECKPOINT_INTERVAL_MS = 5 * 60_000;',
    'CHECKPOINT_INTERVAL_MS = 2_000;',
  ),
];

/** The interval set above, which bounds the TTL that a change of leader may restore. */
export const CHECKPOINT_INTERVAL_MS = 2_000;
