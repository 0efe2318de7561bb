// Builds protobuf values that no API server would write.
import { varintBytes, writeVarint } from '#base/varint.ts';

function varint(value: number): Buffer {
  const bytes = Buffer.alloc(varintBytes(value));
  writeVarint(bytes, value, 0);
  return bytes;
}

/** Encodes a number as a varint field, and anything else as a length-delimited one. */
export function field(number: number, ...parts: [number] | (string | Buffer)[]): Buffer {
  if (typeof parts[0] === 'number') return Buffer.concat([varint(number * 8), varint(parts[0])]);
  const payload = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  return Buffer.concat([varint(number * 8 + 2), varint(payload.length), payload]);
}

export function envelope(apiVersion: string, kind: string, ...raw: (string | Buffer)[]): Buffer {
  const type = field(1, field(1, apiVersion), field(2, kind));
  return Buffer.concat([Buffer.from('k8s\0'), type, field(2, ...raw)]);
}
