// Simulates a node on a busy machine: it starts so late that clients are refused several times first.
import { setTimeout } from 'node:timers/promises';
import { runNode } from '../../dist/main/node/node.js';

await setTimeout(4_000 + 1_000 * Math.random());
process.exit(await runNode(process.argv.slice(2)));
