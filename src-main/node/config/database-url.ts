import { ConfigError } from './errors.ts';

/** Throws ConfigError for an invalid URL. The message omits the URL, which may contain a password. */
export function checkDatabaseUrl(url: string | undefined): string | undefined {
  if (url === undefined) return undefined;
  if (URL.canParse(url) && /^postgres(?:ql)?:$/.test(new URL(url).protocol)) return url;
  throw new ConfigError(
    '--database-url must have the form postgres://user:password@host:5432/database',
    'In the password write # as %23, / as %2F, ? as %3F and % as %25.',
  );
}

/** Flags that apply only to members with local storage. */
const OF_MEMBERS = [
  ...['data-dir', 'listen-peer-urls', 'initial-advertise-peer-urls', 'initial-cluster'],
  ...['initial-cluster-state', 'quota-backend-bytes', 'experimental-fault-lab', 'enable-v2'],
  ...['experimental-initial-corrupt-check', 'experimental-corrupt-check-time'],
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
