import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TextDecoder as WebDecoder } from '@exodus/bytes/encoding.js';
import { type ReadFile, type ReadingJob, readKeyFile } from '../read-file.ts';

interface StagedKey {
  key?: string;
  value?: string;
  keyBase64?: string;
  valueBase64?: string;
  isSecret?: boolean;
}

/** Reads a file as an import does, and returns the result with the staged keys. */
export function read(
  content: string | Buffer,
  format: ReadingJob['format'] = null,
  prefix = '',
  options: Pick<ReadingJob, 'encoding' | 'fileName'> = {},
): ReadFile & { keys: StagedKey[] } {
  const folder = mkdtempSync(join(tmpdir(), 'raftdeck-key-files-'));
  try {
    const [from, to] = [join(folder, 'file'), join(folder, 'keys')];
    writeFileSync(from, content);
    const found = readKeyFile(
      { from, to, format, prefix: Buffer.from(prefix), ...options },
      () => {},
      options.encoding && WebDecoder,
    );
    const lines = readFileSync(to, 'utf8').split('\n').filter(Boolean);
    if (lines.length !== found.count)
      throw new Error(`${lines.length} keys, but a count of ${found.count}`);
    return { ...found, keys: lines.map((line) => JSON.parse(line)) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export function pairs({ keys }: { keys: StagedKey[] }): (string | undefined)[][] {
  return keys.map((one) => [one.key ?? one.keyBase64, one.value ?? `base64 ${one.valueBase64}`]);
}
