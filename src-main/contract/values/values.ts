import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { bytes, inCluster, keyBytes, revision } from '../fields.ts';
import type { ValueSummary } from '../history/history.ts';
import { MAX_PUT_BYTES } from '../keys/size.ts';
import {
  type DecodedValue,
  type DecoderSettings,
  MAX_ASSIGNMENTS,
  MAX_DECODED_VALUES,
  MAX_ENCRYPTION_CONFIG_CHARS,
  MAX_SCHEMA_BYTES,
  MAX_SCHEMA_FILES,
  MAX_SUMMARIES,
  type SchemaFile,
} from './decoded.ts';
import type { ValuePreview } from './preview.ts';

const value = bytes(MAX_PUT_BYTES);
const items = z
  .array(z.object({ key: keyBytes, value, modRevision: revision.optional() }).strict())
  .max(MAX_DECODED_VALUES);
const typeName = z.string().min(1).max(1_024);
const files = z
  .array(
    z.object({ name: z.string().min(1).max(1_024), content: bytes(MAX_SCHEMA_BYTES) }).strict(),
  )
  .max(MAX_SCHEMA_FILES);

/** These calls work on bytes that the caller has already read, so they send nothing to the cluster. */
export const VALUE_CALLS = {
  /** Returns null for a value that is neither a Kubernetes object nor below a prefix with a message type. */
  'values.decode': {
    input: inCluster({
      items,
      reveal: z.boolean().optional(),
      stringData: z.boolean().optional(),
      managedFields: z.boolean().optional(),
      format: z.enum(['yaml', 'json']).optional(),
    }),
    output: gives<(DecodedValue | null)[]>(),
    effect: 'app',
  },
  'values.preview': { input: inCluster({ items }), output: gives<ValuePreview[]>(), effect: 'app' },
  /** Describes each change in one line, decoded and with secrets masked. */
  'values.summarize': {
    input: inCluster({
      changes: z
        .array(z.object({ key: keyBytes, before: value, after: value }).strict())
        .max(MAX_SUMMARIES),
    }),
    output: gives<ValueSummary[]>(),
    effect: 'app',
  },
  /**
   * Returns for each value whether its stored or readable text has the word or field term `text`. Secret data never matches.
   * A value that does not match but could not be searched completely gives null instead of false.
   */
  'values.match': {
    input: inCluster({
      items,
      text: z.string().min(1).max(4_096),
    }),
    output: gives<(boolean | null)[]>(),
    effect: 'app',
  },
  /** Encodes proto3 JSON as a message of `type`, and copies the unknown fields of `base` into it. */
  'values.encode': {
    input: inCluster({ type: typeName, json: z.string().max(2 * MAX_PUT_BYTES), base: value }),
    output: gives<{ value: Uint8Array }>(),
    effect: 'app',
  },
  'values.settings': { input: inCluster({}), output: gives<DecoderSettings>(), effect: 'app' },
  'values.schemaFiles': { input: inCluster({}), output: gives<SchemaFile[]>(), effect: 'app' },
  /** Compiles schema files without saving them, and returns their message types. */
  'values.messageTypes': { input: inCluster({ files }), output: gives<string[]>(), effect: 'app' },
  /** Replaces the saved schema files and assignments of a cluster. */
  'values.setSchemas': {
    input: inCluster({
      files,
      assignments: z
        .array(z.object({ prefix: keyBytes, type: typeName }).strict())
        .max(MAX_ASSIGNMENTS),
    }),
    output: gives<DecoderSettings>(),
    effect: 'app',
  },
  /** Keeps the keys of an EncryptionConfiguration in memory, until they are forgotten or the app exits. */
  'values.loadDecryptionKeys': {
    input: inCluster({ configuration: z.string().max(MAX_ENCRYPTION_CONFIG_CHARS) }),
    output: gives<DecoderSettings>(),
    effect: 'app',
  },
  'values.forgetDecryptionKeys': {
    input: inCluster({}),
    output: gives<DecoderSettings>(),
    effect: 'app',
  },
} as const satisfies Calls;
