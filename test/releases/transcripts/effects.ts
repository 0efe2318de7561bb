/** Finds the files and keys that a step has changed. */
import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { gunzipSync } from 'node:zlib';
import type { Etcd3 } from 'etcd3';
import { jsonLines } from './outcome.ts';

export type State = Map<string, unknown>;

const BOLT_MAGIC = Buffer.from('edda0ced', 'hex');

export function changes(before: State, after: State): [string, unknown][] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((name) => !isDeepStrictEqual(before.get(name), after.get(name)))
    .sort()
    .map((name) => [name, after.get(name) ?? null]);
}

/** Skips names that start with a dot, which scripts use for data folders. */
export function filesIn(dir: string, prefix = ''): State {
  const entries = readdirSync(dir, { withFileTypes: true }).filter(({ name }) => name[0] !== '.');
  return new Map(
    entries.flatMap((entry): [string, unknown][] => {
      const [path, name] = [join(dir, entry.name), prefix + entry.name];
      if (entry.isDirectory()) return [...filesIn(path, `${name}/`)];
      return entry.isFile() ? [[name, contentOf(readFileSync(path))]] : [];
    }),
  );
}

function contentOf(bytes: Buffer): unknown {
  if (bytes[0] === 0x1f) return { gzip: contentOf(gunzipSync(bytes)) };
  if (bytes.subarray(16, 20).equals(BOLT_MAGIC)) return '<snapshot>';
  const text = bytes.toString();
  // An indented document becomes one line, so that its objects may gain fields too.
  return jsonLines(text) ?? jsonLines(text.replaceAll('\n', '')) ?? textOf(bytes);
}

/** Reads with a client that is not ours. */
export async function keysIn(client: Etcd3 | undefined): Promise<State> {
  const { kvs = [] } = (await client?.getAll().exec()) ?? {};
  return new Map(
    kvs.map(({ key, value, lease }) => [
      textOf(key),
      lease === '0' ? textOf(value) : { value: textOf(value), lease },
    ]),
  );
}

function textOf(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString() : `0x${bytes.toString('hex')}`;
}
