/** Orders and shortens versions such as "3.5.21", of both etcd and Raftdeck. */

/** Returns a negative number, zero or a positive number. Missing parts count as 0, and "3.6.0-rc.1" as 3.6.0. */
export function compareVersions(a: string, b: string): number {
  return ordinal(a) - ordinal(b);
}

export function isNewer(version: string, than: string): boolean {
  return compareVersions(version, than) > 0;
}

/** Returns "3.5" for "3.5.21". */
export function minorOf(version: string): string {
  return version.split('.', 2).join('.');
}

function ordinal(version: string): number {
  const [major = 0, minor = 0, patch = 0] = version.split(/[.+-]/).map(Number);
  return (major * 1_000 + minor) * 1_000 + patch;
}
