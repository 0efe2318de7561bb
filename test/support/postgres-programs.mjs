// Locates the PostgreSQL binaries, from Debian or conda-forge.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { condaProgram, ensureCondaProgram } from './conda.mjs';

const DEBIAN = '/usr/lib/postgresql';
/** PostgreSQL refuses to run as root, and other users cannot read root's cache folder. */
const CONDA_FOLDER = process.getuid?.() === 0 ? '/var/cache/raftdeck/postgresql' : 'postgresql';

/** Returns the folder with `initdb` and `postgres`, or undefined. */
export function postgresFolder() {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN).sort((a, b) => b - a) : [];
  const found = versions
    .map((version) => join(DEBIAN, version, 'bin'))
    .find((bin) => existsSync(join(bin, 'initdb')));
  return found ?? condaProgram(CONDA_FOLDER, 'initdb')?.replace(/\/initdb$/, '');
}

/** Like `postgresFolder`, but first installs a missing PostgreSQL if micromamba is available. */
export function ensurePostgres() {
  if (postgresFolder() === undefined) {
    ensureCondaProgram(CONDA_FOLDER, 'initdb', 'postgresql');
  }
  return postgresFolder();
}
