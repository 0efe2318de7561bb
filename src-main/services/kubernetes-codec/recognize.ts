// Recognizes Kubernetes values and reads their identity. Nothing here needs the schema table.
import { startsWith } from '#base/bytes.ts';
import { findField, readMessage, type WireMessage } from '#base/protobuf-fields.ts';
import { bufferOf, textOf } from './buffers.ts';
import { isCbor, parseCbor } from './cbor.ts';
import { isObject, type Json, type JsonObject, parseJson } from './json.ts';

export type Encoding = 'protobuf' | 'json' | 'cbor';

export interface ObjectSummary {
  encoding: Encoding;
  apiVersion: string;
  kind: string;
  name: string;
  /** Empty for cluster-scoped kinds. */
  namespace: string;
  uid: string;
}

const PROTOBUF_MAGIC = Buffer.from('k8s\0');
const ENCRYPTED_MAGIC = Buffer.from('k8s:enc:');

/** Protobuf and encrypted values are recognized by their first bytes, so they may still be damaged. */
export function recognize(value: Uint8Array): Encoding | 'encrypted' | null {
  if (startsWith(value, PROTOBUF_MAGIC)) return 'protobuf';
  if (startsWith(value, ENCRYPTED_MAGIC)) return 'encrypted';
  return readDocument(value)?.encoding ?? null;
}

/** Returns null if the value is encrypted, is not a Kubernetes object, or has a damaged envelope. */
export function summarize(value: Uint8Array): ObjectSummary | null {
  const envelope = readEnvelope(value);
  if (envelope === null) {
    const document = readDocument(value);
    return document && summaryOf(document.encoding, document.object);
  }
  const { apiVersion, kind, message } = envelope;
  const raw = findField(message, RAW);
  if (kind === '' || raw === undefined || raw.isTruncated) return null;
  const wrapped = readDocument(raw.bytes.subarray(raw.start, raw.end));
  if (wrapped !== null) return summaryOf('protobuf', wrapped.object);
  const metadata = findField(readMessage(raw), 1);
  const text = fieldTexts(metadata && readMessage(metadata));
  return {
    encoding: 'protobuf',
    apiVersion,
    kind,
    name: text(1),
    namespace: text(3),
    uid: text(5),
  };
}

export function summaryOf(encoding: Encoding, object: JsonObject): ObjectSummary {
  const text = (value: Json | undefined): string => (typeof value === 'string' ? value : '');
  const { name, namespace, uid } = isObject(object.metadata) ? object.metadata : ({} as JsonObject);
  return {
    encoding,
    apiVersion: text(object.apiVersion),
    kind: text(object.kind),
    name: text(name),
    namespace: text(namespace),
    uid: text(uid),
  };
}

/** The runtime.Unknown message that wraps every protobuf object. */
export interface Envelope {
  apiVersion: string;
  kind: string;
  message: WireMessage;
}

/** The field of the envelope that holds the object. */
export const RAW = 2;

export function readEnvelope(value: Uint8Array): Envelope | null {
  if (!startsWith(value, PROTOBUF_MAGIC)) return null;
  const bytes = bufferOf(value);
  const message = readMessage({ bytes, start: PROTOBUF_MAGIC.length, end: bytes.length });
  const typeMeta = findField(message, 1);
  const text = fieldTexts(typeMeta && readMessage(typeMeta));
  return { apiVersion: text(1), kind: text(2), message };
}

function fieldTexts(message: WireMessage | undefined): (number: number) => string {
  return (number) => textOf(message && findField(message, number));
}

/** Parses an object that is stored as JSON or CBOR, as custom resources are. */
export function readDocument(
  value: Uint8Array,
): { encoding: 'json' | 'cbor'; object: JsonObject } | null {
  const encoding = isCbor(value) ? 'cbor' : 'json';
  if (encoding === 'json' && value[0] !== 0x7b) return null;
  const bytes = bufferOf(value);
  if (!bytes.includes('apiVersion')) return null;
  try {
    const object = encoding === 'cbor' ? parseCbor(bytes) : parseJson(bytes.toString());
    const isKubernetes =
      isObject(object) &&
      typeof object.apiVersion === 'string' &&
      typeof object.kind === 'string' &&
      isObject(object.metadata);
    return isKubernetes ? { encoding, object } : null;
  } catch {
    return null;
  }
}
