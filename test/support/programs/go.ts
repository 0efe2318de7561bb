import { homedir } from 'node:os';
import { join } from 'node:path';
import { inCache } from './paths.ts';

/** Returns an environment in which Go reads the user's settings, but writes to the cache folder. */
export function goEnvironment(): NodeJS.ProcessEnv {
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    // etcd's own releases are built without cgo. For kine, this leaves out SQLite.
    CGO_ENABLED: '0',
    // Collecting garbage less often saves a fifth of a build's CPU time.
    GOGC: '400',
    GOPATH: inCache('go'),
    GOMODCACHE: inCache('go', 'modules'),
    GOCACHE: inCache('go', 'build'),
    // Read-only modules would keep `rm -r` from deleting the cache.
    GOFLAGS: `${process.env.GOFLAGS ?? ''} -modcacherw -buildvcs=false`,
  };
  if (process.platform === 'linux') {
    // Go writes its telemetry counters next to its settings.
    env.GOENV ??= join(env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'go', 'env');
    env.XDG_CONFIG_HOME = inCache('go', 'config');
  }
  return env;
}
