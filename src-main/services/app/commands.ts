import type { AppCommand } from '#contract/app/app.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { Signal } from '../shared/signal.ts';

/** Forwards native menu commands to the renderer. If none is connected yet, the last command is kept for it. */
export class Commands {
  readonly #signal = new Signal<AppCommand>();
  #waiting: AppCommand | null = null;

  send(command: AppCommand): void {
    if (this.#signal.hasListeners) this.#signal.emit(command);
    else this.#waiting = command;
  }

  follow(sink: StreamSink<AppCommand>): StreamSource {
    if (this.#waiting !== null) sink.push(this.#waiting);
    this.#waiting = null;
    return this.#signal.on((command) => sink.push(command));
  }
}
