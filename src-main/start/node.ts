/** The entry point of the node process, built as dist/main/node/main.js. */
import { join } from 'node:path';
import type * as Main from '../node/main.ts';
import { loadCached } from './code-cache.ts';

const main = loadCached(join(import.meta.dirname, 'node.js')) as typeof Main;
main.runNode(process.argv.slice(2)).then((code) => process.exit(code));
