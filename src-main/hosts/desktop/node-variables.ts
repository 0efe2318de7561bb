/**
 * The packaged Electron deletes Node's variables before any script runs, because its `nodeOptions` fuse is off. The
 * scripts in resources/packaging therefore copy them to other names. Turning the fuse on would not do: on macOS,
 * Electron also deletes variables that can inject code if another program, such as a shell, has started it.
 */

const NAMES = ['NODE_OPTIONS', 'NODE_EXTRA_CA_CERTS'];

/**
 * Restores the variables for TLS connections and for the programs that Raftdeck starts. The copies stay, because the
 * window's process loses the variables again.
 */
export function restoreNodeVariables({
  env,
  versions,
}: {
  env: NodeJS.ProcessEnv;
  versions: NodeJS.Dict<string>;
}): void {
  if (versions.electron === undefined) return;
  for (const name of NAMES) {
    const copy = env[`RAFTDECK_${name}`];
    if (copy) env[name] ??= copy;
  }
}
