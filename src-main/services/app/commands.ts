import { Emitter } from '#base/emitter.ts';
import type { AppCommand } from '#contract/app/app.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';

/** Forwards native menu commands to the renderer. If none is connected yet, the last command is kept for it. */
export class Commands {
  readonly #commands = new Emitter<AppCommand>();
  #waiting: AppCommand | null = null;

  send(command: AppCommand): void {
    if (this.#commands.hasListeners) this.#commands.emit(command);
    else this.#waiting = command;
  }

  follow(sink: StreamSink<AppCommand>): StreamSource {
    if (this.#waiting !== null) sink.push(this.#waiting);
    this.#waiting = null;
    return this.#commands.on((command) => sink.push(command));
  }
}
