// CBOR as Kubernetes writes it: text is in byte strings, and binary data is tagged for conversion to base64.
import { decode, type TagDecoder } from 'cborg';
import { bufferOf } from './buffers.ts';
import { exactInteger, type Json, MAX_DEPTH } from './json.ts';

const BASE64_TAG = 22;
const SELF_DESCRIBED_TAG = 55799;

const TAGS: Record<number, TagDecoder> = {
  [SELF_DESCRIBED_TAG]: (content) => content(),
  [BASE64_TAG]: (content) => bufferOf(content() as Uint8Array).toString('base64'),
};

/** Checks for the self-described tag, with which Kubernetes starts every CBOR document. */
export function isCbor(value: Uint8Array): boolean {
  return value[0] === 0xd9 && value[1] === 0xd9 && value[2] === 0xf7;
}

/** Throws if the bytes are not CBOR that JSON can represent. */
export function parseCbor(bytes: Uint8Array): Json {
  const options = { useMaps: true, allowUndefined: false, allowNaN: false, allowInfinity: false };
  return convert(decode(bytes, { ...options, tags: TAGS }), 0);
}

function convert(value: unknown, depth: number): Json {
  if (depth > MAX_DEPTH) throw new RangeError('nested too deeply');
  if (value instanceof Uint8Array) return bufferOf(value).toString();
  if (typeof value === 'bigint') return exactInteger(value);
  if (Array.isArray(value)) return value.map((item) => convert(item, depth + 1));
  if (value instanceof Map) {
    const entries = [...value].map((entry) => entry.map((part) => convert(part, depth + 1)));
    if (entries.some(([name]) => typeof name !== 'string')) throw new TypeError('not a name');
    return Object.fromEntries(entries);
  }
  if (typeof value === 'symbol') throw new TypeError('a break outside a collection');
  return value as Json;
}
