import { isatty } from 'node:tty';

/**
 * Whether SIGHUP means that this process has lost its terminal. Node undoes the effect of `nohup` at startup, so only
 * the redirected streams show that the user wants the process to continue.
 */
export const STOPS_ON_HANG_UP: boolean =
  process.platform === 'win32' || [0, 1, 2].some((fd) => isatty(fd));

function ignore(): void {}

/** Keeps a process without a terminal running after SIGHUP. */
export function supportNohup(): void {
  if (!STOPS_ON_HANG_UP) process.off('SIGHUP', ignore).on('SIGHUP', ignore);
}
