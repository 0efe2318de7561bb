// Implements `npm run test:windows`: installs the packed npm package in an empty folder, and runs the scenario on it with
// this machine's Node. Arguments go to Playwright.
import { execSync, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, toolPath } from '../support/commands.ts';
import { prepare } from '../support/prepare.ts';
import { surroundings } from '../support/surroundings.ts';

await prepare(['chromium'], { 'require-programs': true });
const around = surroundings();
// The space tests the quoting of paths.
const home = join(around.TMPDIR, 'My Files');
const npm = (line: string, cwd: string) =>
  execSync(`npm --loglevel=error ${line}`, { cwd, stdio: [0, 'ignore', 2] });

mkdirSync(home);
writeFileSync(join(home, 'package.json'), '{"private":true}');
npm(`pack --pack-destination "${home}"`, root);
const tarball = readdirSync(home).find((name) => name.endsWith('.tgz'));
npm(`install --no-audit --no-fund --prefer-offline ./${tarball}`, home);

const env = { ...process.env, ...around, SCENARIO_HOME: home };
const config = join(import.meta.dirname, 'playwright.config.ts');
const args = [toolPath('playwright'), 'test', '-c', config, ...process.argv.slice(2)];
const { status } = spawnSync(process.execPath, args, { cwd: root, env, stdio: 'inherit' });
process.exitCode = status ?? 1;
