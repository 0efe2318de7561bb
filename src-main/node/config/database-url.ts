import { parseConnectionString } from '#postgres/connection-string.ts';
import { ConnectionStringError } from '#postgres/parameters.ts';
import { ConfigError } from './errors.ts';

/** Throws ConfigError for an invalid connection string. The message omits the string, which may contain a password. */
export function checkDatabaseUrl(url: string | undefined): string | undefined {
  try {
    if (url !== undefined) parseConnectionString(url);
    return url;
  } catch (error) {
    if (!(error instanceof ConnectionStringError)) throw error;
    throw new ConfigError(`--database-url: ${error.message}`, error.hint);
  }
}

/** Flags that apply only to members with local storage. */
const OF_MEMBERS = [
  ...['data-dir', 'listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster'],
  ...['initial-cluster-state', 'quota-backend-bytes', 'experimental-fault-lab', 'enable-v2'],
  ...['experimental-initial-corrupt-check', 'experimental-corrupt-check-time', 'force-new-cluster'],
];

/**
 * Throws ConfigError for a flag that conflicts with --database-url. `whereOf` returns the flag or variable that set it,
 * if any.
 */
export function checkBesideDatabase(whereOf: (name: string) => string | undefined): void {
  for (const name of OF_MEMBERS) {
    const where = whereOf(name);
    if (where === undefined) continue;
    throw new ConfigError(
      `${where} applies only to members with local storage`,
      'Remove it, or remove --database-url.',
    );
  }
}
