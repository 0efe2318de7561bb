import { readdirSync } from 'node:fs';

/** The folders with the data of each release, from the oldest to the newest. */
export const RELEASES: string[] = readdirSync(import.meta.dirname)
  .filter((name) => /^\d+$/.test(name))
  .sort((a, b) => Number(a) - Number(b));
