/** Returns the path of an executable on PATH. */
export function onPath(name: string): string | undefined;
/** Returns the path of an installed Chromium. Throws if CHROMIUM_PATH is not an executable. */
export function findChromium(): Promise<string | undefined>;
/** Finds or downloads Chromium. On failure, the error lists what was tried. */
export function ensureChromium(): Promise<string>;
