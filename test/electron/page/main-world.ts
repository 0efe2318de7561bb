import { Crossing, MAIN_WORLD, PRELOAD_WORLD } from './crossing.ts';

/** Receives the APIs that the preload script exposes. */
export function startMainWorld(): void {
  new Crossing(MAIN_WORLD, PRELOAD_WORLD, (key: string, api: unknown) => {
    if (key in window) throw new Error(`Cannot bind an API on top of window.${key}`);
    Object.defineProperty(window, key, { value: freeze(api), enumerable: true });
  });
}

/** docs/api/context-bridge.md, "API": all values except functions are copied and frozen. */
function freeze(value: unknown): unknown {
  if (typeof value === 'object' && value !== null) Object.values(value).forEach(freeze);
  return Object.freeze(value);
}
