/** Installs from a git URL, as docs/installing.md describes. The packages come from the configured registry. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { inFull } from '../support/full.ts';
import { SERVER_USER } from '../support/programs/unprivileged.ts';
import { appEnv, FOR_NPM, ROOT, removeDir, tempDir } from '../support/tools.ts';

const run = promisify(execFile);
const output = (command: string, ...args: string[]) =>
  execFileSync(command, args, { cwd: ROOT, encoding: 'utf8' });

/** Returns an ordinary user's environment. As root that is another user, who cannot read root's settings and cache. */
function userEnvironment(home: string): NodeJS.ProcessEnv {
  const isOtherUser = SERVER_USER.uid !== undefined;
  const inherited = Object.entries(appEnv()).filter(([name]) => !/^(npm_|XDG_)/.test(name));
  return {
    ...Object.fromEntries(inherited),
    ...FOR_NPM,
    ...(isOtherUser && { HOME: home }),
    npm_config_registry: output('npm', 'config', 'get', 'registry').trim(),
    npm_config_globalconfig: output('npm', 'config', 'get', 'globalconfig').trim(),
    npm_config_prefix: join(home, 'global'),
    npm_config_update_notifier: 'false',
    TMPDIR: home,
    RAFTDECK_DATA_DIR: join(home, 'data'),
  };
}

/** Installs over an older installation, and runs a cluster. */
async function upgrade(): Promise<void> {
  const home = tempDir();
  onTestFinished(() => removeDir(home));
  const files = output('git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard');
  for (const file of files.split('\0').filter((name) => name && existsSync(join(ROOT, name)))) {
    cpSync(join(ROOT, file), join(home, 'clone', file));
  }
  mkdirSync(join(home, 'old'));
  const manifest = { name: 'raftdeck', version: '0.0.1', bin: { raftdeck: 'old.js' } };
  writeFileSync(join(home, 'old', 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(home, 'old', 'old.js'), '#!/usr/bin/env node\nconsole.log("0.0.1");\n');
  const { uid, gid } = SERVER_USER;
  if (uid !== undefined) output('chown', '-R', `${uid}:${gid}`, home);
  const options = { ...SERVER_USER, cwd: home, env: userEnvironment(home) };
  const shell = async (line: string) => (await run('sh', ['-c', line], options)).stdout;

  const commit = '-c user.name=Test -c user.email=test@example.com commit --no-gpg-sign -qm Test';
  await shell(`cd clone && git init -q && git add -A && git ${commit}`);
  await shell('npm install -g --install-links ./old');
  expect(await shell('global/bin/raftdeck --version')).toBe('0.0.1\n');
  await shell('npm install -g --engine-strict --allow-git=root "git+file://$PWD/clone"');

  const modules = join(home, 'global', 'lib', 'node_modules');
  expect(readdirSync(modules)).toEqual(['raftdeck']);
  expect(lstatSync(join(modules, 'raftdeck')).isDirectory()).toBe(true);
  expect(existsSync(join(modules, 'raftdeck', 'old.js'))).toBe(false);
  expect(existsSync(join(modules, 'raftdeck', 'dist', 'renderer', 'index.html'))).toBe(true);
  const keys = 'global/bin/raftdeck keys';
  const inCluster = `global/bin/raftdeck run -- sh -c '${keys} put /a hello && ${keys} get /a'`;
  expect(await shell(inCluster)).toMatch(/^hello$/m);
}

describe.runIf(process.platform !== 'win32' && existsSync(join(ROOT, '.git')))(
  'a global installation from a git URL, as an ordinary user',
  { ...inFull, timeout: 1_200_000 },
  () => {
    it('replaces an older installation', upgrade);
  },
);
