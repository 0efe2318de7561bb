import manifest from '../../package.json' with { type: 'json' };

/** The node's own version, used in logs and in the peer handshake. */
export const NODE_VERSION: string = manifest.version;

/** The API version that members exchange to agree on the cluster version. As in etcd, it omits the patch release. */
export const ETCD_API_VERSION = '3.7.0';

/** Compares versions such as "3.5.0" numerically. Missing parts count as 0. */
export function compareVersions(a: string, b: string): number {
  const [left, right] = [a, b].map((version) => version.split('.').map(Number));
  for (let i = 0; i < 3; i++) {
    const difference = (left?.[i] ?? 0) - (right?.[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** Returns "3.7" for "3.7.0", which is how etcd names a cluster version in metrics and in Downgrade. */
export function minorVersion(version: string): string {
  return version.split('.').slice(0, 2).join('.');
}
