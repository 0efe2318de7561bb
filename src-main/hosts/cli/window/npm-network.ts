/** Translates npm's network settings for Electron's installer, so that it can download wherever `npm ci` could. */
import { readFileSync } from 'node:fs';
import spawn from 'cross-spawn';
import { orElse } from '#base/or-else.ts';

const NPM_TIMEOUT_MS = 15_000;
/** The schemes that the installer's HTTP client supports. With any other it would silently connect directly. */
const PROXY_SCHEMES = ['http:', 'https:', 'socks:', 'socks5:'];
const PROXY_VARIABLE = /^(https?|all|no)_proxy$/i;

export interface NetworkSettings {
  /** The proxy for https addresses, as it was given. */
  httpsProxy: string | undefined;
  httpProxy: string | undefined;
  noProxy: string | undefined;
  /** Additional certificate authorities, in PEM. */
  authorities: string;
  verifiesTls: boolean;
}

/** Adds the settings of the .npmrc files, as npm does for its scripts. Without npm, it returns `env` unchanged. */
export function withNpmSettings(env: NodeJS.ProcessEnv, projectDir: string): NodeJS.ProcessEnv {
  if (env.npm_lifecycle_event !== undefined && env.npm_config_user_agent?.startsWith('npm/')) {
    return env;
  }
  // `npm config get` would refuse to print a proxy that has a password.
  const print = 'node -p "JSON.stringify(process.env)"';
  const args = ['exec', '--offline', '--no-update-notifier', '--call', print];
  const options = { env, cwd: projectDir, timeout: NPM_TIMEOUT_MS, windowsHide: true };
  try {
    const { stdout } = spawn.sync('npm', args, { ...options, encoding: 'utf8' });
    const exported = Object.entries(JSON.parse(stdout) as NodeJS.ProcessEnv);
    const settings = exported.filter(([name]) => /^npm_(package_)?config_/i.test(name));
    return { ...env, ...Object.fromEntries(settings) };
  } catch {
    return env;
  }
}

/** As in npm, its own settings take precedence over the usual variables. */
export function networkSettings(env: NodeJS.ProcessEnv): NetworkSettings {
  // npm exports `false` as an empty text, and separates the items of a list with empty lines.
  const first = (...names: string[]) =>
    names.flatMap((name) => [env[name], env[name.toUpperCase()]]).find(Boolean);
  const ofNpm = ['npm_config_https_proxy', 'npm_config_proxy'];
  const files = [first('npm_config_cafile'), env.NODE_EXTRA_CA_CERTS, env.SSL_CERT_FILE];
  const inline = first('npm_config_ca')?.replaceAll('\\n', '\n');
  return {
    httpsProxy: first(...ofNpm, 'https_proxy', 'http_proxy', 'all_proxy'),
    httpProxy: first(...ofNpm, 'http_proxy', 'https_proxy', 'all_proxy'),
    noProxy: first('npm_config_noproxy', 'no_proxy')?.replace(/\s+/g, ','),
    authorities: [inline, ...files.map(readIfPossible)].filter(Boolean).join('\n'),
    verifiesTls: !['', 'false'].includes(
      env.npm_config_strict_ssl ?? env.NPM_CONFIG_STRICT_SSL ?? 'true',
    ),
  };
}

/** Returns the installer's environment. `caFile` holds the authorities. Throws if a proxy cannot be used. */
export function installerEnvironment(
  env: NodeJS.ProcessEnv,
  { httpsProxy, httpProxy, noProxy, authorities, verifiesTls }: NetworkSettings,
  caFile: string,
): NodeJS.ProcessEnv {
  const others = Object.entries(env).filter(([name]) => !PROXY_VARIABLE.test(name));
  return {
    ...Object.fromEntries(others),
    ...(httpsProxy && { ELECTRON_GET_USE_PROXY: '1', https_proxy: proxyUrl(httpsProxy) }),
    ...(httpProxy && { http_proxy: proxyUrl(httpProxy) }),
    ...(noProxy && { no_proxy: noProxy }),
    ...(authorities && { NODE_EXTRA_CA_CERTS: caFile }),
    // The installer still compares the archive with the checksum in the electron package.
    ...(!verifiesTls && { NODE_TLS_REJECT_UNAUTHORIZED: '0' }),
    ELECTRON_GET_NO_PROGRESS: '1',
  };
}

/** Removes the user and password from each URL in a text. */
export function withoutCredentials(text: string): string {
  return text.replace(/(:\/\/)[^\s/]*@/g, '$1');
}

function proxyUrl(given: string): string {
  // The client always lets a SOCKS proxy resolve names, which is what socks5h requests.
  const url = given.includes('://') ? given.replace(/^socks5h:/, 'socks5:') : `http://${given}`;
  if (URL.canParse(url) && PROXY_SCHEMES.includes(new URL(url).protocol)) return url;
  // A malformed URL may have a password anywhere before its last @.
  const shown = given.replace(/^(\w+:\/\/)?.*@/, '$1');
  throw new Error(`the proxy ${shown} is not an http, https or socks5 URL`);
}

/** npm and Node also ignore a certificate file that is missing. */
function readIfPossible(path: string | undefined): string {
  return path ? orElse(() => readFileSync(path, 'utf8'), '') : '';
}
