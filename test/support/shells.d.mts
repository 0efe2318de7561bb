export type FoundShell = 'bash' | 'zsh' | 'powershell';
/** Returns the path of each shell, or undefined for a missing shell. */
export function findShells(): Record<FoundShell, string | undefined>;
/** Installs the missing shells where possible, and prints which are available. */
export function ensureShells(): void;
