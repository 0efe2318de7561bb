// The results of decoding values. This file does not load zod, so the renderer may import its functions.
import type { MessageRef } from '#base/message.ts';

/** A value with its key, which selects the protobuf type and authenticates an encrypted value. */
export interface StoredValue {
  key: Uint8Array;
  value: Uint8Array;
  /** Becomes the `resourceVersion` of a Kubernetes object. */
  modRevision?: number | undefined;
}

export interface DecodeOptions {
  /** Shows secret data instead of masking it. */
  reveal?: boolean | undefined;
  /** With `reveal`, shows the text entries of a Secret under `stringData` instead of as base64. */
  stringData?: boolean | undefined;
  /** Keeps `metadata.managedFields`, which kubectl also leaves out by default. */
  managedFields?: boolean | undefined;
  /** Defaults to YAML for a Kubernetes object and to JSON for a protobuf message. */
  format?: 'yaml' | 'json' | undefined;
  /** False keeps long YAML lines unfolded, so that a search finds every phrase. */
  fold?: boolean | undefined;
}

/** English text with the id that the renderer translates. */
export interface Note {
  message: string;
  ref: MessageRef;
}

export interface Encryption {
  provider: string;
  keyName: string;
}

export interface DecodedValue {
  /** `encrypted` means that the value was not decrypted. A decrypted value has the format of its content. */
  format: 'kubernetes' | 'protobuf' | 'encrypted';
  /** The kind and name of an object, the type of a message, or the provider and key name of an encrypted value. */
  title: string;
  /** Null if the value cannot be shown in this format. `problems` gives the reason. */
  text: string | null;
  language: 'yaml' | 'json';
  /** Whether the value holds secret data, revealed or not. */
  isSensitive: boolean;
  /** Whether secret data in `text` was replaced by placeholders. */
  isMasked: boolean;
  /** False if parts of the value are unknown or damaged. Such text must not be used as a manifest. */
  isComplete: boolean;
  /** Whether the object has `metadata.managedFields`, shown or not. */
  hasManagedFields: boolean;
  /** Set if a decrypted object is marked for deletion, which its stored bytes do not show. */
  isTerminating?: true;
  encryption: Encryption | null;
  problems: Note[];
}

/** The numbers of values that did not match a search, but may contain a match. */
export interface UnsearchedValues {
  encrypted: number;
  /** Damaged, or with unknown fields. */
  undecoded: number;
  /** Their secret data is left out on purpose. */
  masked: number;
}

/** Returns why the text of a value is not all of its content, or null if it is. */
export function searchGapOf(value: DecodedValue | null): keyof UnsearchedValues | null {
  if (value === null) return null;
  if (value.format === 'encrypted') return 'encrypted';
  if (!value.isComplete) return 'undecoded';
  return value.isMasked ? 'masked' : null;
}

/** A message type for all keys below a prefix. */
export interface Assignment {
  prefix: Uint8Array;
  /** The fully qualified name, such as `shop.v1.Order`. */
  type: string;
}

/** A `.proto` file, or a binary `FileDescriptorSet`. */
export interface SchemaFile {
  name: string;
  content: Uint8Array;
}

export interface DecoderSettings {
  assignments: Assignment[];
  /** The names of the loaded keys. The keys themselves never leave the main process. */
  decryptionKeys: Encryption[];
}

/** Limits of one call. A caller splits longer lists. */
export const MAX_DECODED_VALUES = 1_000;
export const MAX_SCHEMA_FILES = 500;
export const MAX_SCHEMA_BYTES = 8 * 1024 * 1024;
export const MAX_ASSIGNMENTS = 200;
export const MAX_ENCRYPTION_CONFIG_CHARS = 1024 * 1024;

/** Returns the assignment with the longest prefix that matches the key. */
export function assignmentOf(
  assignments: readonly Assignment[],
  key: Uint8Array,
): Assignment | undefined {
  let best: Assignment | undefined;
  for (const one of assignments) {
    const isLonger = one.prefix.length > (best?.prefix.length ?? -1);
    if (isLonger && one.prefix.every((byte, i) => key[i] === byte)) best = one;
  }
  return best;
}

/** The number of changes in one call of `values.summarize`, which makes at most 4 MiB of values. */
export const MAX_SUMMARIES = 32;
