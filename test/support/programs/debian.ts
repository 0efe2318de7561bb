// Unpacks Debian packages into the cache. This needs no root, runs no maintainer script and leaves the system's apt
// state alone. A bundle has the packages' files in root/ and launchers in bin/, and still works if it is moved.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readlink, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expand, inCache, isRunnable } from './paths.ts';
import { type BundleName, DEBIAN_BUNDLES, type DebianBundle } from './registry.ts';

const TIMEOUT_MS = 600_000;
/** The C library must match the system's dynamic loader. */
const NEVER_UNPACKED = /^(libc6|libc-bin|locales)/;

/** Variables that a launcher sets if its bundle has these folders. */
const SEARCH_PATHS = {
  LD_LIBRARY_PATH: ['lib/*-linux-gnu', 'usr/lib/*-linux-gnu', 'usr/lib/*-linux-gnu/pulseaudio'],
  PYTHONPATH: ['usr/lib/python3/dist-packages'],
  FONTCONFIG_FILE: ['etc/fonts/fonts.conf'],
  // fontconfig searches $XDG_DATA_HOME/fonts.
  XDG_DATA_HOME: ['usr/share'],
};

const run = (program: string, ...args: string[]) =>
  promisify(execFile)(program, args, { timeout: TIMEOUT_MS });

/** The system's hooks would refresh its own caches. */
const aptConfig = (dir: string) => `
Dir::State::lists "${dir}/lists";
Dir::Cache "${dir}";
Dir::Cache::pkgcache "pkgcache.bin";
Dir::Log "${dir}";
Debug::NoLocking "true";
Acquire::Languages "none";
Acquire::Retries "3";
Acquire::IndexTargets::deb::DEP-11::DefaultEnabled "false";
#clear APT::Update;
#clear APT::Install;
#clear AptCli::Hooks;
`;

/** Downloads bundles with private package lists, which `dispose` deletes. */
export class DebianUnpacker {
  /** Holds apt's state and the unfinished bundles. It is empty until the first download. */
  #dir = '';
  #updated: Promise<void> | undefined;

  async unpack(name: BundleName): Promise<void> {
    this.#updated ??= this.#update();
    await this.#updated;
    const { packages, files = [], links = [] }: DebianBundle = DEBIAN_BUNDLES[name];
    const archives = join(this.#dir, `${name}-archives`);
    const bundle = join(this.#dir, name);
    const root = join(bundle, 'root');
    for (const dir of [join(archives, 'partial'), root]) await mkdir(dir, { recursive: true });
    // Unlike `apt-get download`, this includes the dependencies that the system lacks.
    const flags = ['--download-only', '--reinstall', '--no-install-recommends', '--yes'];
    await this.#apt('-o', `Dir::Cache::archives=${archives}`, 'install', ...flags, ...packages);
    for (const archive of expand(join(archives, '*.deb'))) {
      if (!NEVER_UNPACKED.test(basename(archive))) await run('dpkg-deb', '-x', archive, root);
    }
    await redirectLinks(root);
    await writeLaunchers(bundle, files);
    for (const file of links)
      await symlink(join('../root', file), join(bundle, 'bin', basename(file)));
    // Another checkout may have unpacked the bundle meanwhile, and may be using it.
    if (!existsSync(inCache('debian', name))) await rename(bundle, inCache('debian', name));
  }

  async dispose(): Promise<void> {
    if (this.#dir !== '') await rm(this.#dir, { recursive: true, force: true });
  }

  async #update(): Promise<void> {
    await mkdir(inCache('debian'), { recursive: true });
    this.#dir = await mkdtemp(inCache('debian', '.apt-'));
    await chmod(this.#dir, 0o755);
    await mkdir(join(this.#dir, 'lists', 'partial'), { recursive: true });
    await writeFile(join(this.#dir, 'apt.conf'), aptConfig(this.#dir));
    await this.#apt('update').catch((error) => {
      // One broken third-party source must not block the packages of the others.
      console.warn(error.stderr);
    });
  }

  #apt(...args: string[]): Promise<unknown> {
    return run('apt-get', '-qq', '-c', join(this.#dir, 'apt.conf'), ...args);
  }
}

/** Points each symbolic link at the unpacked file if there is one, and otherwise at the system's. */
async function redirectLinks(root: string): Promise<void> {
  const { stdout } = await run('find', root, '-type', 'l', '-print0');
  const links = stdout.split('\0').slice(0, -1);
  for (const link of links) {
    const target = resolve('/', relative(root, dirname(link)), await readlink(link));
    const unpacked = join(root, target);
    const isUnpacked = existsSync(unpacked) || links.includes(unpacked);
    await rm(link);
    await symlink(isUnpacked ? relative(dirname(link), unpacked) || '.' : target, link);
  }
}

async function writeLaunchers(bundle: string, files: string[]): Promise<void> {
  const root = join(bundle, 'root');
  const existing = (patterns: string[]) =>
    patterns.flatMap((one) => expand(join(root, one))).filter(existsSync);
  const movable = (path: string) => `$root/${relative(root, path)}`;
  const variables = Object.entries(SEARCH_PATHS).flatMap(([name, patterns]) => {
    const value = existing(patterns).map(movable).join(':');
    return value === '' ? [] : `export ${name}="${value}"`;
  });
  await mkdir(join(bundle, 'bin'));
  for (const file of existing(files).filter(isRunnable)) {
    const lines = [
      '#!/bin/sh',
      `root=\${0%/bin/*}/root`,
      ...variables,
      `exec "${movable(file)}" "$@"\n`,
    ];
    await writeFile(join(bundle, 'bin', basename(file)), lines.join('\n'), { mode: 0o755 });
  }
}
