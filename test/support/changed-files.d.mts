export const GLOBAL_CHECKS: string[];
export function listChanged(root: string, since: string): string[];
export function withoutDeleted(root: string, files: readonly string[]): string[];
export function listNearTests(root: string, files: readonly string[]): string[];
