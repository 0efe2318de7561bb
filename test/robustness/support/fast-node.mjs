// A node with an accelerated clock, so that minutes of node time take seconds in a test. It accepts the usual node
// flags, whose durations are in node time.
import { runNode } from '../../../dist/main/node/node.js';

/** Must match the value in lease-failover.test.ts. */
const SPEED = 60;

const clock = {
  nowMs: () => performance.now() * SPEED,
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs / SPEED);
    return () => clearTimeout(timer);
  },
};

process.exit(await runNode(process.argv.slice(2), clock));
