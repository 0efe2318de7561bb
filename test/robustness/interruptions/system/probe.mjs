// Loaded into the app under test. It reports when the event loop was blocked, and which thresholds the app
// crosses. It counts timers and sockets on request.
import { subscribe } from 'node:diagnostics_channel';
import { existsSync, readFileSync } from 'node:fs';

const SCHEDSTAT = '/proc/thread-self/schedstat';
const HAS_SCHEDSTAT = existsSync(SCHEDSTAT);
const TICK_MS = 25;
const MIN_STALL_MS = 15;
const ALIVE_EVERY_MS = 2_000;

const timers = new Set();
const prune = () => {
  for (const timer of timers) if (timer._destroyed) timers.delete(timer);
};
const send = (message) => process.connected && process.send(message, () => {});

/** Returns how long this thread has run, and has waited for a CPU. Outside Linux, all other time counts as waiting. */
function readTimes() {
  const atMs = Date.now();
  if (HAS_SCHEDSTAT) {
    const [cpuNs, queuedNs] = readFileSync(SCHEDSTAT, 'latin1').split(' ').map(Number);
    return { atMs, cpuMs: Math.round(cpuNs / 1e6), queuedMs: Math.round(queuedNs / 1e6) };
  }
  const { user, system } = process.cpuUsage();
  const cpuMs = Math.round((user + system) / 1e3);
  return { atMs, cpuMs, queuedMs: atMs - cpuMs };
}

let last = readTimes();
setInterval(() => {
  const now = readTimes();
  const [fromMs, toMs] = [last.atMs + TICK_MS, now.atMs];
  const [cpuMs, queuedMs] = [now.cpuMs - last.cpuMs, now.queuedMs - last.queuedMs];
  last = now;
  if (toMs - fromMs > MIN_STALL_MS) send({ blockage: { fromMs, toMs, cpuMs, queuedMs } });
}, TICK_MS).unref();
setInterval(() => {
  prune();
  send({ isAlive: true });
}, ALIVE_EVERY_MS).unref();

// The channel of src-main/base/threshold.ts. Each side of a threshold is reported once.
const sides = new Set();
subscribe('raftdeck:threshold', (side) => {
  const id = `${side.isBeyond} ${side.name}`;
  if (!sides.has(id)) send({ side });
  sides.add(id);
});

// Node lists only the timers that keep the process alive, so the others must be recorded as they are set.
for (const name of ['setTimeout', 'setInterval']) {
  globalThis[name] = new Proxy(globalThis[name], {
    apply(set, self, args) {
      const timer = Reflect.apply(set, self, args);
      timers.add(timer);
      return timer;
    },
  });
}

process.on('message', () => {
  prune();
  const sockets = process.getActiveResourcesInfo().filter((type) => /^(TCPSocket|Pipe)/.test(type));
  const timersMs = [...timers].map((timer) => timer._idleTimeout);
  send({ resources: { timersMs, sockets: sockets.length } });
});
// The app must not outlive a checker that was killed.
process.on('disconnect', () => process.exit(1));
process.channel.unref();
