/** Returns true only if every test in this source is certainly marked with `inFull`. */
export function isSecondTierOnly(source: string): boolean;
