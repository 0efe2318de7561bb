// @module-tag full
/** Packages the app with a placeholder Electron, inspects the result, and runs its CLI. */
import { execFileSync, spawn } from 'node:child_process';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Arch, build, Platform } from 'electron-builder';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { APP_ID } from '#hosts/desktop/app-id.ts';
import { follow } from '../app/raftdeck.ts';
import { expectManual } from '../support/expect-manual.ts';
import { appEnv, FOR_NPM, ROOT, removeDir, tempDir } from '../support/tools.ts';
import { fromLib } from './from-builder.ts';
import { makeElectron, makeIconTool, type System } from './placeholder.ts';

const asar = fromLib('@electron/asar') as {
  listPackage(archive: string, options: { isPack: boolean }): string[];
  extractFile(archive: string, path: string): Buffer;
  extractAll(archive: string, folder: string): void;
};
const fuses = fromLib('@electron/fuses') as {
  FuseV1Options: Record<string, number>;
  getCurrentFuseWire(program: string): Promise<Record<number, number>>;
};

type Cpu = 'x64' | 'arm64';
const home = tempDir();
const output = join(home, 'packages');

interface Layout {
  platform: Platform;
  /** The output folder. The archive's folder and the executable are relative to it. */
  folder(arch: Cpu): string;
  resources: string;
  program: string;
  command: string;
  /** The LMDB binary, and how to read the CPU architecture from its header. */
  binary(arch: Cpu): string;
  machine(binary: Buffer): number;
  machines: Record<Cpu, number>;
}

const suffix = (arch: Cpu) => (arch === 'x64' ? '' : `-${arch}`);
const LAYOUTS: Record<System, Layout> = {
  linux: {
    platform: Platform.LINUX,
    folder: (arch) => `linux${suffix(arch)}-unpacked`,
    resources: 'resources',
    program: 'raftdeck-window',
    command: 'raftdeck',
    binary: (arch) => `lmdb-linux-${arch}/node.napi.glibc.node`,
    machine: (elf) => elf.readUInt16LE(18),
    machines: { x64: 0x3e, arm64: 0xb7 },
  },
  mac: {
    platform: Platform.MAC,
    folder: (arch) => `mac${suffix(arch)}/Raftdeck.app`,
    resources: 'Contents/Resources',
    program: 'Contents/MacOS/Raftdeck',
    command: 'raftdeck',
    binary: (arch) => `lmdb-darwin-${arch}/node.napi.node`,
    machine: (macho) => macho.readUInt32LE(4),
    machines: { x64: 0x0100_0007, arm64: 0x0100_000c },
  },
  win: {
    platform: Platform.WINDOWS,
    folder: (arch) => `win${suffix(arch)}-unpacked`,
    resources: 'resources',
    program: 'Raftdeck.exe',
    command: 'raftdeck.cmd',
    binary: (arch) => `lmdb-win32-${arch}/node.napi.node`,
    machine: (pe) => pe.readUInt16LE(pe.readUInt32LE(0x3c) + 4),
    machines: { x64: 0x8664, arm64: 0xaa64 },
  },
};

async function pack(system: System, cpus: Cpu[]): Promise<void> {
  const electronDist = join(home, 'electron', system);
  makeElectron(system, electronDist);
  vi.stubEnv('NODE_EXTRA_CA_CERTS', FOR_NPM.NODE_EXTRA_CA_CERTS);
  const archs = cpus.map((cpu) => Arch[cpu]);
  await build({
    projectDir: ROOT,
    targets: LAYOUTS[system].platform.createTarget('dir', ...archs),
    config: { electronDist, directories: { output } },
  });
}

const filesIn = (folder: string) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1));

function checkPackage(system: System, cpu: Cpu): void {
  const layout = LAYOUTS[system];
  const folder = join(output, layout.folder(cpu));
  const resources = join(folder, layout.resources);
  const archive = join(resources, 'app.asar');

  it('contains only the native binary for its CPU architecture', () => {
    const unpacked = join(resources, 'app.asar.unpacked', 'node_modules', '@lmdb');
    expect(filesIn(join(resources, 'app.asar.unpacked', 'node_modules'))).toHaveLength(1);
    const binary = readFileSync(join(unpacked, layout.binary(cpu)));
    expect(layout.machine(binary)).toBe(layout.machines[cpu]);
  });

  it('has the manual outside the archive, where a browser can read it', () => {
    const unpacked = filesIn(join(resources, 'app.asar.unpacked', 'dist', 'renderer', 'manual'));
    expect(unpacked.sort()).toEqual(['index.html', 'manual.css']);
  });

  it('contains all runtime files and no development files', () => {
    const files = asar.listPackage(archive, { isPack: false });
    const { main } = JSON.parse(asar.extractFile(archive, 'package.json').toString());
    const read = ['store-comparison', 'scenarios'].flatMap((name) =>
      readdirSync(join(ROOT, 'resources', name)).map((file) => `/resources/${name}/${file}`),
    );
    const programs = ['bin/raftdeck', 'dist/main/node/main.js', 'dist/renderer/index.html', main];
    const expected = [...read, ...programs.map((file) => `/${file}`)];
    expect(expected.filter((file) => !files.includes(file))).toEqual([]);
    expect(files.filter((file) => /\.(map|ts)$|\/(test|src-\w+|docs)(\/|$)/.test(file))).toEqual(
      [],
    );
    expect(statSync(archive).size).toBeLessThan(20_400_000);
  });

  it('includes the licences of the app and its dependencies', () => {
    const files = asar.listPackage(archive, { isPack: false });
    const licences = ['node_modules/lmdb/LICENSE', 'node_modules/pino/LICENSE', 'LICENSE'];
    const expected = [...licences, 'dist/THIRD-PARTY-NOTICES.txt'].map((file) => `/${file}`);
    expect(expected.filter((file) => !files.includes(file))).toEqual([]);
    // electron-builder moves the licenses into the bundle only if it downloaded Electron itself.
    if (system === 'mac') return;
    const isLicence = (file: string) => file.startsWith('LICENSE');
    const besides = [...readdirSync(folder), ...readdirSync(resources)].filter(isLicence);
    expect(besides.sort()).toEqual(['LICENSE.electron.txt', 'LICENSES.chromium.html']);
  });

  it('has the expected Electron fuses and an executable launcher', async () => {
    const program = join(folder, layout.program);
    const wire = await fuses.getCurrentFuseWire(system === 'mac' ? folder : program);
    const isOn = (name: string) => wire[fuses.FuseV1Options[name] ?? -1] === '1'.charCodeAt(0);
    expect(isOn('RunAsNode')).toBe(true);
    expect(isOn('OnlyLoadAppFromAsar')).toBe(true);
    expect(isOn('EnableNodeOptionsEnvironmentVariable')).toBe(false);
    expect(isOn('EnableCookieEncryption')).toBe(false);
    const command = join(resources, 'bin', layout.command);
    expect(readdirSync(join(resources, 'bin'))).toEqual([layout.command]);
    if (system === 'win') return;
    for (const file of [program, command]) expect(statSync(file).mode & 0o777).toBe(0o755);
  });
}

beforeAll(() => {
  makeIconTool(join(home, 'icons'));
  process.env.ELECTRON_BUILDER_ICONS_TOOLSET_DIR = join(home, 'icons');
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => {
  delete process.env.ELECTRON_BUILDER_ICONS_TOOLSET_DIR;
  removeDir(home);
});

it('gives the packages the ID that the app uses for notifications', () => {
  expect(readFileSync(join(ROOT, 'electron-builder.yml'), 'utf8')).toContain(`appId: ${APP_ID}\n`);
});

describe('the package for linux x64', () => {
  beforeAll(() => pack('linux', ['x64']));
  checkPackage('linux', 'x64');

  it.each(['deb', 'rpm'])('as %s has its URL, libraries and command on PATH', async (format) => {
    const fpm = join(home, 'fpm');
    writeFileSync(fpm, '#!/bin/sh\nprintf "%s\\n" "$@" > "$0.args"\n', { mode: 0o755 });
    vi.stubEnv('CUSTOM_FPM_PATH', fpm);
    vi.stubEnv('GITHUB_SERVER_URL', 'https://github.example');
    vi.stubEnv('GITHUB_REPOSITORY', 'raft/deck');
    await build({
      projectDir: ROOT,
      prepackaged: join(output, LAYOUTS.linux.folder('x64')),
      targets: Platform.LINUX.createTarget(format, Arch.x64),
      config: { directories: { output } },
    });
    const args = readFileSync(`${fpm}.args`, 'utf8').split('\n');
    const valueAfter = (flag: string) => args[args.indexOf(flag) + 1];
    expect(valueAfter('--url')).toBe('https://github.example/raft/deck');
    expect(valueAfter('--maintainer')).toMatch(/^.+ <.+@.+>$/);
    expect(args).toContain('resources/packaging/raftdeck=/usr/bin/raftdeck');
    const depends = args.filter((_, index) => args[index - 1] === '-d').join();
    for (const name of ['asound', 'gbm', 'gtk-3', 'nss3']) expect(depends).toContain(`lib${name}`);
    expect(depends).not.toMatch(/libxss/i);
    // The copy in /usr/bin finds the app by this path.
    expect(args.some((arg) => arg.endsWith('=/opt/Raftdeck'))).toBe(true);
  });

  it.skipIf(process.platform !== 'linux')('runs a cluster with its own command line', async () => {
    const folder = join(output, LAYOUTS.linux.folder('x64'));
    const archive = join(folder, 'resources', 'app.asar');
    // Electron's Node reads the archive as a folder, but the placeholder needs a real folder.
    asar.extractAll(archive, `${archive}.folder`);
    rmSync(archive);
    renameSync(`${archive}.folder`, archive);
    const env = { ...appEnv(), RAFTDECK_DATA_DIR: join(home, 'data') };
    const command = join(folder, 'resources', 'bin', 'raftdeck');
    const help = execFileSync(command, ['--help'], { env, encoding: 'utf8' });
    expectManual(help, `${archive}.unpacked`);
    const up = follow(spawn(command, ['up', '--json', '--nodes', '1', '--throw-away'], { env }));
    expect(JSON.parse(await up.firstLine()).endpoints).toHaveLength(1);
    up.process.kill();
    expect(await up.exit).toMatchObject({ code: 0, signal: null });
  });
});

const OTHERS = { linux: ['arm64'], mac: ['x64', 'arm64'], win: ['x64', 'arm64'] } as const;

describe.each(Object.keys(OTHERS) as System[])('cross-built packages for %s', (system) => {
  const cpus = [...OTHERS[system]];
  beforeAll(() => pack(system, cpus));
  for (const cpu of cpus) describe(cpu, () => checkPackage(system, cpu));

  it.runIf(system === 'mac')('starts the executable of the bundle from a link on PATH', () => {
    const { folder, resources, program } = LAYOUTS.mac;
    const bundle = join(output, folder('x64'));
    const bin = mkdtempSync(join(home, 'bin-'));
    symlinkSync(join(bundle, resources, 'bin', 'raftdeck'), join(bin, 'raftdeck'));
    writeFileSync(join(bin, 'uname'), '#!/bin/sh\necho Darwin\n', { mode: 0o755 });
    writeFileSync(join(bundle, program), '#!/bin/sh\necho "$ELECTRON_RUN_AS_NODE $*"\n');
    const env = { PATH: `${bin}:${process.env.PATH}` };
    expect(execFileSync('raftdeck', ['-V'], { env, encoding: 'utf8' })).toMatch(
      /^1 .*\/Resources\/bin\/\.\.\/app\.asar\/bin\/raftdeck -V\n$/,
    );
  });

  it.runIf(system === 'win')('has the files that its command script names', () => {
    const bin = join(output, LAYOUTS.win.folder('x64'), 'resources', 'bin');
    const script = readFileSync(join(bin, 'raftdeck.cmd'), 'utf8').replaceAll('\\', '/');
    const named = script.match(/(?<=%~dp0).+?\.(exe|asar)/g) ?? [];
    expect(named.map((path) => existsSync(join(bin, path)))).toEqual([true, true]);
  });
});
