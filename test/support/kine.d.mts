export const KINE_VERSION: string;
export function hasSqliteKine(): boolean;
export function ensureKine(options?: { withSqlite?: boolean }): string | undefined;
