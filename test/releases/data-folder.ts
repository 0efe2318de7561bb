/**
 * Packs a release's data into a relocatable archive. Absolute paths are replaced with placeholders when it is packed,
 * and with the new location when it is unpacked.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const HOME = '/home/user/raftdeck';
const PROGRAM = '/opt/raftdeck';
/** Node data, snapshots and the files of operations hold no paths, and a replacement would corrupt them. */
const OPAQUE = /[\\/]member[\\/]|\.(db|snapshot|journal|import)$/;

export interface LocalPaths {
  home: string;
  /** The checkout that wrote it. */
  program: string;
}

export function pack({ home, program }: LocalPaths, archive: string): void {
  replaceInFiles(home, (text) => withoutPaths(text, { home, program }));
  renameOrigins(home, home, HOME);
  execFileSync('tar', ['-cf', `${archive}.tar`, '--owner=0', '--group=0', '-C', home, '.']);
  execFileSync('gzip', ['-9nf', `${archive}.tar`]);
}

/** Replaces absolute paths with placeholders. Also used for the recorded responses. */
export function withoutPaths(text: string, { home, program }: LocalPaths): string {
  return text.replaceAll(home, HOME).replaceAll(program, PROGRAM);
}

export function unpack(archive: string, home: string): void {
  execFileSync('tar', ['-xzf', `${archive}.tar.gz`, '-C', home]);
  replaceInFiles(home, (text) => withPaths(text, home));
  renameOrigins(home, HOME, home);
}

export function withPaths(text: string, home: string): string {
  return text.replaceAll(HOME, home);
}

/** The origins of a series of backups are stored under a hash of the series' absolute path. */
function renameOrigins(home: string, from: string, to: string): void {
  const fileOf = (series: string) => {
    const hash = createHash('sha256').update(series).digest('hex').slice(0, 16);
    return join(home, 'app/backups/origins', `${hash}.json`);
  };
  for (const path of readdirSync(home, { recursive: true, encoding: 'utf8' })) {
    const series = /^(.+)-\d{8}T[\d.]+Z\.db$/.exec(path)?.[1];
    if (series === undefined) continue;
    const before = fileOf(join(from, series));
    if (existsSync(before)) renameSync(before, fileOf(join(to, series)));
  }
}

function replaceInFiles(home: string, change: (text: string) => string): void {
  for (const entry of readdirSync(home, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isSocket()) rmSync(path);
    if (!entry.isFile() || OPAQUE.test(path)) continue;
    const before = readFileSync(path, 'latin1');
    const after = change(before);
    if (after !== before) writeFileSync(path, after, 'latin1');
  }
}
