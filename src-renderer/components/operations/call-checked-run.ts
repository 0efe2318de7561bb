import { type ChangeCheck, ChangeRun, type Handlers } from './change-run.svelte.ts';

const FINISHED: ChangeCheck = { scanned: 0, total: 0, revision: 0, isDone: true };

/** A change whose preview is a single call instead of a stream. */
export abstract class CallCheckedRun<Preview extends object> extends ChangeRun<
  ChangeCheck & Preview
> {
  #checking = new AbortController();

  protected abstract readPreview(signal: AbortSignal): Promise<Preview>;

  override dispose(): void {
    this.#checking.abort();
    super.dispose();
  }

  protected openCheck({ onItems, onEnd }: Handlers<ChangeCheck & Preview>): void {
    this.#checking.abort();
    this.#checking = new AbortController();
    const { signal } = this.#checking;
    this.readPreview(signal).then(
      (preview) => {
        if (signal.aborted) return;
        onItems([{ ...FINISHED, ...preview }]);
        onEnd(null);
      },
      (error: unknown) => {
        if (!signal.aborted) onEnd(error);
      },
    );
  }
}
