export function zooKeeperClassPath(): string | undefined;
export function consulProgram(): string | undefined;
export function ensureConsul(): string | undefined;
