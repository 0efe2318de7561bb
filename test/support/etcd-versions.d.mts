export interface EtcdVersion {
  version: string;
  path: string;
}
export const BUILT_VERSIONS: string[];
/** Returns the path of an already built version, or undefined. */
export function builtEtcd(version: string): string | undefined;
/** Returns the etcd on PATH, or undefined. */
export function installedEtcd(): EtcdVersion | undefined;
/** Returns all available versions, oldest first. Builds nothing. */
export function etcdVersions(): EtcdVersion[];
/** Builds the missing versions. Without Go, skips them and prints a notice. */
export function ensureEtcdVersions(): Promise<void>;
