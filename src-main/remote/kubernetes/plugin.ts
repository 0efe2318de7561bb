/** Runs credential plugins: https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins */
import { randomUUID } from 'node:crypto';
import type { Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import spawn from 'cross-spawn';
import { parse } from 'yaml';
import { z } from 'zod';
import { errorMessage, systemErrorCode } from '#base/errors.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { kubeError } from './errors.ts';
import type { KubeExec } from './kubeconfig.ts';
import { pluginOutput } from './plugin-output.ts';

/** A plugin may wait while the user logs in through a browser. */
const TIMEOUT_MS = 300_000;
/** Searching, testing and saving a connection each log in. They share one run, so that the user is prompted once. */
const SHARED_MS = 300_000;
/** Credentials are renewed this long before they expire. */
export const EARLY_MS = 10_000;
/** How long to wait for the rest of the output if a background process keeps the pipes open. */
const DRAIN_MS = 500;
const MAX_STDERR_CHARS = 8_192;

const statusSchema = z
  .object({
    token: z.string().nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.string().nullish(),
  })
  .refine(({ token, clientKeyData }) => Boolean(token || clientKeyData));
type Status = z.infer<typeof statusSchema>;

const shared = new Map<string, { status: Promise<Status>; untilMs: number }>();

/** `cluster` is passed to plugins that request it. `isStale` discards a shared result that the server has rejected. */
export function pluginStatus(exec: KubeExec, cluster: object, isStale: boolean): Promise<Status> {
  const id = JSON.stringify([exec, cluster]);
  const known = shared.get(id);
  const isRunning = known?.untilMs === Number.POSITIVE_INFINITY;
  if (known && (isRunning || (!isStale && Date.now() < known.untilMs))) return known.status;
  const entry = { status: run(exec, cluster), untilMs: Number.POSITIVE_INFINITY };
  shared.set(id, entry);
  entry.status.then(
    ({ expirationTimestamp }) => {
      const expiresAtMs = Date.parse(expirationTimestamp ?? '') || Number.POSITIVE_INFINITY;
      entry.untilMs = Math.min(Date.now() + SHARED_MS, expiresAtMs - EARLY_MS);
    },
    () => shared.delete(id),
  );
  return entry.status;
}

async function run(exec: KubeExec, cluster: object): Promise<Status> {
  const { command, installHint } = exec;
  const output = await outputOf(exec, cluster).catch((error: unknown) => {
    throw kubeError(
      'Unauthenticated',
      tunnelMessage('kubePluginFailed', { command, cause: errorMessage(error) }),
      systemErrorCode(error) === 'ENOENT'
        ? installHint || tunnelMessage('kubePluginMissingHint')
        : tunnelMessage('kubePluginFailedHint'),
    );
  });
  const status = parseStatus(output);
  if (status !== null) return status;
  throw kubeError('Unauthenticated', tunnelMessage('kubePluginEmpty', { command }));
}

/** Takes JSON or YAML, as kubectl does. Never reports the parser's error, which would quote a token. */
function parseStatus(output: string): Status | null {
  try {
    const isJson = output.trimStart().startsWith('{');
    const credential = isJson ? JSON.parse(output) : parse(output, { logLevel: 'error' });
    return statusSchema.parse(credential.status);
  } catch {
    return null;
  }
}

/** Waits for the plugin to exit, but not for its pipes to close: a browser that it started may have inherited them. */
async function outputOf(exec: KubeExec, cluster: object): Promise<string> {
  const { apiVersion, command, args, env, provideClusterInfo } = exec;
  const spec = { interactive: false, ...(provideClusterInfo ? { cluster } : {}) };
  // Unlike Node's spawn, this one finds .cmd files on Windows.
  const child = spawn(command, args ?? [], {
    env: {
      ...process.env,
      ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value ?? ''])),
      KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
    },
    // There is no terminal, so a plugin that prompts reads end-of-file.
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS,
    windowsHide: true,
  });
  const pipes = [child.stdout, child.stderr] as [Readable, Readable];
  const id = randomUUID();
  let stdout = '';
  let stderr = '';
  pipes[0].setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  const report = (text: string): void => {
    stderr = (stderr + stripVTControlCharacters(text)).slice(-MAX_STDERR_CHARS);
    pluginOutput.update({ id, command, text: stderr }, text);
  };
  pipes[1].setEncoding('utf8').on('data', report);
  try {
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once('error', reject).once('close', resolve);
      child.once('exit', (exitCode) => {
        // Only JSON shows whether it is complete.
        if (exitCode === 0 && /^\s*\{/.test(stdout) && parseStatus(stdout) !== null) resolve(0);
        else setTimeout(() => setImmediate(resolve, exitCode), DRAIN_MS).unref();
      });
    });
    if (code === 0) return stdout;
    const lastLine = stderr.trim().split('\n').at(-1);
    throw new Error(lastLine || String(tunnelMessage('exitCode', { code: String(code) })));
  } finally {
    pipes[1].off('data', report);
    pluginOutput.finish(id);
    // The pipes stay open, because closing them would kill the browser with SIGPIPE.
    for (const pipe of pipes) (pipe.resume() as Readable & { unref?: () => void }).unref?.();
  }
}
