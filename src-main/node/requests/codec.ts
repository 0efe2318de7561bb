import { MAX_VARINT_BYTES, writeVarint } from '#base/varint.ts';
import { Chunk, RequestsResponse } from '#proto/raftdeck/recorder.ts';

/** The tag of both RequestsResponse.chunks and Chunk.records. */
const TAG_1_BYTES = 0x0a;
const NOTHING: Buffer = Buffer.alloc(0);

/** Encodes a response in parts that refer to the records. The generated codec would copy megabytes several times. */
export function encodeRequests(response: RequestsResponse): Buffer[] {
  const chunks = response.chunks.flatMap((chunk) => {
    const { records } = chunk;
    const prefix = fieldPrefix(records.length);
    const names = Buffer.from(Chunk.encode({ ...chunk, records: NOTHING }).finish());
    return [fieldPrefix(prefix.length + records.length + names.length), prefix, records, names];
  });
  return [...chunks, Buffer.from(RequestsResponse.encode({ ...response, chunks: [] }).finish())];
}

function fieldPrefix(length: number): Buffer {
  const bytes = Buffer.alloc(1 + MAX_VARINT_BYTES, TAG_1_BYTES);
  return bytes.subarray(0, writeVarint(bytes, length, 1));
}
