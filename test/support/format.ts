// `npm run format` formats the files changed since the last commit, or the given paths: `-- .` formats all files.
import { listChanged, withoutDeleted } from './changed-files.ts';
import { root, runTool } from './commands.ts';

const given = process.argv.slice(2);
const files = given.length > 0 ? given : withoutDeleted(root, listChanged(root, 'HEAD'));

if (files.length === 0) console.log('No changed files. To format all files: npm run format -- .');
else runTool('biome', 'check', '--write', '--no-errors-on-unmatched', ...files);
