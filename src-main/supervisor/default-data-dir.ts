// Separate from data-dir.ts, so that a test cluster does not load zod.
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** Returns RAFTDECK_DATA_DIR, or the platform's standard location for application data. */
export function defaultDataDir(
  env: NodeJS.ProcessEnv = process.env,
  platform: NodeJS.Platform = process.platform,
  home: string = homedir(),
): string {
  const { RAFTDECK_DATA_DIR, XDG_DATA_HOME, LOCALAPPDATA } = env;
  if (RAFTDECK_DATA_DIR) return resolve(RAFTDECK_DATA_DIR);
  if (platform === 'darwin') return join(home, 'Library', 'Application Support', 'Raftdeck');
  if (platform === 'win32') {
    return join(LOCALAPPDATA || join(home, 'AppData', 'Local'), 'Raftdeck');
  }
  // The XDG base directory specification requires a relative path to be ignored.
  const dataHome = XDG_DATA_HOME?.startsWith('/') ? XDG_DATA_HOME : join(home, '.local', 'share');
  return join(dataHome, 'raftdeck');
}
