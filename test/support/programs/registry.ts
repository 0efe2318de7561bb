// Every external program that the tests run, except for the POSIX utilities and the etcd versions that Go builds.
import { homedir } from 'node:os';
import { join } from 'node:path';
import { inCache } from './paths.ts';

/** A run that must succeed. */
export interface Probe {
  args: string[];
  prints?: RegExp;
  needs: string;
}

interface Program<Name> {
  /** The name of the executable. The default is the entry's key. */
  file?: string;
  /** An environment variable that overrides the search. */
  variable?: string;
  /** Another program, whose folder is searched first. */
  sibling?: Name;
  /** Folders that are searched although they are not on PATH. */
  folders?: string[];
  /** Names on PATH, or paths, that are used only if the program cannot be installed. */
  fallbacks?: string[];
  probe?: Probe;
  /** Accepts only the versions that run every test. --require-programs uses it. */
  strictProbe?: Probe;
  debian?: BundleName;
  /** The folder in the cache, and the package of conda-forge. */
  conda?: [folder: string, spec: string];
  /** Only `npm run test:all` needs it. */
  isFullOnly?: boolean;
}

/** Packages that are unpacked together. */
export interface DebianBundle {
  packages: string[];
  /** These get a launcher that sets search paths. */
  files?: string[];
  /** These need no launcher. */
  links?: string[];
}

/** An apt pattern for the versioned package behind a metapackage. */
const current = (name: string) => `?name(^${name}-[0-9]+$)?reverse-depends(?exact-name(${name}))`;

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
  zookeeper: {
    packages: ['libzookeeper-java', 'libslf4j-java', 'default-jre-headless'],
    files: ['usr/lib/jvm/*/bin/java'],
  },
  zsh: { packages: ['zsh'], files: ['bin/zsh', 'usr/bin/zsh'] },
} satisfies Record<string, DebianBundle>;

export type BundleName = keyof typeof DEBIAN_BUNDLES;

const pythonWith = (module: string): Program<never> => ({
  file: 'python3',
  folders: ['/usr/bin'],
  probe: { args: ['-B', '-c', `import ${module}`], needs: `the module ${module}` },
  debian: 'python',
});

/** Some tests use the v2 API and `etcdctl snapshot restore`, which 3.6 removed. Go builds the later versions. */
const etcdProbes = (arg: string) => ({
  probe: { args: [arg], prints: /version: 3\.([4-9]|\d\d)\./i, needs: 'version 3.4 or later' },
  strictProbe: { args: [arg], prints: /version: 3\.[45]\./i, needs: 'version 3.4 or 3.5' },
});

const PLAYWRIGHT_FOLDERS = [
  inCache('playwright'),
  ...['.cache', 'Library/Caches', 'AppData/Local'].map((dir) =>
    join(homedir(), dir, 'ms-playwright'),
  ),
];

/** Infers the names of the programs, so that the type checker rejects an unknown one. */
const defined = <Name extends string>(programs: Record<Name, Program<NoInfer<Name>>>) => programs;

export const PROGRAMS = defined({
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
  zookeeper: {
    file: 'zookeeper.jar',
    variable: 'ZOOKEEPER_JAR',
    folders: ['/usr/share/java', inCache('debian/zookeeper/root/usr/share/java')],
    debian: 'zookeeper',
  },
  zsh: { debian: 'zsh' },
});

export type ProgramName = keyof typeof PROGRAMS;
