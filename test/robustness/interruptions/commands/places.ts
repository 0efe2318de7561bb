/** The pid namespaces in which a command runs. */
import { signalIfAlive } from '#supervisor/processes/process-info.ts';
import { inContainer, PID_IN_CONTAINER } from '#test/support/containers.ts';
import type { Command } from '../system/app.ts';

/** The containers of a pod share their host name. */
export const PLACES = ['host', 'pod', 'container'] as const;
export type Place = (typeof PLACES)[number];

/** `name` is unique, and becomes the host name of a container. */
export function wrapperFor(place: Place, name: string): string[] {
  if (place === 'host') return [];
  return place === 'pod' ? inContainer() : inContainer(name);
}

/** Returns the pid that a command knows as its own. */
export function ownPidOf({ process }: Command): number | undefined {
  return process.spawnfile === 'unshare' ? PID_IN_CONTAINER : process.pid;
}

/** Signals a command and, if it has one, the rest of its container. */
export function sendSignal({ process, isRunning }: Command, signal: NodeJS.Signals): void {
  if (process.spawnfile !== 'unshare') process.kill(signal);
  else if (isRunning && process.pid !== undefined) signalIfAlive(-process.pid, signal);
}
