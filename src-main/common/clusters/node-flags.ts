/** The flags that a user adds to the nodes of a cluster, each stored as `--name` or `--name=value`. */

/** The dashes are optional, and a space may replace the equals sign. */
export function normalizeFlag(typed: string): string {
  return `--${typed.replace(/^-+/, '').replace(/^([\w.-]+)\s+/, '$1=')}`;
}

export function flagName(flag: string): string {
  return flag.replace(/^-+|=.*$/gs, '');
}

/** Returns the value of the last flag with this name, which is the one that a node uses. */
export function flagValue(flags: readonly string[], name: string): string | undefined {
  return flags.findLast((flag) => flagName(flag) === name)?.replace(/^[^=]*=?/, '');
}

/** Replaces each path in the value of a normalized flag. */
export function mapPaths(flag: string, change: (path: string) => string): string {
  const paths =
    flagName(flag) === 'auth-token' ? /(?<=,(?:priv|pub)-key=)[^,]+/g : /(?<=^[\w-]+-file=).+/s;
  return flag.replace(paths, (path) => change(path));
}
