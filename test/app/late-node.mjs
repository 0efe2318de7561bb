// A node on a machine so busy that those who look for it are refused several times before it serves.
import { setTimeout } from 'node:timers/promises';
import { runNode } from '../../dist/main/node/node.js';

await setTimeout(4_000 + 1_000 * Math.random());
process.exit(await runNode(process.argv.slice(2)));
