// Sets up Wine for the scenario. All workarounds for Wine are in this folder.
import { appendFileSync, copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { open } from 'lmdb';
import { expand } from '../support/programs/paths.mjs';

/** Creates Wine's folder in `parent`, and adapts the package that is installed in `home`. Returns Wine's variables. */
export async function prepareWine(programs, parent, home) {
  const prefix = join(parent, 'wine');
  const system = join(prefix, 'drive_c/windows/system32');
  mkdirSync(system, { recursive: true });
  // Debian's install script would add this library to Wine, but unpacking runs no scripts.
  const unpacked = join(dirname(programs.wine), '../root');
  for (const zlib of expand(join(unpacked, 'usr/x86_64-w64-mingw32/lib/zlib*.dll'))) {
    copyFileSync(zlib, join(system, 'zlib1.dll'));
  }
  const lmdb = join(home, 'node_modules/lmdb/dist');
  await open({ path: join(lmdb, 'empty.mdb') }).close();
  const workaround = readFileSync(join(import.meta.dirname, 'lmdb-under-wine.cjs'));
  appendFileSync(join(lmdb, 'index.cjs'), `\n{\n${workaround}}\n`);
  return {
    WINEPREFIX: prefix,
    WINEPATH: `Z:${dirname(programs['node-windows'])}`,
    WINEDEBUG: '-all',
    // Without these, Wine would download .NET and a browser engine, and add menu entries to the desktop.
    WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    // Wine links the user's folders to those in HOME.
    HOME: parent,
    DISPLAY: undefined,
    LANG: 'C.UTF-8',
  };
}

/**
 * Returns a command that starts Wine and runs `command`, with loopback as the only network. The kernel kills every
 * process of the namespace when the command exits.
 */
export function inOwnNamespaces({ unshare, ip, wine, wineserver }, command) {
  const script = `set -e
    "$1" link set lo up
    "$2" --persistent
    "$3" winecfg -v win10
    shift 3
    "$@" || exit`;
  const namespaces = ['--map-root-user', '--net', '--pid', '--mount-proc', '--kill-child'];
  return [unshare, ...namespaces, 'sh', '-c', script, 'sh', ip, wineserver, wine, ...command];
}
