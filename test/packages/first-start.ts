// Runs a newcomer's command, which is the argument, and checks that it opens the Electron window with a working cluster.
// If the launcher prints a fix for Chromium's sandbox, this runs the fix and starts again. It imports no package,
// because the command installs them. RAFTDECK_DATA_DIR must name an unused folder.
import { execSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const TIMEOUT_MS = 15 * 60_000;
const CLUSTER_TIMEOUT_MS = 2 * 60_000;
const POLL_MS = 500;
const isWindows = process.platform === 'win32';
const [, , firstCommand] = process.argv;
const { RAFTDECK_DATA_DIR } = process.env;
if (firstCommand === undefined || RAFTDECK_DATA_DIR === undefined) {
  throw new Error('Set RAFTDECK_DATA_DIR, and give the command as the argument.');
}
const logPath = join(RAFTDECK_DATA_DIR, 'window.log');
const log = () => (existsSync(logPath) ? readFileSync(logPath, 'utf8') : '');
const hasWindow = () => log().includes('{"event":"started"}');

async function until(what: string, timeoutMs: number, isDone: () => boolean): Promise<void> {
  for (const deadlineMs = performance.now() + timeoutMs; !isDone(); await sleep(POLL_MS)) {
    if (performance.now() > deadlineMs) throw new Error(`Timed out waiting for ${what}.`);
  }
}

function acceptsWrite(): boolean {
  const put = ['bin/raftdeck', 'keys', 'put', '--cluster', 'dev', '/greeting', 'hello'];
  return spawnSync(process.execPath, put).status === 0;
}

/** Runs a command until the app works in a window or a browser, and then stops it. Returns its messages. */
async function start(command: string): Promise<string> {
  const child = spawn(command, {
    shell: true,
    detached: !isWindows,
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  const closed = once(child, 'close');
  let messages = '';
  child.stderr.setEncoding('utf8').on('data', (text) => {
    messages += text;
    process.stderr.write(text);
  });
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  try {
    const isOpen = () => hasWindow() || messages.includes('Press Ctrl-C to stop.');
    await until('the app', TIMEOUT_MS, () => isOpen() || !isRunning());
    if (!isRunning()) throw new Error(`"${command}" has exited.`);
    await until('the cluster', CLUSTER_TIMEOUT_MS, acceptsWrite);
  } finally {
    if (isRunning() && isWindows) spawnSync('taskkill', ['/T', '/F', '/PID', String(child.pid)]);
    else if (isRunning()) process.kill(-Number(child.pid), 'SIGINT');
    await closed;
  }
  return messages;
}

const fix = /^ {2}(sudo chown .*)$/m.exec(await start(firstCommand))?.[1];
if (fix !== undefined) {
  execSync(fix, { stdio: 'inherit' });
  // `npm ci` would delete the repaired file.
  await start(firstCommand.replace(/^.*&&/, ''));
}
if (!hasWindow()) throw new Error(`The window did not start.\n${log()}`);
