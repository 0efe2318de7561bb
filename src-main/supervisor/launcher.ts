import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { errorMessage } from '#base/errors.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import { supervisorError } from './errors.ts';
import { NODE_EXEC_ARGV, nodeRuntimeEnvironment } from './node-runtime.ts';

/** Describes a process to start. An entry is a JavaScript file for the host's Node, and a binary runs directly. */
export interface LaunchSpec {
  program: { kind: 'entry'; path: string } | { kind: 'binary'; path: string };
  args: string[];
  env: Record<string, string>;
  /** The child's stdout and stderr are appended to this file. Its folder must exist. */
  stderrFile: string;
}

export interface ChildExit {
  /** null if a signal ended the process, or if the process was adopted. */
  code: number | null;
  signal: NodeJS.Signals | null;
}

/** One running process. */
export interface ChildHandle {
  readonly pid: number;
  /** Calls the listener once, even if the process has already exited. */
  onExit(listener: (exit: ChildExit) => void): void;
  /** Requests a graceful shutdown (SIGTERM, or the host's equivalent). */
  terminate(): void;
  /** Kills the process (SIGKILL). */
  kill(): void;
  /** Lets this process exit while the child runs. Absent if the child cannot outlive this process. */
  release?(): void;
}

export interface Launcher {
  /** Resolves once the process runs. Throws SpawnFailed. */
  launch(spec: LaunchSpec): Promise<ChildHandle>;
}

/** dist/main/node/main.js, as seen from this file once it is built. */
export const BUNDLED_NODE_ENTRY = fileURLToPath(new URL('../node/main.js', import.meta.url));

export class ChildProcessLauncher implements Launcher {
  readonly #nodePath: string;

  constructor(nodePath: string = process.execPath) {
    this.#nodePath = nodePath;
  }

  launch(spec: LaunchSpec): Promise<ChildHandle> {
    const isEntry = spec.program.kind === 'entry';
    const command = isEntry ? this.#nodePath : spec.program.path;
    const args = isEntry ? [...NODE_EXEC_ARGV, spec.program.path, ...spec.args] : spec.args;
    return new Promise((resolve, reject) => {
      const failed = (error: unknown) =>
        reject(
          supervisorError(
            'SpawnFailed',
            supervisorMessage('spawnFailed', {
              path: spec.program.path,
              details: errorMessage(error),
            }),
            { cause: error },
          ),
        );
      let output: number;
      try {
        output = openSync(spec.stderrFile, 'a', 0o600);
      } catch (error) {
        failed(error);
        return;
      }
      try {
        // The child gets its own process group, so that Ctrl-C reaches only the supervisor, which then stops its nodes
        // in order. Output goes to a file, because a pipe would break when a node outlives its supervisor.
        const child = spawn(command, args, {
          env: isEntry ? nodeRuntimeEnvironment(spec.env) : spec.env,
          stdio: ['ignore', output, output],
          detached: true,
          windowsHide: true,
        });
        let exit: ChildExit | null = null;
        const listeners: ((exit: ChildExit) => void)[] = [];
        child.once('exit', (code, signal) => {
          exit = { code, signal };
          for (const listener of listeners.splice(0)) listener(exit);
        });
        child.once('error', failed);
        child.once('spawn', () => {
          const { pid } = child;
          if (pid === undefined) return;
          resolve({
            pid,
            onExit(listener) {
              if (exit === null) listeners.push(listener);
              else listener(exit);
            },
            terminate: () => void child.kill('SIGTERM'),
            kill: () => void child.kill('SIGKILL'),
            release: () => child.unref(),
          });
        });
      } catch (error) {
        failed(error);
      } finally {
        closeSync(output);
      }
    });
  }
}
