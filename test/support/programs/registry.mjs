// Every external program that the tests run, except for the POSIX utilities and the etcd versions that Go builds.
import { homedir } from 'node:os';
import { join } from 'node:path';
import { inCache } from './paths.mjs';

/**
 * @typedef {object} Program
 * @property {string} [file] The name of the executable. Default: the entry's key.
 * @property {string} [variable] An environment variable that overrides the search.
 * @property {string} [sibling] Another program, whose folder is searched first.
 * @property {string[]} [folders] Folders that are searched although they are not on PATH.
 * @property {string[]} [fallbacks] Names on PATH, or paths, that are used only if the program cannot be installed.
 * @property {{ args: string[], prints?: RegExp, needs: string }} [probe] A run that must succeed.
 * @property {Program['probe']} [strictProbe] Accepts only the versions that run every test. --require-programs uses it.
 * @property {keyof typeof DEBIAN_BUNDLES} [debian]
 * @property {[folder: string, spec: string, platform?: string]} [conda] The folder in the cache, and the package of conda-forge.
 * @property {boolean} [isFullOnly] Only `npm run test:all` needs it.
 * @property {boolean} [isWineOnly] Only `npm run test:windows` needs it.
 */

/** An apt pattern for the versioned package behind a metapackage. */
const current = (name) => `?name(^${name}-[0-9]+$)?reverse-depends(?exact-name(${name}))`;

/** Packages that are unpacked together. `files` get a launcher that sets search paths; `links` need none. */
export const DEBIAN_BUNDLES = {
  chromium: {
    packages: ['chromium-headless-shell', 'chromium-common'],
    files: ['usr/lib/chromium/chromium-headless-shell'],
  },
  curl: { packages: ['curl'], files: ['usr/bin/curl'] },
  // The supervisor recognizes a process by its command line, which a launcher would change.
  etcd: { packages: ['etcd-server', 'etcd-client'], links: ['usr/bin/etcd', 'usr/bin/etcdctl'] },
  haproxy: { packages: ['haproxy'], files: ['usr/sbin/haproxy'] },
  iproute: { packages: ['iproute2'], files: ['bin/ip', 'usr/bin/ip'] },
  nghttp: { packages: ['nghttp2-client'], files: ['usr/bin/nghttp', 'usr/bin/h2load'] },
  nginx: { packages: ['nginx'], files: ['usr/sbin/nginx'] },
  openssl: { packages: ['openssl'], files: ['usr/bin/openssl'] },
  pgbouncer: { packages: ['pgbouncer'], files: ['usr/sbin/pgbouncer'] },
  postgres: {
    packages: [current('postgresql'), current('postgresql-client')],
    files: ['usr/lib/postgresql/*/bin/*'],
  },
  python: {
    packages: [
      'python3-minimal',
      'python3-etcd3',
      'python3-etcd3gw',
      'python3-etcd',
      'python3-yaml',
    ],
    files: ['usr/bin/python3'],
  },
  ssh: { packages: ['openssh-server', 'openssh-client'], files: ['usr/sbin/sshd', 'usr/bin/ssh*'] },
  strace: { packages: ['strace'], files: ['usr/bin/strace'] },
  wine: {
    packages: ['wine64', 'libwine', 'libz-mingw-w64'],
    files: ['usr/lib/wine/wine64', 'usr/lib/wine/wineserver64'],
  },
  zookeeper: {
    packages: ['libzookeeper-java', 'libslf4j-java', 'default-jre-headless'],
    files: ['usr/lib/jvm/*/bin/java'],
  },
  zsh: { packages: ['zsh'], files: ['bin/zsh', 'usr/bin/zsh'] },
};

const pythonWith = (module) => ({
  file: 'python3',
  folders: ['/usr/bin'],
  probe: { args: ['-B', '-c', `import ${module}`], needs: `the module ${module}` },
  debian: 'python',
});

const node = (major, isFullOnly) => ({
  file: 'node',
  probe: { args: ['--version'], prints: new RegExp(`^v${major}\\.`), needs: `version ${major}` },
  conda: [`node-${major}`, `nodejs=${major}`],
  isFullOnly,
});

/** Some tests use the v2 API and `etcdctl snapshot restore`, which 3.6 removed. Go builds the later versions. */
const etcdProbes = (arg) => ({
  probe: { args: [arg], prints: /version: 3\.([4-9]|\d\d)\./i, needs: 'version 3.4 or later' },
  strictProbe: { args: [arg], prints: /version: 3\.[45]\./i, needs: 'version 3.4 or 3.5' },
});

const PLAYWRIGHT_FOLDERS = [
  inCache('playwright'),
  ...['.cache', 'Library/Caches', 'AppData/Local'].map((dir) =>
    join(homedir(), dir, 'ms-playwright'),
  ),
];

/** @type {Record<string, Program>} */
export const PROGRAMS = {
  bash: {},
  // The headless shell opens a page in half the time of a complete browser.
  chromium: {
    file: 'chromium-headless-shell',
    variable: 'CHROMIUM_PATH',
    debian: 'chromium',
    fallbacks: [
      'chromium',
      'chromium-browser',
      'google-chrome',
      'google-chrome-stable',
      ...PLAYWRIGHT_FOLDERS.flatMap((dir) =>
        ['*shell', '*shell.exe'].map((file) => join(dir, 'chromium_headless_shell-*', '*', file)),
      ),
    ],
  },
  // The tested claims are about this version.
  consul: { conda: ['consul', 'consul=1.7.3'], fallbacks: ['consul'] },
  curl: { debian: 'curl', probe: { args: ['--version'], prints: /HTTP2/, needs: 'HTTP/2' } },
  etcd: { variable: 'ETCD_PATH', ...etcdProbes('--version'), debian: 'etcd' },
  etcdctl: { sibling: 'etcd', ...etcdProbes('version'), debian: 'etcd' },
  gcc: { isFullOnly: true },
  go: { folders: ['/usr/local/go/bin'] },
  gofmt: { sibling: 'go' },
  h2load: { debian: 'nghttp' },
  haproxy: { folders: ['/usr/sbin'], debian: 'haproxy', isFullOnly: true },
  helm: {
    conda: ['helm', 'kubernetes-helm=4'],
    probe: { args: ['version'], prints: /"v([4-9]|\d\d)\./, needs: 'version 4 or later' },
    isFullOnly: true,
  },
  ip: { folders: ['/usr/sbin'], debian: 'iproute', isFullOnly: true },
  // macOS has a placeholder that fails.
  java: { probe: { args: ['-version'], needs: 'a Java runtime' }, debian: 'zookeeper' },
  javac: { probe: { args: ['-version'], needs: 'a JDK' }, isFullOnly: true },
  'kube-apiserver': { conda: ['kubernetes', 'kubernetes-server'], isFullOnly: true },
  'kube-controller-manager': { conda: ['kubernetes', 'kubernetes-server'], isFullOnly: true },
  // The version should match the API server's.
  kubectl: { conda: ['kubectl', 'kubernetes-client'], fallbacks: ['kubectl'], isFullOnly: true },
  mvn: { isFullOnly: true },
  nghttp: { debian: 'nghttp' },
  nginx: { folders: ['/usr/sbin'], debian: 'nginx', isFullOnly: true },
  'node-20': node(20, false),
  'node-22': node(22, true),
  'node-24': node(24, true),
  // Node 26 crashes at its start under Wine 8.
  'node-windows': {
    file: 'node.exe',
    folders: [inCache('node-windows')],
    conda: ['node-windows', 'nodejs=22', 'win-64'],
    isWineOnly: true,
  },
  openssl: { debian: 'openssl' },
  pgbouncer: { folders: ['/usr/sbin'], debian: 'pgbouncer' },
  postgres: {
    folders: [
      '/usr/lib/postgresql/*/bin',
      '/usr/pgsql-*/bin',
      '/var/cache/raftdeck/postgresql/bin',
    ],
    debian: 'postgres',
    conda: ['postgresql', 'postgresql'],
  },
  fish: { conda: ['fish', 'fish'] },
  powershell: { file: 'pwsh', conda: ['powershell', 'powershell'] },
  prlimit: {},
  ps: {},
  python3: pythonWith('csv'),
  'python3-etcd': pythonWith('etcd'),
  'python3-etcd3': pythonWith('etcd3'),
  'python3-etcd3gw': pythonWith('etcd3gw'),
  'python3-yaml': pythonWith('yaml'),
  ssh: { debian: 'ssh' },
  sshd: { folders: ['/usr/sbin'], debian: 'ssh' },
  strace: { debian: 'strace', isFullOnly: true },
  unshare: { isWineOnly: true },
  wine: { file: 'wine64', debian: 'wine', isWineOnly: true },
  wineserver: { file: 'wineserver64', sibling: 'wine', debian: 'wine', isWineOnly: true },
  zookeeper: {
    file: 'zookeeper.jar',
    variable: 'ZOOKEEPER_JAR',
    folders: ['/usr/share/java', inCache('debian/zookeeper/root/usr/share/java')],
    debian: 'zookeeper',
  },
  zsh: { debian: 'zsh' },
};
