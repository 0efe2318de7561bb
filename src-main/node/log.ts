import { mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type DestinationStream, pino } from 'pino';
import type { Logger } from '../base/logger.ts';
import type { LogLevel } from './config.ts';
import { RotatingLogFile } from './log-file.ts';

/** The outputs that are not files. Under systemd, stderr goes to the journal. */
const DESCRIPTORS = new Map([
  ...['stdout', '/dev/stdout'].map((name) => [name, 1] as const),
  ...['stderr', '/dev/stderr', 'default', 'systemd/journal', ''].map((name) => [name, 2] as const),
]);

/**
 * Creates a logger that writes JSON lines `{"level","ts","node","msg",…}`, where `ts` is an ISO time. The outputs are
 * those of etcd's --log-outputs: "stderr" (or "default"), "stdout", or a file, which is rotated. Throws if a file
 * cannot be opened.
 */
export function createNodeLogger(name: string, level: LogLevel, outputs: string[]): Logger {
  const streams: DestinationStream[] = outputs.map((output) => {
    const descriptor = DESCRIPTORS.get(output);
    if (descriptor !== undefined) return pino.destination({ dest: descriptor, sync: true });
    const path = resolve(output);
    mkdirSync(dirname(path), { recursive: true });
    return new RotatingLogFile(path);
  });
  const log = pino(
    {
      level,
      base: { node: name },
      timestamp: () => `,"ts":"${new Date().toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write: (line: string) => streams.forEach((stream) => void stream.write(line)) },
  );
  return {
    debug: (message, fields) => log.debug(fields ?? {}, message),
    info: (message, fields) => log.info(fields ?? {}, message),
    warn: (message, fields) => log.warn(fields ?? {}, message),
    error: (message, fields) => log.error(fields ?? {}, message),
  };
}
