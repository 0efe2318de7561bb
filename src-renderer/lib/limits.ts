/**
 * The contract's limits that forms validate. They are copied because an import would bundle zod; a test keeps them
 * equal.
 */
export const MAX_KEY_BYTES = 64 * 1024;
export const MAX_CLUSTER_NAME_CHARS = 64;
export const MAX_ENDPOINTS = 32;
export const MAX_OWN_NOTE_CHARS = 4_000;
export const MAX_TXN_ROWS = 100;
export const MAX_OPERATIONS_KEPT = 10;
export const MAX_EDITS_KEPT = 50;
export const MAX_EDIT_BYTES_KEPT = 16 * 1024 * 1024;
export const MAX_IMPORT_CHUNK_BYTES = 1024 * 1024;
export const MAX_REFRESHED_LEASES = 200;
export const MANY_LEASES = 2_000;
export const MAX_SUMMARIES = 40;
export const MAX_GROUP_CHARS = 32;
export const MIN_KEEP_ALIVE_SECONDS = 5;
export const MAX_KEEP_ALIVE_SECONDS = 3_600;
export const MAX_TIMEOUT_SECONDS = 120;
