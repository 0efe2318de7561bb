// Runs a command on conda-forge's build of a Node version: node test/support/with-node.mjs MAJOR COMMAND [ARGUMENT…]
import { execFileSync, spawnSync } from 'node:child_process';
import { environmentOfNode } from './node-versions.mjs';

const [major = '', command, ...args] = process.argv.slice(2);
if (!/^\d+$/.test(major) || command === undefined) {
  console.error('usage: node test/support/with-node.mjs MAJOR COMMAND [ARGUMENT…]');
  process.exit(2);
}
const env = await environmentOfNode(Number(major)).catch((error) => {
  console.error(error.message);
  process.exit(1);
});
const version = execFileSync('node', ['--version'], { env, encoding: 'utf8' }).trim();
console.log(`Node ${version}: ${[command, ...args].join(' ')}`);
const { status, error } = spawnSync(command, args, { env, stdio: 'inherit' });
if (error !== undefined) console.error(error.message);
process.exit(status ?? 1);
