/** Finds members through DNS SRV records, like `etcdctl --discovery-srv`. */

import type { SrvRecord } from 'node:dns';
import { resolveSrv } from 'node:dns/promises';
import { errorMessage } from '#base/errors.ts';
import { remoteMessage } from '#messages/remote.ts';
import { failure } from './failure.ts';

export type LookUp = (name: string) => Promise<SrvRecord[]>;

/** TLS comes first, so that no password is sent in plain text to a cluster that offers both. */
const SERVICES = [
  { service: 'etcd-client-ssl', scheme: 'https' },
  { service: 'etcd-client', scheme: 'http' },
] as const;
const NO_RECORDS = new Set<unknown>(['ENOTFOUND', 'ENODATA']);

/** Returns the client URLs of a domain. `name` selects one of several clusters. Throws NotFound or Unavailable. */
export async function discover(
  domain: string,
  name = '',
  lookUp: LookUp = resolveSrv,
): Promise<string[]> {
  const ending = name === '' ? '' : `-${name}`;
  for (const { service, scheme } of SERVICES) {
    const records = await recordsOf(`_${service}${ending}._tcp.${domain}`, lookUp);
    const inOrder = records.sort((a, b) => a.priority - b.priority || b.weight - a.weight);
    if (records.length === 0) continue;
    return inOrder.map((record) => `${scheme}://${record.name.replace(/\.$/, '')}:${record.port}`);
  }
  const names = SERVICES.map(({ service }) => `_${service}${ending}._tcp`).join(', ');
  throw failure(
    'NotFound',
    remoteMessage('noSrvRecords', { domain }),
    remoteMessage('noSrvRecordsHint', { names }),
  );
}

async function recordsOf(name: string, lookUp: LookUp): Promise<SrvRecord[]> {
  try {
    return await lookUp(name);
  } catch (error) {
    if (error instanceof Error && 'code' in error && NO_RECORDS.has(error.code)) return [];
    throw failure('Unavailable', remoteMessage('dnsFailed', { cause: errorMessage(error) }));
  }
}
