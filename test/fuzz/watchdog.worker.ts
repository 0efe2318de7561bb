// The worker thread that kills its process if a shared counter does not change between two checks.
import { writeSync } from 'node:fs';
import { workerData } from 'node:worker_threads';

export interface WatchdogOptions {
  count: Int32Array<SharedArrayBuffer>;
  hangMs: number;
  message: string;
}

const { count, hangMs, message } = workerData as WatchdogOptions;
for (;;) {
  const seen = Atomics.load(count, 0);
  Atomics.wait(count, 0, seen, hangMs);
  if (Atomics.load(count, 0) === seen) {
    // `process.stderr` would wait for the blocked main thread.
    writeSync(2, message);
    process.kill(process.pid, 'SIGKILL');
  }
}
