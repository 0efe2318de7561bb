import { fstatSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { onTestFinished } from 'vitest';

type Transfer = [buffer: Buffer, offset: number, length: number, position: number];

/** Makes open files bypass the thread pool during this test, because a chain would spend most of its time there. */
export async function useSyncFiles(): Promise<void> {
  const handle = await open(import.meta.filename);
  await handle.close();
  const prototype = Object.getPrototypeOf(handle) as FileHandle;
  const { read, write, stat, truncate } = prototype;
  onTestFinished(() => void Object.assign(prototype, { read, write, stat, truncate }));
  Object.assign(prototype, {
    async read(this: FileHandle, ...[buffer, offset, length, position]: Transfer) {
      return { buffer, bytesRead: readSync(this.fd, buffer, offset, length, position ?? null) };
    },
    async write(this: FileHandle, ...transfer: Transfer) {
      return { bytesWritten: writeSync(this.fd, ...transfer) };
    },
    async stat(this: FileHandle) {
      return fstatSync(this.fd);
    },
    async truncate(this: FileHandle, length: number) {
      ftruncateSync(this.fd, length);
    },
  });
}
