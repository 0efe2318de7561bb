import type { Writable } from 'node:stream';
import type { Logger } from '#base/logger.ts';

type Level = 'debug' | 'info' | 'warn' | 'error';
const LEVELS: readonly Level[] = ['debug', 'info', 'warn', 'error'];

/** Returns a logger that writes JSON lines at `minLevel` and above. */
export function lineLogger(minLevel: Level, write: (line: string) => void): Logger {
  const min = LEVELS.indexOf(minLevel);
  const log = (level: Level) => (message: string, fields?: Record<string, unknown>) => {
    if (LEVELS.indexOf(level) < min) return;
    write(
      `${JSON.stringify({ time: new Date().toISOString(), level, msg: message, ...fields })}\n`,
    );
  };
  return { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') };
}

/** Logs to a stream, and ignores errors because a terminal may be closed at any time. */
export function streamLogger(minLevel: Level, stream: Writable): Logger {
  stream.on('error', () => {});
  return lineLogger(minLevel, (line) => void stream.write(line));
}
