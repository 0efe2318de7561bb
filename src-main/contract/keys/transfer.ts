import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, keyBytes, nonEmptyKey, revision } from '../fields.ts';
import type { ChangedValues, ValueSummary } from '../history/history.ts';
import { type BulkProgress, bulkScope, listsAll, stays } from './bulk.ts';
import {
  EXPORT_FORMATS,
  IMPORT_ENCODINGS,
  IMPORT_FORMATS,
  type ImportEncoding,
  type ImportFormat,
} from './file-formats.ts';
import { type PlanPreview, planRules } from './plan.ts';

/** The maximum size of one uploaded chunk. */
export const MAX_IMPORT_CHUNK_BYTES = 1024 * 1024;
/** The number of parse errors that are listed. The count includes all of them. */
export const MAX_IMPORT_SAMPLE = 8;
/**
 * The number of keys that a preview lists: new keys, and keys with a different value, which the user can choose
 * individually.
 */
export const MAX_IMPORT_CHOICES = 200;
/** The number of bytes shown of each value in the readings of an ambiguous file. */
export const IMPORT_SAMPLE_BYTES = 64;

const exportFormat = z.enum(EXPORT_FORMATS);
const importFormat = z.enum(IMPORT_FORMATS);

const importId = z.string().regex(/^i[0-9]{1,9}$/);
/** The prefix that the file is matched with. Its other keys are left out, and only keys below it can be deleted. */
const folder = nonEmptyKey.optional();

export const KEY_TRANSFER_CALLS = {
  /**
   * Starts staging a file and deletes an earlier one of this cluster. The format is detected unless it is given, with
   * `fileName` as evidence. The file is deleted at the latest when the caller disconnects.
   */
  'keys.importOpen': {
    input: inCluster({ format: importFormat.optional(), fileName: z.string().optional() }),
    output: gives<{ id: string }>(),
    effect: 'app',
  },
  'keys.importChunk': {
    input: inCluster({ id: importId, bytes: bytes(MAX_IMPORT_CHUNK_BYTES) }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
  /** Returns the summaries that the last preview has deferred for these keys of its sample; null for any other key. */
  'keys.importSummaries': {
    input: inCluster({ id: importId, keys: z.array(keyBytes).max(MAX_IMPORT_CHOICES) }),
    output: gives<(ValueSummary | null)[]>(),
    effect: 'app',
  },
  /** Returns both values of a key whose summary the last preview has deferred; null for any other key. */
  'keys.importValues': {
    input: inCluster({ id: importId, key: keyBytes }),
    output: gives<ImportedValues | null>(),
    effect: 'app',
  },
  'keys.importClose': {
    input: inCluster({ id: importId }),
    output: gives<Record<string, never>>(),
    effect: 'app',
  },
} as const satisfies Calls;

export const KEY_TRANSFER_STREAMS = {
  /** Exports keys at one revision as a file. Closing the stream cancels it. */
  'keys.export': {
    input: inCluster({ scope: bulkScope, format: exportFormat, revision: revision.optional() }),
    output: gives<ExportItem>(),
    effect: 'read',
    cost: 'result',
  },
  /** Previews an import without changing anything. How the file is read also applies to the following run. */
  'keys.importCheck': {
    input: inCluster({
      id: importId,
      rules: planRules,
      format: importFormat.optional(),
      /** Prepended to each key. */
      prefix: keyBytes.optional(),
      encoding: z.enum(IMPORT_ENCODINGS).optional(),
      folder,
      /**
       * Without `folder`: lists the `extra` keys of this folder if it contains all keys of the file, and otherwise those of the
       * deepest one that does.
       */
      likelyFolder: keyBytes.optional(),
      listsAll,
    }),
    output: gives<ImportCheck>(),
    effect: 'read',
    cost: 'result',
  },
  /**
   * Imports the file as previewed at `revision`. Closing the stream cancels it between two transactions, unless `stays`
   * is set.
   */
  'keys.importRun': {
    input: inCluster({
      id: importId,
      rules: planRules,
      folder,
      revision,
      /** Skips entries with errors. Otherwise a file with errors is not imported at all. */
      skipErrors: z.boolean().default(false),
      /** Names the operation in the list. */
      fileName: z.string().max(4_096).optional(),
      stays,
    }),
    output: gives<BulkProgress>(),
    effect: 'destroy',
    needs: 'write',
  },
} as const satisfies Calls;

export type ExportItem =
  | { kind: 'opened'; total: number; revision: number }
  | { kind: 'chunk'; text: string; keys: number }
  /** `isPartial` is set if ZooKeeper or Consul denied access to some keys of the scope. */
  | {
      kind: 'done';
      keys: number;
      /** Individually named keys that do not exist. Absent if there are none. */
      missing?: number;
      isPartial?: true;
    };

export interface ImportError {
  /** Counted from 1. */
  line: number;
  message: string;
}

export interface ImportedValues extends ChangedValues {
  /** The file shows that the values are credentials, although they and their key may not. */
  isSecret: boolean;
}

/** One way to read a file. */
export interface ImportReading {
  format: ImportFormat;
  count: number;
  faultCount: number;
  /** The first entries in which the readings differ. An ellipsis replaces the rest of a long value. */
  sample: { key: Uint8Array; value: Uint8Array }[];
}

export interface ImportQuestion {
  /** The likeliest first. A single reading is possible, but nothing in the file confirms it. */
  readings: ImportReading[];
}

export interface ImportedFile {
  /** null if the file is not text, so that its format cannot be detected. */
  format: ImportFormat | null;
  /** The formats of `question`, if there is one. */
  choices: ImportFormat[];
  /** Set if the file cannot be imported until the user has chosen a reading. */
  question?: ImportQuestion | undefined;
  encoding: ImportEncoding;
  /** The file is no text in `encoding`, so nothing was read. Its only error names the first invalid line. */
  needsEncoding?: boolean;
  /** If the user has chosen the encoding, the first entry that is not ASCII, as `key = value`. */
  example?: string | undefined;
  /** The file is compressed. */
  isPacked: boolean;
  /** Describes everything in the file that is not imported, except syntax, comments and entries with errors. */
  omitted: string[];
  /** Sentences about the file that do not prevent the import. */
  warnings: string[];
  /** The number of keys that had a lease. */
  leased: number;
  /** The file may be the result of a mistake, which a warning names. An import that would overwrite a value fails. */
  isCreateOnly?: boolean;
  /** The file is marked as lacking some keys. */
  isIncomplete?: boolean;
}

/** The keys below the matched folder that are only in the cluster. */
export interface ExtraKeys {
  /** Those without a lease. */
  count: number;
  /** Those with a lease, which are never deleted. */
  leased: number;
  /** Without the rule `delete`, the search ends after MAX_IMPORT_CHOICES keys. */
  hasMore?: true;
  /** The first key in which no separator follows the prefix, as /app2/a for /app. */
  sibling?: Uint8Array;
  sample: Uint8Array[];
}

/** Why a file does not show which keys a prefix should have. Each is also the name of its message. */
export type FileMismatch = 'incompleteFile' | 'emptyFile' | 'noKeyBelow';

/** The sample has conflicts first, then other keys with a different value, whose summaries are deferred, then new keys. */
export interface ImportCheck extends PlanPreview<ValueSummary> {
  /** null while the file is still being read. */
  file: ImportedFile | null;
  /** The fraction of the file that has been read, from 0 to 1. */
  read: number;
  /**
   * Existing keys with a different value that were modified after the file was exported, if the file records that.
   * Importing them would overwrite a newer change.
   */
  conflicts: number;
  /** The conflicts whose entries have no revision, so that nothing is known about a later change. */
  withoutRevision: number;
  /** The folder that the file was matched with. */
  folder?: Uint8Array | undefined;
  /** Absent if there is a `mismatch`, or if the user may not list the folder. */
  extra?: ExtraKeys | undefined;
  mismatch?: FileMismatch | undefined;
  faults: ImportError[];
  faultCount: number;
}
