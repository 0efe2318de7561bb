export const KINE_VERSION: string;
export function builtSqliteKine(): string | undefined;
export function ensureKine(options?: { withSqlite?: boolean }): string | undefined;
