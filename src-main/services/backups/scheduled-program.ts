/** Finds the command line's absolute paths for a scheduler, which has only a minimal PATH. */
import { realpathSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path';
import { orElse } from '#base/or-else.ts';

/** fnm and package managers add links that last only as long as one shell or script. */
const SHORT_LIVED = /fnm_multishells|node_modules|[/\\](yarn--|xfs-)/;

/** The caches of npx, pnpm dlx, yarn dlx and bunx, and a macOS app that runs in quarantine or from its disk image. */
const TEMPORARY =
  /[/\\](_npx|dlx|dlx-\d+|xfs-\w+|bunx-[^/\\]+|AppTranslocation)[/\\]|^\/Volumes\/Raftdeck \d/;

/** `raftdeck app` passes the path of its Node.js to Electron in this variable. */
export const LAUNCHER_NODE = 'RAFTDECK_LAUNCHER_NODE';

interface Runtime extends Pick<NodeJS.Process, 'execPath' | 'platform' | 'env'> {
  versions: NodeJS.Dict<string>;
}

/** Returns the words that start the command line, or null if its files may be gone later. `root` has package.json. */
export function scheduledProgram(root: string, runtime: Runtime = process): string[] | null {
  const words = programOf(root, runtime);
  return words?.some((word) => TEMPORARY.test(word)) ? null : words;
}

function programOf(root: string, { execPath, platform, env, versions }: Runtime): string[] | null {
  const script = join(root, 'bin', 'raftdeck');
  if (versions.electron === undefined) return [stableNodePath(execPath, env.PATH), script];
  if (root.endsWith('.asar')) {
    return [join(dirname(root), 'bin', platform === 'win32' ? 'raftdeck.cmd' : 'raftdeck')];
  }
  const node = env[LAUNCHER_NODE];
  if (node !== undefined && isAbsolute(node)) return [node, script];
  // Electron was started without the launcher. It can act as Node.js, but a Windows task cannot set the variable.
  return platform === 'win32' ? null : ['/usr/bin/env', 'ELECTRON_RUN_AS_NODE=1', execPath, script];
}

/**
 * Returns a link to this Node.js on PATH, if there is one. Homebrew deletes the versioned folder in an upgrade, and
 * points the link at the new one.
 */
export function stableNodePath(
  program: string = process.execPath,
  path: string = process.env.PATH ?? '',
): string {
  const links = path.split(delimiter).map((folder) => join(folder, basename(program)));
  const isStableLink = (link: string) =>
    isAbsolute(link) && link !== program && !SHORT_LIVED.test(link) && targetOf(link) === program;
  return links.find(isStableLink) ?? program;
}

function targetOf(link: string): string | null {
  return orElse(() => realpathSync(link), null);
}
