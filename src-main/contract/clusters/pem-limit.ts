// Separate from profiles.ts, so that a command does not load zod for it.
export const MAX_PEM_CHARS = 256 * 1024;
