/** The entry point of the node process, built as dist/main/node/main.js. */
import { createRequire } from 'node:module';
import type * as Main from '../node/main.ts';
import { useCompileCache } from './compile-cache.ts';

useCompileCache();
// An import would load the node before the cache is enabled.
const main = createRequire(import.meta.filename)('./node.js') as typeof Main;
main.runNode(process.argv.slice(2)).then((code) => process.exit(code));
