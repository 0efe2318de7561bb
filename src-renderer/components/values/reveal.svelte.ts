// Decides whether a value may be drawn while the setting "Hide values" is on.

import { getContext, setContext } from 'svelte';
import { useApp } from '#lib/context.ts';

const IS_REVEALED = Symbol('isRevealed');

/** The user's choice to see one value. It ends when the subject changes, and when "Hide values" is switched. */
export class Reveal {
  readonly #visit: object;
  #revealedVisit = $state.raw<object | null>(null);

  /** `subject` identifies the value, and is compared by identity. */
  constructor(hidesValues: () => boolean, subject: () => unknown) {
    // These are derived separately, so that an input that is invalidated but equal starts no new visit.
    const isHiding = $derived(hidesValues());
    const current = $derived(subject());
    this.#visit = $derived({ isHiding, current });
  }

  get isOn(): boolean {
    return this.#revealedVisit === this.#visit;
  }

  set isOn(isOn: boolean) {
    this.#revealedVisit = isOn ? this.#visit : null;
  }
}

/** Lets this component and its children draw their value while `isRevealed`. Call it during component initialisation. */
export function provideReveal(isRevealed: () => boolean): void {
  setContext(IS_REVEALED, isRevealed);
}

/** Creates the `Reveal` of a component and its children. Call it during component initialisation. */
export function useReveal(subject: () => unknown): Reveal {
  const app = useApp();
  const reveal = new Reveal(() => app.hidesValues, subject);
  provideReveal(() => reveal.isOn);
  return reveal;
}

/** Returns a reactive check of whether this component must not draw its value. Call it during component initialisation. */
export function useIsHidden(): () => boolean {
  const app = useApp();
  const isRevealed = getContext<(() => boolean) | undefined>(IS_REVEALED);
  return () => app.hidesValues && isRevealed?.() !== true;
}
