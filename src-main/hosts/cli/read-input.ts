import { failure } from '#remote/failure.ts';

/** Reads a stream into memory. Throws InvalidArgument as soon as it exceeds the limit, without reading the rest. */
export async function readAtMost(
  source: AsyncIterable<Buffer | string>,
  maxBytes: number,
  name: string,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of source) {
    const bytes = Buffer.from(chunk);
    size += bytes.length;
    if (size > maxBytes) {
      const message = `${name} is larger than the limit of ${maxBytes / 1024 ** 2} MiB`;
      throw failure('InvalidArgument', message, 'check that this is the intended input');
    }
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}
