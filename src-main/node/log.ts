import { mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import type * as Pino from 'pino';
import type { Logger } from '#base/logger.ts';
import type { LogLevel } from './config.ts';
import { RotatingLogFile } from './log-file.ts';

const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'fatal'];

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
  const targets = outputs.map((output) => DESCRIPTORS.get(output) ?? openLogFile(output));
  let log: Pino.Logger | undefined;
  const writer = (own: keyof Logger): Logger['info'] => {
    if (LEVELS.indexOf(own) < LEVELS.indexOf(level)) return () => {};
    return (message, fields) => {
      log ??= createPino(name, level, targets);
      log[own](fields ?? {}, message);
    };
  };
  return {
    debug: writer('debug'),
    info: writer('info'),
    warn: writer('warn'),
    error: writer('error'),
  };
}

function openLogFile(output: string): RotatingLogFile {
  const path = resolve(output);
  mkdirSync(dirname(path), { recursive: true });
  return new RotatingLogFile(path);
}

/** Called for the first line, because loading pino is a fifth of the startup of a node that logs nothing. */
function createPino(
  name: string,
  level: LogLevel,
  targets: (number | RotatingLogFile)[],
): Pino.Logger {
  const require = createRequire(import.meta.url);
  const { pino } = require('pino') as typeof Pino;
  const streams = targets.map((dest) =>
    typeof dest === 'number' ? pino.destination({ dest, sync: true }) : dest,
  );
  return pino(
    {
      level,
      base: { node: name },
      timestamp: () => `,"ts":"${new Date().toISOString()}"`,
      formatters: { level: (label) => ({ level: label }) },
    },
    { write: (line: string) => streams.forEach((stream) => void stream.write(line)) },
  );
}
