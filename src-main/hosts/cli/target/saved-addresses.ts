/** Finds out whether addresses are saved. It reads only files, so that commands on other clusters do not lock the data folder. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEndpoint } from '#remote/endpoint.ts';
import type { RemoteProfile } from '#services/clusters/connections/profiles.ts';
import type { NodeDefinition } from '#supervisor/definition.ts';
import { CLUSTERS_FOLDER, DEFINITION_FILE } from '#supervisor/file-names.ts';
import { clientUrl } from '#supervisor/layout.ts';
import type { Addresses } from './address.ts';

export async function isAnySaved({ endpoints }: Addresses, dataDir: string): Promise<boolean> {
  if (!mayBeSaved(endpoints, dataDir)) return false;
  // Imported lazily, because the schemas are slow to load.
  const { readClusters } = await import('#supervisor/registry.ts');
  const { readProfiles } = await import('#services/clusters/connections/profiles.ts');
  const { clusters } = await readClusters(dataDir);
  const profiles = (await readProfiles(dataDir)) ?? [];
  const saved = [
    ...clusters.flatMap(({ nodes }) => nodes.map(clientUrl)),
    ...profiles.flatMap((profile) => (profile.via === undefined ? profile.endpoints : [])),
  ];
  return shareSocket(saved, endpoints);
}

/** Reads the same files without their schemas. Returns false only if they certainly have none of the addresses. */
function mayBeSaved(endpoints: readonly string[], dataDir: string): boolean {
  const readAll = <T>(files: string[]): T[] =>
    files.filter((file) => existsSync(file)).map((file) => JSON.parse(readFileSync(file, 'utf8')));
  try {
    const folder = join(dataDir, CLUSTERS_FOLDER);
    const ids = existsSync(folder) ? readdirSync(folder) : [];
    const definitions = ids.map((id) => join(folder, id, DEFINITION_FILE));
    const profiles = ['remotes.json', 'sockets.json'].map((name) => join(dataDir, name));
    const saved = [
      ...readAll<{ nodes: NodeDefinition[] }>(definitions).flatMap(({ nodes }) =>
        nodes.map(clientUrl),
      ),
      ...readAll<{ clusters: RemoteProfile[] }>(profiles).flatMap(({ clusters }) =>
        clusters.flatMap((profile) => profile.endpoints),
      ),
    ];
    return shareSocket(saved, endpoints);
  } catch {
    return true;
  }
}

function shareSocket(saved: readonly string[], endpoints: readonly string[]): boolean {
  return saved.some((url) => endpoints.some((given) => isSameSocket(url, given)));
}

/** `localhost` matches both loopback addresses, but those can belong to two different servers. */
export function isSameSocket(one: string, other: string): boolean {
  const socketOf = (url: string, loopback: string) =>
    parseEndpoint(url).address.replace(/^localhost:/, `${loopback}:`);
  return ['127.0.0.1', '[::1]'].some((ip) => socketOf(one, ip) === socketOf(other, ip));
}
