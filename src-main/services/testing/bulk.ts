/** Creates bulk operations whose files are deleted when the test process exits. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EtcdConnection } from '#remote/connection.ts';
import { BulkOperations } from '../keys/bulk/bulk-operations.ts';
import type { BulkPut, BulkStep } from '../keys/bulk-change.ts';

const folders: string[] = [];
process.once('exit', () => {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
});

/** Reports a long round trip, so that requests overlap without the test having to wait. */
export class DistantConnection extends EtcdConnection {
  override get roundTripMs(): number {
    return 100;
  }
}

export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftdeck-operations-'));
  folders.push(folder);
  return folder;
}

/** Copies a folder of operations as the next process would find it if this one were killed now, which ends its claim. */
export function copyAsIfKilled(folder: string, copy: string): void {
  const filter = (path: string): boolean => !path.includes('claim-') && !path.endsWith('.sock');
  cpSync(folder, copy, { recursive: true, filter });
}

export function newBulk(
  etcd: EtcdConnection,
  limits: { retryForMs?: number } = {},
): BulkOperations {
  return new BulkOperations(etcd, newFolder(), limits);
}

/** Returns steps that create keys with a value. */
export function creations(
  keys: readonly (string | Buffer)[],
  value: (i: number) => string | Buffer = () => 'v',
): BulkStep[] {
  return keys.map((key, index) => {
    const put: BulkPut = { value: Buffer.from(value(index) as string), lease: 0n };
    const change = { key: Buffer.from(key as string), expectModRevision: 0, put, old: null };
    return { changes: [change], cursor: index };
  });
}
