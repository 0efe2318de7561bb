import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { ownPorts } from '#base/testing/free-ports.ts';
import { withTimeToLogIn } from '#remote/testing/etcdctl.ts';
import { TRIAL_PORT_OFFSET } from '#supervisor/ports/ports.ts';
import { addProgramsToPath, programPath } from './programs/find.ts';

/** Outside the ranges of `freeBasePort` and `raftdeck up`, and below the ephemeral ports. */
const APP_PORTS = [24_100, 28_100] as const;
/** Raftdeck searches for free ports in steps of this size. */
const APP_PORTS_STEP = 10;
/** The most clusters that one app has in a test. */
const CLUSTERS_PER_APP = 4;

export { freeBasePort } from '#base/testing/free-ports.ts';

// Every test, benchmark and script that starts a server imports this file.
addProgramsToPath();

export const ROOT = resolve(import.meta.dirname, '../..');
export const RAFTDECK = join(ROOT, 'bin/raftdeck');
export const NODE_MAIN = join(ROOT, 'dist/main/node/main.js');

export const url = (port: number): string => `http://127.0.0.1:${port}`;

export interface UpNode {
  name: string;
  pid: number;
  clientUrl: string;
  peerUrl: string;
  dataDir: string;
}

export interface Up {
  endpoints: string[];
  nodes: UpNode[];
  /** The time from starting the command until it reports a leader. */
  leaderMs: number;
  process: ChildProcess;
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

export function tempDir(): string {
  return mkdtempSync(join(tmpdir(), 'raftdeck-test-'));
}

export function removeDir(dir: string): void {
  rmSync(dir, { recursive: true, force: true });
}

/** Runs `raftdeck up --json` and waits for its JSON line. Rejects with its error output if it exits first. */
export async function up(dataDir: string, args: string[] = []): Promise<Up> {
  const started = performance.now();
  const child = spawn(
    process.execPath,
    [RAFTDECK, 'up', '--json', '--data-dir', dataDir, ...args],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  let output = '';
  child.stderr.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  const line = await new Promise<string>((resolveLine, reject) => {
    createInterface({ input: child.stdout }).once('line', resolveLine);
    child.once('exit', (code) => reject(new Error(`raftdeck up exited with ${code}: ${output}`)));
  });
  const leaderMs = performance.now() - started;
  const parsed = JSON.parse(line) as { endpoints: string[]; nodes: UpNode[] };
  const exited = new Promise<number | null>((resolveExit) => child.once('exit', resolveExit));
  return {
    ...parsed,
    leaderMs,
    process: child,
    stop(signal = 'SIGTERM') {
      child.kill(signal);
      return exited;
    },
  };
}

export interface Ran {
  code: number | null;
  stdout: string;
  stderr: string;
}

/** Runs etcdctl against the endpoints and waits for it to exit. */
export function etcdctl(endpoints: string[], ...args: string[]): Ran {
  const all = [`--endpoints=${endpoints.join(',')}`, ...withTimeToLogIn(args)];
  const result = spawnSync(programPath('etcdctl'), all, {
    encoding: 'utf8',
    env: { ...process.env, ETCDCTL_API: '3' },
    timeout: 30_000,
  });
  return { code: result.status, stdout: result.stdout, stderr: result.stderr };
}

/** The environment for commands that download packages; see surroundings.ts. */
export const FOR_NPM = {
  NODE_EXTRA_CA_CERTS: process.env.NODE_EXTRA_CA_CERTS ?? process.env.REGISTRY_CA_CERTS,
  // `npm ci` has just cached most of the packages.
  npm_config_prefer_offline: 'true',
};

let appsStarted = 0;
/** Random, because several suites may run concurrently. */
const firstStep = Math.random();

/**
 * Returns the environment for an app under test. Each app gets its own ports, so that its clusters do not take the
 * ports of a cluster that another test has briefly stopped.
 */
export function appEnv(): NodeJS.ProcessEnv {
  const [from, to] = ownPorts(...APP_PORTS);
  // Trial nodes take the ports at this distance, so those belong to no worker.
  const gap = from - APP_PORTS[0] < TRIAL_PORT_OFFSET ? 0 : TRIAL_PORT_OFFSET;
  const steps = Math.floor((to - from) / APP_PORTS_STEP) - CLUSTERS_PER_APP + 1;
  const step = (Math.floor(firstStep * steps) + CLUSTERS_PER_APP * appsStarted++) % steps;
  return { ...process.env, RAFTDECK_BASE_PORT: String(from + gap + APP_PORTS_STEP * step) };
}
