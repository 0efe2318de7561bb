/**
 * Runs an action untracked, and outside the current component or effect. Use it instead of `untrack` for an action that
 * may create a model which outlasts the view. Svelte freezes a `$derived` field once the effect that created it is
 * destroyed, so such a model would keep returning, and saving, its old values.
 */
export function unowned(action: () => unknown): void {
  $effect.root(() => void action());
}
