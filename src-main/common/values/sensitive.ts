// Recognises Kubernetes values from their bytes, without a schema, so that any preview can do it synchronously.
import {
  type Assignment,
  assignmentOf,
  type DecodedValue,
  type StoredValue,
} from '#contract/values/decoded.ts';

const JSON_SECRET = /"kind"\s*:\s*"Secret(List)?"/;
/** CBOR writes a short string as one header byte and its characters. Kubernetes uses byte strings and text strings. */
const CBOR_SECRET = /[Dd]kind[Ff]Secret/;
/** Helm 3 names a release's object this way. Helm 2 labels it OWNER=TILLER. */
const HELM_NAME = /\/sh\.helm\.release\.v\d+\.[^/]*$/;
const HELM_LABEL = /owner.{1,6}(helm|tiller)/is;

const OPEN_BRACE = 0x7b;
/** The type of a protobuf object is at the start of its envelope. */
const TYPE_BYTES = 32;
const single = new TextDecoder('latin1');

function hasAt(bytes: Uint8Array, text: string, at = 0): boolean {
  for (let i = 0; i < text.length; i++) if (bytes[at + i] !== text.charCodeAt(i)) return false;
  return true;
}

function encodingOf(value: Uint8Array): 'protobuf' | 'encrypted' | 'cbor' | 'json' | null {
  if (hasAt(value, 'k8s\0')) return 'protobuf';
  if (hasAt(value, 'k8s:enc:')) return 'encrypted';
  if (hasAt(value, '\xd9\xd9\xf7')) return 'cbor';
  return value.find((byte) => byte > 0x20) === OPEN_BRACE ? 'json' : null;
}

export function isEncrypted(value: Uint8Array): boolean {
  return encodingOf(value) === 'encrypted';
}

/** Returns whether a value may be a Kubernetes object, plain or encrypted. Only the decoder can be certain. */
export function mayBeKubernetes(value: Uint8Array): boolean {
  const encoding = encodingOf(value);
  if (encoding !== 'json') return encoding !== null;
  const text = single.decode(value);
  return text.includes('"apiVersion"') && text.includes('"kind"') && text.includes('"metadata"');
}

/**
 * Returns whether the stored bytes expose a Kubernetes Secret or a Helm release. It also accepts the start of a value,
 * and then prefers a false alarm to a leak. An encrypted value exposes nothing.
 */
export function isSensitive(key: Uint8Array, value: Uint8Array): boolean {
  const encoding = encodingOf(value);
  if (encoding === null || encoding === 'encrypted') return false;
  if (encoding === 'protobuf') {
    const type = single.decode(value.subarray(0, TYPE_BYTES));
    if (type.includes('\x02v1\x12\x06Secret')) return true;
    return type.includes('\x02v1\x12\x09ConfigMap') && isHelmRelease(key, single.decode(value));
  }
  const text = single.decode(value);
  if (text.includes('ConfigMap') && isHelmRelease(key, text)) return true;
  const isBelowSecrets = () => single.decode(key).includes('/secrets/');
  if (encoding === 'cbor') return CBOR_SECRET.test(text) || isBelowSecrets();
  if (!JSON_SECRET.test(text) && !(text.includes('"apiVersion"') && isBelowSecrets())) return false;
  try {
    // Other objects refer to a Secret with a nested `kind`.
    const { kind } = JSON.parse(text) as { kind?: unknown };
    return kind === 'Secret' || kind === 'SecretList' || kind === 'List';
  } catch {
    return true;
  }
}

/** Returns whether only the cluster's decoder can read or mask a value. */
export function needsDecoder(
  assignments: readonly Assignment[],
  { key, value }: StoredValue,
): boolean {
  const isAssigned = assignmentOf(assignments, key) !== undefined;
  return isAssigned || mayBeKubernetes(value) || isSensitive(key, value);
}

/** Like `isSensitive`, but also uses what the decoder found, if it has run. */
export function exposesSecrets(
  { key, value }: StoredValue,
  decoded: DecodedValue | null | undefined,
): boolean {
  return (decoded?.isSensitive === true && decoded.encryption === null) || isSensitive(key, value);
}

function isHelmRelease(key: Uint8Array, text: string): boolean {
  return HELM_NAME.test(single.decode(key)) || (HELM_LABEL.test(text) && text.includes('release'));
}
