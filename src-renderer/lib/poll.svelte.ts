import { poll } from './poll.ts';
import { whileShown } from './shown.svelte.ts';

/**
 * The latest result of a call that is repeated while its view is shown and the window is visible. It starts again, without a value, when the
 * state that `input` reads changes. A failed call clears the value, so that nothing stale is shown.
 */
export class Polled<Input, Value> {
  value = $state.raw<Value | null>(null);
  error = $state.raw<unknown>(null);

  constructor(intervalMs: number, input: () => Input, read: (input: Input) => Promise<Value>) {
    const current = $derived.by(input);
    whileShown(() => {
      const of = current;
      let isActive = true;
      this.value = null;
      this.error = null;
      const stop = poll(async () => {
        const [value, error] = await read(of).then(
          (result) => [result, null] as const,
          (failure: unknown) => [null, failure] as const,
        );
        if (!isActive) return;
        this.value = value;
        this.error = error;
      }, intervalMs);
      return () => {
        isActive = false;
        stop();
      };
    });
  }
}
