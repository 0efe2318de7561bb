import { rmSync, writeFileSync } from 'node:fs';

const PRELOAD = new URL('journal-hold-preload.mjs', import.meta.url);

/** The file is beside the data folder, because the app rejects a new folder that is not empty. */
const holdFile = (dataDir: string): string => `${dataDir}.hold`;

/**
 * Returns the variables for an app whose bulk operation stalls at `key` until `releaseJournal`. The transaction with
 * that key is applied, but its outcome is not recorded. A held link would not do, because the operation would time out.
 */
export function holdJournalAt(dataDir: string, key: string): NodeJS.ProcessEnv {
  writeFileSync(holdFile(dataDir), key);
  return {
    NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${PRELOAD.href}`,
    JOURNAL_HOLD_FILE: holdFile(dataDir),
  };
}

export function releaseJournal(dataDir: string): void {
  rmSync(holdFile(dataDir));
}
