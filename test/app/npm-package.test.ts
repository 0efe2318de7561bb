/** Installs the output of `npm pack` in an empty folder, as a user without the sources would. */
import { execFile, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectManual } from '../support/expect-manual.ts';
import { inFull } from '../support/full.ts';
import { linksOf } from '../support/markdown-links.ts';
import { appEnv, FOR_NPM, ROOT, removeDir, tempDir } from '../support/tools.ts';
import { PROJECT_FILES } from './package-users.ts';
import { follow } from './raftdeck.ts';

interface Packed {
  size: number;
  files: { path: string }[];
}

const run = promisify(execFile);
const home = tempDir();
const env = { ...appEnv(), ...FOR_NPM, RAFTDECK_DATA_DIR: join(home, 'data') };
const tarball = () => join(home, readdirSync(home).find((name) => name.endsWith('.tgz')) ?? '');
const QUIET = ['--no-audit', '--no-fund'];

describe('the npm package', () => {
  let packed: string[] = [];

  beforeAll(async () => {
    const { stdout } = await run('npm', ['pack', '--json', '--pack-destination', home], {
      cwd: ROOT,
    });
    // npm 11 prints an array of packages, and npm 12 an object. The build may print before that.
    const json = stdout.slice(stdout.search(/^[[{]$/m));
    const [{ size, files }] = Object.values(JSON.parse(json)) as [Packed];
    packed = files.map(({ path }) => normalize(path));
    expect(stdout).toContain('dist/THIRD-PARTY-NOTICES.txt');
    expect(size).toBeLessThan(6_300_000);
  });
  afterAll(() => removeDir(home));

  it.each(['README.md', 'README.zh-CN.md', 'docs/README.md'])(
    'has every file that %s links to',
    (page) => {
      const linked = linksOf(page).map((link) => link.replace(/#.*/, ''));
      expect([normalize(page), ...linked].filter((file) => !packed.includes(file))).toEqual([]);
    },
  );

  it('runs a cluster after a global installation', async () => {
    const own = { ...env, PATH: `${dirname(process.execPath)}:/usr/bin:/bin`, HOME: home };
    const prefix = mkdtempSync(join(home, 'prefix-'));
    await run('npm', ['install', '--global', '--prefix', prefix, ...QUIET, tarball()], {
      cwd: home,
      env: own,
    });
    const raftdeck = join(prefix, 'bin', 'raftdeck');
    const help = await run(raftdeck, ['--help'], { env: own });
    expectManual(help.stdout, prefix);
    const args = ['up', '--json', '--nodes', '1', '--throw-away'];
    const up = follow(spawn(raftdeck, args, { env: own }));
    try {
      const { endpoints } = JSON.parse(await up.firstLine()) as { endpoints: string[] };
      const on = ['--endpoints', endpoints.join()];
      await run(raftdeck, ['keys', 'put', '/a', 'b', ...on], { env: own });
      const { stdout } = await run(raftdeck, ['keys', 'get', '/a', ...on], { env: own });
      expect(stdout).toContain('b');
    } finally {
      up.process.kill();
      await up.exit;
    }
  });

  it('gives a cluster to npm test, node:test, vitest and jest, with types', inFull, async () => {
    const project = join(home, 'project');
    const TMPDIR = join(home, 'temporary');
    for (const dir of [project, TMPDIR]) mkdirSync(dir);
    for (const [name, text] of Object.entries(PROJECT_FILES))
      writeFileSync(join(project, name), text);
    const inProject = async (command: string, ...args: string[]) => {
      const { stdout, stderr } = await run(command, args, {
        cwd: project,
        env: { ...env, TMPDIR, NO_COLOR: '1' },
      });
      return stdout + stderr;
    };
    await inProject('npm', 'install', ...QUIET, tarball(), 'vitest@4', 'jest@30', 'typescript@5');
    const npx = (...args: string[]) => inProject('npx', '--no', '--', ...args);
    expect(await npx('raftdeck', 'run', '--seed', 'seed.json', '--', 'npm', 'test')).toContain(
      'hello',
    );
    expect(await inProject('node', '--test', '--test-reporter=tap', 'node.mjs')).toContain(
      '# pass 1',
    );
    expect(await npx('vitest', 'run', 'vitest.test')).toMatch(/Tests +1 passed/);
    expect(await npx('jest', 'jest.test')).toMatch(/Tests: +1 passed/);
    await npx('tsc', '--strict', '--module', 'nodenext', '--target', 'es2022', 'typed.mts');
    expect(await inProject('node', 'typed.mjs')).toBe('n1\n');
    await expect
      .poll(() => readdirSync(TMPDIR).filter((name) => name.startsWith('raftdeck')))
      .toEqual([]);
  });

  it('serves the app to a browser, run by npx', inFull, async () => {
    const args = ['--yes', `--package=${tarball()}`, '--', 'raftdeck', 'serve', '--no-open'];
    const serve = follow(spawn('npx', args, { env, cwd: home, detached: true }));
    const line = await serve.firstLine();
    try {
      const address = /http:\S+/.exec(line)?.[0] ?? '';
      const page = await fetch(address);
      expect(page.status).toBe(200);
      expect(await page.text()).toContain('<title>Raftdeck');
    } finally {
      // npx does not forward signals, so the signal goes to the process group.
      process.kill(-(serve.process.pid ?? 0), 'SIGTERM');
      await serve.exit;
    }
  });
});
