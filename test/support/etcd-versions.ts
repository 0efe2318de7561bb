// Provides several etcd versions: Debian's, and others built from etcd's Go module into a cache that all checkouts
// share. Run as a command, it builds the versions in its arguments, or all of them and etcdutl.
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findProgram, has, programPath } from './programs/find.ts';
import { goEnvironment } from './programs/go.ts';
import { inCache } from './programs/paths.ts';

export interface EtcdVersion {
  version: string;
  path: string;
}

export interface GoProgram {
  /** The version of etcd's modules. */
  version: string;
  /** The name of the executable, which must change whenever the source does. */
  name: string;
  /** Without it, the dependency itself is built. */
  source?: string;
  /** The imported package, relative to go.etcd.io/etcd. */
  dependency: string;
}

/**
 * The latest release of each series, one that crashes when a read-only transaction is cancelled, and one that reports
 * its status only to root.
 */
export const BUILT_VERSIONS: string[] = ['3.5.4', '3.5.37', '3.6.11', '3.6.17', '3.7.4'];

/** Only catches a hung build. Builds run at low priority, so concurrent tests slow them down. */
const BUILD_TIMEOUT_MS = 1_800_000;
const MAIN = `package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
`;

/** etcd's own tool for data folders, which repair plans name. */
const ETCDUTL = { version: '3.7.4', name: 'etcdutl', dependency: 'etcdutl/v3' };
/** Only this series can check a folder for v2 data. */
const ETCDUTL_3_5 = { ...ETCDUTL, version: '3.5.37' };

const run = promisify(execFile);
const EXTENSION = process.platform === 'win32' ? '.exe' : '';

const pathOf = (version: string, name: string): string =>
  inCache('etcd', version, name + EXTENSION);

/** Returns the path of an already built version, or undefined. */
export function builtEtcd(version: string): string | undefined {
  return builtGoProgram({ version, name: 'etcd' });
}

/** Returns the path of etcdutl if it is already built, or undefined. */
export function builtEtcdutl(version = ETCDUTL.version): string | undefined {
  return builtGoProgram({ ...ETCDUTL, version });
}

/** Returns the registry's etcd, or undefined. */
export function installedEtcd(): EtcdVersion | undefined {
  const path = findProgram('etcd');
  if (path === undefined) return undefined;
  const { stdout } = spawnSync(path, ['--version'], { encoding: 'utf8' });
  const version = /etcd Version: (\S+)/.exec(stdout ?? '')?.[1];
  return version === undefined ? undefined : { version, path };
}

/** Returns all available versions, oldest first. Builds nothing. */
export function etcdVersions(): EtcdVersion[] {
  const installed = installedEtcd();
  const others = BUILT_VERSIONS.flatMap((version) => {
    const path = builtEtcd(version);
    return path === undefined || version === installed?.version ? [] : { version, path };
  });
  return installed === undefined ? others : [installed, ...others];
}

/** Builds in a temporary folder and renames the result, so that no reader sees a partial file. */
async function build({ version, name, source, dependency }: GoProgram): Promise<void> {
  const target = inCache('etcd', version);
  await mkdir(target, { recursive: true });
  const dir = await mkdtemp(inCache('etcd', '.build-'));
  const env = goEnvironment();
  const go = (...args: string[]) =>
    run(programPath('go'), args, { cwd: dir, env, timeout: BUILD_TIMEOUT_MS });
  try {
    const imported = `go.etcd.io/etcd/${dependency}`;
    if (source !== undefined) await writeFile(join(dir, 'main.go'), source);
    await go('mod', 'init', 'etcdbuild');
    // Fetching the package instead of the module skips the module's test dependencies.
    await go('get', `${imported}@v${version}`);
    // Skip the debug information, which takes a seventh of the build time.
    const flags = ['-trimpath', '-gcflags=all=-dwarf=false', '-ldflags=-s -w'];
    await go('build', ...flags, '-o', 'out', source === undefined ? imported : '.');
    await rename(join(dir, 'out'), pathOf(version, name));
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

/** Returns the path of a program that `ensureGoProgram` has built, or undefined. */
export function builtGoProgram({
  version,
  name,
}: Pick<GoProgram, 'version' | 'name'>): string | undefined {
  return existsSync(pathOf(version, name)) ? pathOf(version, name) : undefined;
}

/** Returns the path of a one-file Go program that uses a package of etcd, building it if necessary. Needs Go to build. */
export async function ensureGoProgram(program: GoProgram): Promise<string | undefined> {
  const path = pathOf(program.version, program.name);
  if (existsSync(path)) return path;
  if (!has('go')) return undefined;
  const started = Date.now();
  await build(program);
  const seconds = Math.round((Date.now() - started) / 1000);
  console.log(`${program.name} ${program.version}: built in ${seconds} s`);
  return path;
}

/** Returns the path of a version, building it if necessary. Needs Go to build. */
export function ensureEtcd(version: string): Promise<string | undefined> {
  return ensureGoProgram({ version, name: 'etcd', source: MAIN, dependency: 'server/v3/etcdmain' });
}

/** Builds the missing versions. Without Go, skips them and prints a notice. Throws if a build fails. */
async function ensureEtcdVersions(versions: string[]): Promise<void> {
  const isAll = versions.length === 0;
  for (const version of isAll ? BUILT_VERSIONS : versions) {
    const path = await ensureEtcd(version);
    console.log(`etcd ${version}: ${path ?? 'LEFT OUT, there is no Go to build it'}`);
  }
  for (const program of isAll ? [ETCDUTL, ETCDUTL_3_5] : []) await ensureGoProgram(program);
}

if (process.argv[1] === import.meta.filename) {
  ensureEtcdVersions(process.argv.slice(2)).catch((error) => {
    console.error(error.message);
    process.exit(1);
  });
}
