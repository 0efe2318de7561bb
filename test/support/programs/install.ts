// Installs missing programs into the cache: from Debian, else from conda-forge or Playwright.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { causeOf, toolPath } from '../commands.ts';
import { DebianUnpacker } from './debian.ts';
import { search } from './find.ts';
import { allOnPath, inCache } from './paths.ts';
import { PROGRAMS, type ProgramName } from './registry.ts';

type Installer = () => Promise<void>;

const TIMEOUT_MS = 300_000;

const run = (program: string, args: string[], env: NodeJS.ProcessEnv) =>
  promisify(execFile)(program, args, { env: { ...process.env, ...env }, timeout: TIMEOUT_MS });

const userFile = (name: string) => [join(homedir(), name)].find(existsSync);

/** Installs a package of conda-forge in this folder of the cache. */
async function installFromConda(folder: string, spec: string): Promise<void> {
  const bin = inCache(folder, 'bin');
  // micromamba writes this file last.
  if (
    existsSync(bin) &&
    statSync(inCache(folder, 'conda-meta', 'history'), { throwIfNoEntry: false })?.size
  )
    return;
  // micromamba records each environment in the home folder, so it gets its own, with the user's settings.
  const home = inCache('micromamba');
  mkdirSync(home, { recursive: true });
  await run(
    'micromamba',
    ['create', '-y', '-q', '-p', inCache(folder), '-c', 'conda-forge', spec],
    {
      HOME: home,
      XDG_CACHE_HOME: home,
      MAMBA_ROOT_PREFIX: home,
      CONDA_PKGS_DIRS: join(home, 'pkgs'),
      CONDARC: process.env.CONDARC ?? userFile('.condarc'),
      MAMBARC: process.env.MAMBARC ?? userFile('.mambarc'),
    },
  );
}

async function downloadChromium(): Promise<void> {
  if (search('chromium') !== undefined || process.env.PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD) return;
  const args = [toolPath('playwright'), 'install', '--only-shell', 'chromium'];
  await run(process.execPath, args, { PLAYWRIGHT_BROWSERS_PATH: inCache('playwright') });
}

/** Returns the installers that this machine can run for a program, the preferred one first. */
function installersOf(name: ProgramName, unpacker: DebianUnpacker): Installer[] {
  const { debian, conda } = PROGRAMS[name];
  const installers: Installer[] = [];
  if (debian && allOnPath('apt-get').length > 0 && !existsSync(inCache('debian', debian))) {
    installers.push(() => unpacker.unpack(debian));
  }
  if (conda && allOnPath('micromamba').length > 0)
    installers.push(() => installFromConda(...conda));
  if (name === 'chromium') installers.push(downloadChromium);
  return installers;
}

/** Installs what it can and prints each failure. Returns the path of each program, or undefined if it is still missing. */
export async function installPrograms(
  names: readonly ProgramName[],
  isStrict: boolean,
): Promise<(string | undefined)[]> {
  const unpacker = new DebianUnpacker();
  const paths = [];
  try {
    for (const name of names) {
      let path = search(name, { withFallbacks: false, isStrict });
      for (const install of installersOf(name, unpacker)) {
        if (path !== undefined) break;
        console.log(`Downloading ${name} to ${inCache()}`);
        await install().catch((error) => {
          console.warn(`Cannot download ${name}: ${causeOf(error)}`);
        });
        path = search(name, { withFallbacks: false, isStrict });
      }
      paths.push(path ?? search(name, { isStrict }));
    }
    return paths;
  } finally {
    await unpacker.dispose();
  }
}
