// Separate from bulk.ts, so that a command can use these limits without loading zod.

/** The maximum number of individually listed keys, which covers all matches of a search. Larger sets are given by prefix. */
export const MAX_BULK_KEYS = 5_000;
/** The same limit for the arguments of a command, whose length the operating system restricts. */
export const MAX_COMMAND_KEYS = 1_000;
/** The maximum number of ranges in one selection. A folder with excluded keys becomes several ranges. */
export const MAX_BULK_RANGES = 100;
/** The number of example keys in a check or result. The counts include all keys. */
export const MAX_BULK_SAMPLE = 8;
