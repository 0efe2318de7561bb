/** The entry point of the worker thread that parses one key file. */
import { parentPort, workerData } from 'node:worker_threads';
import { loadDecoder } from './decoder.ts';
import { type ReadFile, type ReadingJob, readKeyFile } from './read-file.ts';

export type ReaderMessage = { read: number } | { file: ReadFile };

const send = (message: ReaderMessage) => parentPort?.postMessage(message);
const job = workerData as ReadingJob;
void loadDecoder(job.encoding).then((Decoder) =>
  send({ file: readKeyFile(job, (read) => send({ read }), Decoder) }),
);
