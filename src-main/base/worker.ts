import { Worker, type WorkerOptions } from 'node:worker_threads';

/**
 * Starts a worker thread. Write `script` as `new URL('./<name>.worker.ts', import.meta.url)`, which
 * resources/build/workers.ts replaces with the bundled script in builds and tests.
 */
export function startWorker(
  script: URL,
  options: Pick<WorkerOptions, 'workerData' | 'resourceLimits'> = {},
): Worker {
  // The process's flags, such as a profiler's, must not apply to the thread.
  return new Worker(script, { ...options, execArgv: [] });
}
