import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { ROOT } from '../support/cluster.ts';

/** Runs the manual's example programs, each of which has a bug. */
export class Examples {
  readonly #running: ChildProcess[] = [];

  /** Resolves with the pid once the program has printed its first line. */
  async start(name: 'stale-swap' | 'lost-lease' | 'wrong-prefix', address = ''): Promise<number> {
    const file = join(ROOT, 'docs/examples', `${name}.mjs`);
    const child = spawn(process.execPath, [file, address], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#running.push(child);
    await once(child.stdout, 'data');
    return child.pid ?? 0;
  }

  stop(): void {
    for (const child of this.#running.splice(0)) child.kill('SIGKILL');
  }
}
