import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, keyBytes, revision } from '../fields.ts';
import { type BulkProgress, bulkScope, stays } from './bulk.ts';
import { EXPORT_FORMATS, IMPORT_FORMATS, type ImportFormat } from './file-formats.ts';

/** One piece of a file on its way to main. */
export const MAX_IMPORT_CHUNK_BYTES = 1024 * 1024;
/** Faults that are told one by one; all are counted. */
export const MAX_IMPORT_SAMPLE = 8;
/** Keys that are told one by one: those with another value than the file has, to choose for each, and new ones. */
export const MAX_IMPORT_CHOICES = 200;
/** Bytes of each value that a sample shows. */
export const IMPORT_SAMPLE_BYTES = 64;

const exportFormat = z.enum(EXPORT_FORMATS);
const importFormat = z.enum(IMPORT_FORMATS);

const importId = z.string().regex(/^i[0-9]{1,9}$/);
/** Keys that exist already are changed, or left alone. */
const overwrite = z.boolean();

export const KEY_TRANSFER_CALLS = {
  /**
   * Starts staging a file and deletes an earlier one of this cluster. The format is detected unless it is given. The
   * file is deleted at the latest when the caller disconnects.
   */
  'keys.importOpen': {
    input: inCluster({ format: importFormat.optional() }),
    output: gives<{ id: string }>(),
    effect: 'app',
  },
  'keys.importChunk': {
    input: inCluster({ id: importId, bytes: bytes(MAX_IMPORT_CHUNK_BYTES) }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  'keys.importClose': {
    input: inCluster({ id: importId }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const KEY_TRANSFER_STREAMS = {
  /** Keys as of one revision, as a file; closing it cancels. */
  'keys.export': {
    input: inCluster({ scope: bulkScope, format: exportFormat, revision: revision.optional() }),
    output: gives<ExportItem>(),
    effect: 'read',
  },
  /** What the file would change, read like this from now on. Changes nothing. */
  'keys.importCheck': {
    input: inCluster({
      id: importId,
      overwrite,
      format: importFormat.optional(),
      /** Is put before each key. */
      prefix: keyBytes.optional(),
    }),
    output: gives<ImportCheck>(),
    effect: 'read',
  },
  /** Writes it as it was checked at a revision; closing it ends it between two transactions. */
  'keys.importRun': {
    input: inCluster({
      id: importId,
      overwrite,
      /** Keys that exist and for which the other choice holds. */
      except: z.array(keyBytes).max(MAX_IMPORT_CHOICES).default([]),
      revision,
      /** Writes the rest of a file with faults; without it, nothing of one. */
      skipFaults: z.boolean().default(false),
      stays,
    }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
  },
} as const satisfies Calls;

export type ExportItem =
  | { kind: 'opened'; total: number; revision: number }
  | { kind: 'chunk'; text: string; keys: number }
  | { kind: 'done'; keys: number };

export interface ImportFault {
  /** Counted from 1. */
  line: number;
  message: string;
}

export interface ImportSample {
  key: Uint8Array;
  what: 'add' | 'change' | 'conflict';
  /** Beginnings of the value there is, null if there is none, and of that in the file. */
  present: Uint8Array | null;
  value: Uint8Array;
}

export interface ImportedFile {
  /** null: it cannot be read as text, so that nothing tells. */
  format: ImportFormat | null;
  /** It may be any of these, which come to other keys: one has to be chosen. Empty: there is no doubt. */
  choices: ImportFormat[];
  encoding: 'utf-8' | 'utf-16';
  /** It was compressed. */
  isPacked: boolean;
  /** Columns of a table that are neither keys nor values. */
  leftOut: string[];
}

export interface ImportCheck {
  /** null: it is still being read. */
  file: ImportedFile | null;
  /** Of its bytes, from 0 to 1. */
  read: number;
  looked: number;
  total: number;
  revision: number;
  adds: number;
  /** Keys that exist and get the value of the file. */
  changes: number;
  /**
   * Of those that exist with another value, keys that were written after the file was, as far as it
   * says: whoever changed them does not know the file, and the file does not know them.
   */
  conflicts: number;
  same: number;
  /** Keys that exist and are left alone. */
  kept: number;
  /** Conflicts first, then others that exist with another value, then a few new ones. */
  sample: ImportSample[];
  faults: ImportFault[];
  faultCount: number;
  isDone: boolean;
}
