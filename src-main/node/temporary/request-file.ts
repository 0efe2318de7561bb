/** Records a temporary node's requests in a file, so that they outlive a process that the test kills. */
import { appendFileSync, existsSync, statSync } from 'node:fs';
import { rotateLog } from '#base/fs/log-rotation.ts';
import { RequestsResponse } from '#proto/raftdeck/recorder.ts';
import type { RequestRecorder } from '../requests/recorder.ts';
import { CallerProcesses } from './caller-processes.ts';

const FLUSH_INTERVAL_MS = 100;
/** The file is rotated at this size, and one older file is kept. */
const MAX_FILE_BYTES = 12 * 1024 * 1024;
const FOREVER_MS = 0xffffffff;

/**
 * Starts recording, and returns a function that flushes now. Each line of the file is a RequestsResponse in base64,
 * followed by a dot that marks it as complete. The owner of a new connection follows its first requests in a later line.
 */
export function recordRequests(
  recorder: RequestRecorder,
  file: string,
  clientPort: number,
): () => Promise<void> {
  let from = 0;
  let hasLostSome = false;
  const append = (response: RequestsResponse): void => {
    try {
      if ((statSync(file, { throwIfNoEntry: false })?.size ?? 0) > MAX_FILE_BYTES) {
        hasLostSome ||= existsSync(`${file}.1`);
        rotateLog(file, 1);
      }
      if (hasLostSome) response.dropped ||= 1;
      const line = Buffer.from(RequestsResponse.encode(response).finish()).toString('base64');
      // The first line break ends a line that a kill has torn.
      appendFileSync(file, `\n${line}.\n`, { mode: 0o600 });
    } catch {
      // A full disk must not crash the node under test.
      hasLostSome = true;
    }
  };
  const processes = new CallerProcesses(clientPort, (owners) =>
    append(RequestsResponse.create({ owners })),
  );
  const write = (): void => {
    for (let more = true; more;) {
      const response = recorder.read({ reader: 'test cluster', holdMs: FOREVER_MS, from });
      ({ more, next: from } = response);
      if (response.chunks.length === 0) continue;
      const callers = response.chunks.flatMap((chunk) => chunk.callers);
      append({ ...response, owners: processes.known(callers) });
    }
  };
  const flush = (): Promise<void> => {
    write();
    // A connection's first call may still be in progress.
    processes.known(recorder.clients.connections().filter(({ userAgent }) => userAgent !== ''));
    return processes.search();
  };
  write();
  setInterval(flush, FLUSH_INTERVAL_MS).unref();
  process.on('exit', write);
  return flush;
}
