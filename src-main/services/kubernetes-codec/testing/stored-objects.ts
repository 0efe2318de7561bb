import { readFileSync } from 'node:fs';
import type { JsonObject } from '../json.ts';

export interface StoredObject {
  key: string;
  /** The bytes in etcd. */
  value: Buffer;
  /** The API server's JSON of the same object. */
  object: JsonObject;
}

/** Returns 51 objects with invented content, as kube-apiserver 1.36.8 stored and served them. */
export function storedObjects(): StoredObject[] {
  const lines = readFileSync(new URL('objects.jsonl', import.meta.url), 'utf8').trim();
  return lines.split('\n').map((line) => {
    const { key, value, object } = JSON.parse(line);
    return { key, value: Buffer.from(value, 'base64'), object };
  });
}

export function storedObject(key: string): StoredObject {
  const found = storedObjects().find((one) => one.key === key);
  if (found === undefined) throw new Error(`no stored object ${key}`);
  return found;
}
