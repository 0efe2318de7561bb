import { type ChangeCheck, ChangeRun, type Handlers } from './change-run.svelte.ts';

/** A change whose preview is a single call instead of a stream. */
export abstract class CallCheckedRun<Preview extends ChangeCheck> extends ChangeRun<Preview> {
  #checking = new AbortController();

  protected abstract readPreview(signal: AbortSignal): Promise<Preview>;

  override dispose(): void {
    this.#checking.abort();
    super.dispose();
  }

  protected openCheck({ onItems, onEnd }: Handlers<Preview>): void {
    this.#checking.abort();
    this.#checking = new AbortController();
    const { signal } = this.#checking;
    this.readPreview(signal).then(
      (preview) => {
        if (signal.aborted) return;
        onItems([preview]);
        onEnd(null);
      },
      (error: unknown) => {
        if (!signal.aborted) onEnd(error);
      },
    );
  }
}
