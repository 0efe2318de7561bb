import { spawnSync } from 'node:child_process';

/** The origin that a package records. */
export interface Origin {
  /** The web address of the repository, or null if it has none. */
  homepage: string | null;
  /** The author of the commit that is built. */
  author: { name: string; email: string } | null;
}

export function originOf(env: NodeJS.ProcessEnv, folder: string): Origin {
  const git = (...args: string[]) =>
    spawnSync('git', args, { cwd: folder, encoding: 'utf8' }).stdout?.trim() ?? '';
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name } = env;
  const [author = '', email = ''] = git('log', '-1', '--format=%an%n%ae').split('\n');
  return {
    homepage: server && name ? `${server}/${name}` : webAddress(git('remote', 'get-url', 'origin')),
    author: author && email ? { name: author, email } : null,
  };
}

/** Converts `https://user:token@host/path.git`, `git@host:path` or `ssh://git@host/path`. Returns null for a folder. */
export function webAddress(remote: string): string | null {
  const [, host, path] =
    /^(?:https?|ssh):\/\/(?:[^@/]*@)?([^:/]+)(?::\d+)?\/(.+)$/.exec(remote) ??
    /^[\w.-]+@([^:/]+):(.+)$/.exec(remote) ??
    [];
  if (host === undefined || path === undefined) return null;
  return `https://${host}/${path.replace(/\/$/, '').replace(/\.git$/, '')}`;
}
