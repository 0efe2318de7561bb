/** The entry point of the worker thread that parses one key file. */
import { parentPort, workerData } from 'node:worker_threads';
import { type ReadFile, type ReadingJob, readKeyFile } from './read-file.ts';

export type ReaderMessage = { read: number } | { file: ReadFile };

const send = (message: ReaderMessage) => parentPort?.postMessage(message);
send({ file: readKeyFile(workerData as ReadingJob, (read) => send({ read })) });
