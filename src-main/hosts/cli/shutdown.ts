import type { Disposable } from '#base/disposable.ts';
import { STOPS_ON_HANG_UP } from '#base/hang-up.ts';
import { EXIT_FAILURE } from './output/output.ts';

/** SIGHUP is sent when the terminal is closed. */
const SIGNALS: readonly NodeJS.Signals[] = STOPS_ON_HANG_UP
  ? ['SIGINT', 'SIGTERM', 'SIGHUP']
  : ['SIGINT', 'SIGTERM'];
/** One Ctrl-C can arrive twice, from the terminal and forwarded by npm. Signals within this time count as one. */
const DUPLICATE_SIGNAL_MS = 500;

/** Treats the first signal as a request for a graceful shutdown, and the second as a request to exit immediately. */
export class Shutdown implements Disposable {
  /** Resolves on the first signal. */
  readonly requested: Promise<NodeJS.Signals>;
  /** Resolves on the second signal. */
  readonly forced: Promise<NodeJS.Signals>;
  readonly #listener: (signal: NodeJS.Signals) => void;
  #isRequested = false;
  #isForced = false;

  constructor() {
    const requested = Promise.withResolvers<NodeJS.Signals>();
    const forced = Promise.withResolvers<NodeJS.Signals>();
    this.requested = requested.promise;
    this.forced = forced.promise;
    let firstAtMs = 0;
    this.#listener = (signal) => {
      if (!this.#isRequested) firstAtMs = performance.now();
      if (this.#isRequested && performance.now() - firstAtMs >= DUPLICATE_SIGNAL_MS) {
        this.#isForced = true;
        forced.resolve(signal);
      }
      this.#isRequested = true;
      requested.resolve(signal);
    };
    for (const signal of SIGNALS) process.on(signal, this.#listener);
  }

  get isRequested(): boolean {
    return this.#isRequested;
  }

  get isForced(): boolean {
    return this.#isForced;
  }

  dispose(): void {
    for (const signal of SIGNALS) {
      process.off(signal, this.#listener);
      // A third signal may arrive before the process exits, and must not change the exit code.
      if (this.#isForced) process.on(signal, () => process.exit(EXIT_FAILURE));
    }
  }
}

const exitActions = new Set<() => void>();

/** Runs `act` just before the process exits, also if a signal without another handler ends it. */
export function beforeExit(act: () => void): Disposable {
  if (exitActions.size === 0) {
    process.on('exit', runExitActions);
    for (const signal of SIGNALS) process.prependListener(signal, exitOnSignal);
  }
  exitActions.add(act);
  return { dispose: () => removeExitAction(act) };
}

function removeExitAction(act: () => void): void {
  exitActions.delete(act);
  if (exitActions.size > 0) return;
  process.off('exit', runExitActions);
  for (const signal of SIGNALS) process.off(signal, exitOnSignal);
}

function runExitActions(): void {
  for (const act of exitActions) {
    act();
    removeExitAction(act);
  }
}

function exitOnSignal(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) return;
  raise(signal);
}

/** Exits by a signal that has no listener left. A shell continues its script after an exit code, even after 130. */
export function raise(signal: NodeJS.Signals): void {
  runExitActions();
  // Windows can raise only SIGINT and SIGTERM.
  process.kill(process.pid, process.platform === 'win32' ? 'SIGINT' : signal);
}
