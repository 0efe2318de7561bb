/** Recognises a `deletionTimestamp` in stored bytes without a schema, so that any preview of a write can check for it. */
import { isEncrypted, mayBeKubernetes } from '../values/sensitive.ts';
import { readPayload } from '../values/wire.ts';

const PROTOBUF_MAGIC = 'k8s\0';
/** The field numbers of the envelope's object, its metadata and its timestamp, which are the same for every kind. */
const PROTOBUF_PATH = [2, 1, 9];
/** CBOR writes the name and the time each as one header byte and its characters. */
const CBOR_MARK = /[Qq]deletionTimestamp[Tt]\d{4}-/;
const latin1 = new TextDecoder('latin1');

/** Kubernetes deletes a marked version again if it is restored. */
export type DeletionMark = 'marked' | 'unmarked' | 'unknown';

/** The mark of an encrypted value is unknown. Null stands for a value that could not be decrypted. */
export function deletionMarkOf(value: Uint8Array | null): DeletionMark {
  if (value === null || isEncrypted(value)) return 'unknown';
  return hasMark(value) ? 'marked' : 'unmarked';
}

function hasMark(value: Uint8Array): boolean {
  if (!mayBeKubernetes(value)) return false;
  if (latin1.decode(value.subarray(0, PROTOBUF_MAGIC.length)) === PROTOBUF_MAGIC) {
    return PROTOBUF_PATH.reduce(readPayload, value.subarray(PROTOBUF_MAGIC.length)).length > 0;
  }
  const text = latin1.decode(value);
  if (!text.includes('deletionTimestamp')) return false;
  try {
    return Boolean(JSON.parse(text).metadata.deletionTimestamp);
  } catch {
    return CBOR_MARK.test(text);
  }
}
