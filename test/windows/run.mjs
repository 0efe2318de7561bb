// Implements `npm run test:windows`: installs the packed npm package in an empty folder, and runs the scenario on it.
// On Linux it uses Windows Node under Wine, unless --native is given. Other arguments go to Playwright.
import '../support/needs-node.mjs';
import { execSync, spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, toolPath } from '../support/commands.mjs';
import { prepare, WINE_PROGRAMS } from '../support/prepare.mjs';
import { surroundings } from '../support/surroundings.mjs';
import { inOwnNamespaces, prepareWine } from './wine.mjs';

const args = process.argv.slice(2).filter((arg) => arg !== '--native');
const usesWine = process.platform === 'linux' && !process.argv.includes('--native');
const names = ['chromium', ...(usesWine ? ['ip', ...WINE_PROGRAMS] : [])];
const programs = await prepare(names, { 'require-programs': true });
const around = surroundings();
// The space tests the quoting of paths.
const home = join(around.TMPDIR, 'My Files');
const npm = (line, cwd) =>
  execSync(`npm --loglevel=error ${line}`, { cwd, stdio: [0, 'ignore', 2] });

mkdirSync(home);
writeFileSync(join(home, 'package.json'), '{"private":true}');
npm(`pack --pack-destination "${home}"`, root);
const tarball = readdirSync(home).find((name) => name.endsWith('.tgz'));
const target = usesWine ? '--os=win32 --cpu=x64 --ignore-scripts' : '';
npm(`install --no-audit --no-fund --prefer-offline ${target} ./${tarball}`, home);

const wine = usesWine ? await prepareWine(programs, around.TMPDIR, home) : {};
const env = { ...process.env, ...around, ...wine, SCENARIO_HOME: home };
const config = join(import.meta.dirname, 'playwright.config.ts');
const scenario = [process.execPath, toolPath('playwright'), 'test', '-c', config, ...args];
const [command, ...rest] = usesWine ? inOwnNamespaces(programs, scenario) : scenario;
process.exitCode = spawnSync(command, rest, { cwd: root, env, stdio: 'inherit' }).status ?? 1;
