/**
 * An app started from the Finder has only the system's PATH, and lacks variables such as KUBECONFIG, AWS_PROFILE and
 * HTTPS_PROXY. They have to come from the user's shell, whose startup files may prompt, hang or print.
 */
import { spawn } from 'node:child_process';

const MARK = '~raftdeck-path~';
const MAX_OUTPUT_CHARS = 1024 * 1024;
/** Startup does not wait for the shell. Programs on its PATH are found once it has responded. */
const TIMEOUT_MS = 15_000;
/** The folders that Homebrew and most installers use. They are the fallback if the shell does not respond. */
const USUAL = '/opt/homebrew/bin:/usr/local/bin';
/** These variables stop common startup files from updating themselves or starting tmux. */
const QUIET = { TERM: 'dumb', DISABLE_AUTO_UPDATE: 'true', ZSH_TMUX_AUTOSTART: 'false' };

/** The variables of kubectl and its credential plugins, of proxies and of trust stores. */
const IMPORTED =
  /^((KUBE|AWS_|AZURE_|AAD_|CLOUDSDK_|GOOGLE_|USE_GKE_|OCI_|TELEPORT_|VAULT_|SSL_CERT_)\w+|(HTTPS?|ALL|GRPC|NO|NO_GRPC)_PROXY|NODE_EXTRA_CA_CERTS)$/i;

/** Every shell sets SHLVL, so its absence means that the app was not started from a terminal. */
export function lacksShellPath(platform: NodeJS.Platform, env: NodeJS.ProcessEnv): boolean {
  return platform === 'darwin' && env.SHLVL === undefined;
}

/** Returns the variables to add to `env`. PATH is the shell's, followed by the current one. */
export async function shellEnvironment(
  env: NodeJS.ProcessEnv,
  timeoutMs = TIMEOUT_MS,
): Promise<Record<string, string>> {
  const entries = ((await readShellVariables(env, timeoutMs)) ?? '')
    .split('\0')
    .map((entry): [string, string] => {
      const [name = '', ...value] = entry.split('=');
      return [name, value.join('=')];
    });
  const found = entries.find(([name]) => name === 'PATH')?.[1] || USUAL;
  const folders = `${found}:${env.PATH ?? ''}`.split(':').filter((folder) => folder !== '');
  const added = entries.filter(([name]) => IMPORTED.test(name) && env[name] === undefined);
  return { ...Object.fromEntries(added), PATH: [...new Set(folders)].join(':') };
}

/** Resolves with null if the shell prints nothing in time. */
function readShellVariables(env: NodeJS.ProcessEnv, timeoutMs: number): Promise<string | null> {
  // env is used because shells differ in how they format lists.
  const script = `echo '${MARK}'; /usr/bin/env -0; echo '${MARK}'`;
  // In a separate session, startup files cannot prompt the user or block on a terminal.
  const child = spawn(env.SHELL || '/bin/zsh', ['-i', '-l', '-c', script], {
    env: { ...env, ...QUIET },
    stdio: ['ignore', 'pipe', 'ignore'],
    detached: true,
  });
  return new Promise((resolve) => {
    let output = '';
    const finish = (path: string | null) => {
      clearTimeout(timer);
      // A background process of the startup files may hold the pipe open.
      child.stdout.destroy();
      child.unref();
      resolve(path);
    };
    const timer = setTimeout(() => {
      endGroup(child.pid);
      finish(null);
    }, timeoutMs);
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-MAX_OUTPUT_CHARS);
      const [, path, rest] = output.split(MARK);
      if (rest !== undefined) finish(path?.trim() || null);
    });
    child.once('error', () => finish(null));
    child.once('close', () => finish(null));
  });
}

function endGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // The shell has already exited.
  }
}
