import type { ClientCertificates } from '../../contract/clusters/summary.ts';

/** Returns the shell lines that point etcdctl and `raftdeck keys` at a cluster. */
export function environmentLines(
  endpoints: readonly string[],
  certificates: ClientCertificates | undefined,
): string[] {
  const settings = [['ENDPOINTS', endpoints.join(',')]];
  if (certificates !== undefined) {
    const { ca, client } = certificates;
    settings.push(['CACERT', ca], ['CERT', client], ['KEY', client]);
  }
  return settings.map(([name, value = '']) => `export ETCDCTL_${name}=${shellQuote(value)}`);
}

/** Quotes text as one POSIX shell argument, if necessary. */
export function shellQuote(text: string): string {
  return /^[\w/.:,\\-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
