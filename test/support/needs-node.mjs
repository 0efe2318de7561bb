// Imported first by the scripts that run the tests, which need the Node version of package.json.
import { createRequire } from 'node:module';
import needsNode from '../../bin/needs-node.js';

const { engines } = createRequire(import.meta.url)('../../package.json');
needsNode(engines.node.replace('>=', ''));
