import type { Disposable } from '#base/disposable.ts';
import type { PluginOutput } from '#contract/clusters/kubernetes.ts';

type Listener = (running: PluginOutput[]) => void;

/** Relays what running credential plugins print, such as a device code, to the UI or else to this process's stderr. */
class PluginOutputs {
  readonly #running = new Map<string, PluginOutput>();
  readonly #listeners = new Set<Listener>();

  /** Calls the listener immediately and after each change. */
  follow(listener: Listener): Disposable {
    this.#listeners.add(listener);
    listener([...this.#running.values()]);
    return { dispose: () => this.#listeners.delete(listener) };
  }

  update(output: PluginOutput, added: string): void {
    if (this.#listeners.size === 0) process.stderr.write(added);
    this.#running.set(output.id, output);
    this.#notify();
  }

  finish(id: string): void {
    if (this.#running.delete(id)) this.#notify();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener([...this.#running.values()]);
  }
}

export const pluginOutput = new PluginOutputs();
