import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { commandEnvironment, runCommand } from '../command.ts';
import { cpuSeconds } from '../processes.ts';

/** The app is idle once it uses less than a tenth of a core for this long. */
const IDLE_MS = 500;

/** Runs `work` while `raftdeck serve` holds the data folder of `dir`, is connected to its only cluster, and is idle. */
export async function withOpenApp<T>(
  build: string,
  dir: string,
  work: () => Promise<T>,
): Promise<T> {
  const app = spawn(process.execPath, [build, 'serve', '--no-open'], {
    env: commandEnvironment(dir),
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const exited = once(app, 'exit');
  const stop = () => app.kill();
  process.once('exit', stop);
  try {
    const address = await app.stdout[Symbol.asyncIterator]().next();
    if (address.done) throw new Error('serve exited before it printed its address');
    await runCommand([process.execPath, build], { args: ['status'] }, dir);
    await untilIdle(app.pid as number);
    return await work();
  } finally {
    process.off('exit', stop);
    stop();
    await exited;
  }
}

/** A new app loads the rest of its code in the background. */
async function untilIdle(pid: number): Promise<void> {
  let before: number;
  do {
    before = cpuSeconds(pid);
    await sleep(IDLE_MS);
  } while ((cpuSeconds(pid) - before) * 1_000 > IDLE_MS / 10);
}
