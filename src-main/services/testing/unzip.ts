import { crc32, inflateRawSync } from 'node:zlib';

/** Reads the text files of a zip archive through its central directory, and verifies their checksums. */
export function unzip(bytes: Uint8Array): Map<string, string> {
  const file = Buffer.from(bytes);
  const end = file.lastIndexOf(Buffer.from('PK\x05\x06', 'latin1'));
  let at = file.readUInt32LE(end + 16);
  const texts = new Map<string, string>();
  for (let i = 0; i < file.readUInt16LE(end + 10); i++) {
    const [packed, size] = [file.readUInt32LE(at + 20), file.readUInt32LE(at + 24)];
    const nameBytes = file.readUInt16LE(at + 28);
    const name = file.toString('utf8', at + 46, at + 46 + nameBytes);
    const local = file.readUInt32LE(at + 42);
    const start = local + 30 + file.readUInt16LE(local + 26) + file.readUInt16LE(local + 28);
    const content = inflateRawSync(file.subarray(start, start + packed));
    if (content.length !== size || crc32(content) !== file.readUInt32LE(at + 16)) {
      throw new Error(`${name} is damaged`);
    }
    texts.set(name, content.toString());
    at += 46 + nameBytes;
  }
  return texts;
}
