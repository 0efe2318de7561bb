/** Implements `--decode`. Values are decoded in this process, so that decryption keys never reach a running app. */
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { type DecodedValue, MAX_SCHEMA_BYTES, type StoredValue } from '#contract/values/decoded.ts';
import { failure } from '#remote/failure.ts';
import { messageTypesOf, ValueDecoder } from '#services/values/value-decoder.ts';
import { UsageError } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import type { DecodeFlags } from './decode-options.ts';

const MAX_LISTED_TYPES = 10;

/** Returns null for each value that needs no decoding. */
export type Decode = (items: readonly StoredValue[]) => Promise<(DecodedValue | null)[]>;

/** Uses the cluster's saved protobuf types unless the flags give one. */
export async function decoderFor(
  { client, clusterId }: Target,
  flags: DecodeFlags & { fold?: boolean },
): Promise<Decode> {
  const decoder = new ValueDecoder(null);
  if (flags.encryptionConfig !== undefined) {
    await decoder.loadDecryptionKeys((await readSmallFile(flags.encryptionConfig)).toString());
  }
  const given = await Promise.all(
    (flags.proto ?? []).map(async (name) => ({ name, content: await readSmallFile(name) })),
  );
  const files = given.length > 0 ? given : await client.call('values.schemaFiles', { clusterId });
  if (flags.protoType !== undefined) {
    if (files.length === 0) throw new UsageError('--proto-type needs a schema', 'add --proto FILE');
    await decoder.setSchemas(files, [{ prefix: new Uint8Array(), type: flags.protoType }]);
  } else if (given.length > 0) {
    const types = (await messageTypesOf(given)).slice(0, MAX_LISTED_TYPES).join(', ');
    throw new UsageError('--proto needs a message type', `add --proto-type, such as: ${types}`);
  } else {
    const { assignments } = await client.call('values.settings', { clusterId });
    await decoder.setSchemas(files, assignments);
  }
  const { decode: format, reveal, showManagedFields: managedFields, fold } = flags;
  return (items) => decoder.decode(items, { format, reveal, managedFields, fold });
}

/** Also reads pipes, so that keys can come from another command without touching the disk. */
async function readSmallFile(path: string): Promise<Buffer> {
  const content = await buffer(createReadStream(path, { end: MAX_SCHEMA_BYTES })).catch(
    (error: unknown) => {
      throw new CodedError('FileUnreadable', errorMessage(error));
    },
  );
  if (content.length <= MAX_SCHEMA_BYTES) return content;
  const hint = 'check that it is a schema or an EncryptionConfiguration';
  throw failure('TooLarge', `${path} is too large`, hint);
}

/** Returns the decoded text, with a final line break. Throws if the value cannot be shown. */
export function requireText(decoded: DecodedValue, flags: DecodeFlags): string {
  if (decoded.text !== null) return withNewline(decoded.text);
  const { encryption, isMasked, problems } = decoded;
  if (encryption !== null && encryption.provider !== 'kms' && !flags.encryptionConfig) {
    const message = `the value is encrypted with the ${encryption.provider} key "${encryption.keyName}"`;
    const hint = "add --encryption-config with the API server's EncryptionConfiguration";
    throw failure('FailedPrecondition', message, hint);
  }
  const reasons = problems.map(({ message }) => message).join('; ');
  const hint = isMasked ? 'add --reveal' : 'use --raw without --decode for the stored bytes';
  const what = encryption === null ? 'the value' : `the value (${decoded.title})`;
  throw failure('InvalidArgument', `cannot decode ${what}: ${reasons}`, hint);
}

export function withNewline(text: string): string {
  return text.endsWith('\n') ? text : `${text}\n`;
}

/** Returns the notes for standard error about values that were masked or only partly decoded. */
export function notesOf(values: readonly (DecodedValue | null)[]): string {
  const notes = values.flatMap((value) => [
    ...(value?.problems ?? []).map(({ message }) => `Warning: ${message}`),
    ...(value?.isMasked ? ['Secret data is masked. Add --reveal to show it.'] : []),
  ]);
  return [...new Set(notes)].map((note) => `${note}\n`).join('');
}

/** The fields that replace `value` in a JSON line. */
export function decodedJson({ text, isMasked, isComplete, encryption }: DecodedValue): object {
  return { decoded: text, isMasked, isComplete, encryption };
}

export type StoredRow = StoredValue &
  Pick<KeyRow, 'lease' | 'createRevision' | 'modRevision' | 'version'>;

/** Reads keys and values page by page, at one revision. `take` resolves with false to stop. */
export async function readPages(
  { client, clusterId }: Target,
  input: { scope: BulkScope; revision?: number },
  take: (rows: StoredRow[], total: number) => Promise<boolean>,
): Promise<{ isPartial: boolean }> {
  let total = 0;
  let isPartial = false;
  await client.follow('keys.export', { clusterId, ...input, format: 'jsonl' }, async (item) => {
    if (item.kind === 'opened') total = item.total;
    if (item.kind === 'done') isPartial = item.isPartial === true;
    if (item.kind !== 'chunk') return false;
    return !(await take(item.text.trimEnd().split('\n').map(parseRow), total));
  });
  return { isPartial };
}

function parseRow(line: string): StoredRow {
  const fields = JSON.parse(line);
  const bytes = (name: string): Buffer =>
    name in fields ? Buffer.from(fields[name]) : Buffer.from(fields[`${name}Base64`], 'base64');
  return { lease: null, ...fields, key: bytes('key'), value: bytes('value') };
}
