import type { LoadedKey } from './version-rows.ts';
import { nameOf } from './wants.ts';

/** Single keys that are asked for together. They go from their rows to the answers, without a store between. */
export class Gets {
  readonly keys: Buffer[] = [];
  /** By name, once they are loaded. Null: there is no such key. */
  readonly versions = new Map<string, Buffer | null>();

  add(name: string, key: Buffer): void {
    if (this.versions.has(name)) return;
    this.versions.set(name, null);
    this.keys.push(key);
  }

  found({ key, version }: LoadedKey): void {
    this.versions.set(nameOf(key), Buffer.from(version));
  }

  /** Before they are loaded again. */
  forget(): void {
    for (const name of this.versions.keys()) this.versions.set(name, null);
  }
}
