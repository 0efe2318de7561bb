/** Finds out whether addresses are saved. It reads only files, so that commands on other clusters do not lock the data folder. */
import { existsSync } from 'node:fs';
import { parseEndpoint } from '#remote/endpoint.ts';
import type { Addresses } from './address.ts';

export async function isAnySaved({ endpoints }: Addresses, dataDir: string): Promise<boolean> {
  if (!existsSync(dataDir)) return false;
  // Imported lazily, because the schemas are slow to load.
  const { readClusters } = await import('#supervisor/registry.ts');
  const { clientUrl } = await import('#supervisor/layout.ts');
  const { readProfiles } = await import('#services/clusters/connections/profiles.ts');
  const { clusters } = await readClusters(dataDir);
  const profiles = (await readProfiles(dataDir)) ?? [];
  const saved = [
    ...clusters.flatMap(({ nodes }) => nodes.map(clientUrl)),
    ...profiles.flatMap((profile) => (profile.via === undefined ? profile.endpoints : [])),
  ];
  return saved.some((url) => endpoints.some((given) => isSameSocket(url, given)));
}

/** `localhost` matches both loopback addresses, but those can belong to two different servers. */
export function isSameSocket(one: string, other: string): boolean {
  const socketOf = (url: string, loopback: string) =>
    parseEndpoint(url).address.replace(/^localhost:/, `${loopback}:`);
  return ['127.0.0.1', '[::1]'].some((ip) => socketOf(one, ip) === socketOf(other, ip));
}
