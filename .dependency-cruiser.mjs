// The import rules, checked by `npm run lint`. The bans on globals (Date, timers) are in biome.json.

const main = (...paths) => paths.map((path) => `src-main/${path}`);
const renderer = (...paths) => paths.map((path) => `src-renderer/${path}`);

const ANYWHERE = main(
  'messages/',
  'base/byte-order.ts',
  'base/duration.ts',
  'base/message.ts',
  'base/or-else.ts',
  'base/text-encoding.ts',
  'postgres/',
);
const COMMON = main('common/', 'contract/');
const NODE = main('node/', 'base/', 'proto/');
const HOST = main('hosts/', 'services/', 'supervisor/', 'common/', 'contract/', 'base/');
const SHARED_UI = [...renderer('api/', 'lib/', 'stores/', 'components/'), ...COMMON];

/**
 * [folder, the paths that it may import, the packages that it may import]. The longest matching
 * folder applies. `node:*` stands for Node's built-in modules.
 */
const FOLDERS = [
  ['src-main/messages/', main('base/'), []],
  ['src-main/base/', main('base/'), ['node:*']],
  ['src-main/postgres/', main('base/errors.ts'), []],
  ['src-main/proto/', main('proto/'), ['@bufbuild/protobuf', '@grpc/grpc-js']],
  ['src-main/certificates/', main('certificates/'), ['node:*', '@peculiar']],
  ['src-main/start/', main('start/', 'node/main.ts'), ['node:*']],
  ['src-main/contract/', main('contract/'), ['zod']],
  ['src-main/common/', COMMON, []],
  ['src-main/common/startup/', COMMON, ['fflate']],
  [
    'src-main/common/values/',
    [...COMMON, ...main('base/protobuf-fields.ts')],
    ['@msgpack/msgpack'],
  ],
  // The parsers are large, so the window imports this folder only dynamically.
  ['src-main/common/values/tree/', COMMON, ['diff', 'js-yaml', 'smol-toml', 'toml-eslint-parser']],

  [
    'src-main/node/',
    [...NODE, ...main('certificates/'), 'package.json'],
    ['node:*', 'commander', 'pino', 'yaml'],
  ],
  ['src-main/node/api/', NODE, ['node:*']],
  ['src-main/node/auth/', NODE, ['node:*', 'jose', 'hash-wasm']],
  ['src-main/node/config/', NODE, ['node:*', 'commander', 'yaml', '@bufbuild/protobuf']],
  ['src-main/node/database/', NODE, ['node:*', 'pg', 'pg-protocol']],
  ['src-main/node/raft/', main('node/raft/', 'base/', 'proto/raftdeck/raft.ts'), []],
  ['src-main/node/rpc/', main('node/rpc/', 'base/'), ['node:*']],
  ['src-main/node/storage/', main('node/storage/', 'base/', 'proto/'), ['node:*', 'lmdb']],

  [
    'src-main/remote/',
    main('remote/', 'common/', 'contract/', 'base/', 'proto/'),
    ['node:*', '@grpc/grpc-js', 'socks'],
  ],
  [
    'src-main/remote/kubernetes/',
    main('remote/', 'common/', 'contract/', 'base/'),
    ['node:*', 'cross-spawn', 'ws', 'yaml', 'zod'],
  ],
  [
    'src-main/remote/stores/',
    main('remote/', 'common/', 'contract/', 'base/', 'proto/'),
    ['node:*', 'node-zookeeper-client', '@types/node-zookeeper-client', 'zod'],
  ],
  [
    'src-main/supervisor/',
    main('supervisor/', 'certificates/', 'common/', 'contract/', 'base/'),
    ['node:*', 'zod'],
  ],
  [
    'src-main/services/',
    [...main('services/', 'supervisor/', 'remote/', 'certificates/', 'base/', 'proto/'), ...COMMON],
    [
      'node:*',
      'zod',
      'yaml',
      'fflate',
      'js-yaml',
      'csv-parse',
      '@msgpack/msgpack',
      '@exodus/bytes',
    ],
  ],
  [
    'src-main/services/values/protobuf/',
    main('services/', 'common/', 'contract/', 'base/'),
    ['@bufbuild/protobuf', 'protobufjs'],
  ],
  [
    'src-main/services/snapshots/',
    main('services/', 'supervisor/', 'remote/', 'common/', 'contract/', 'base/'),
    ['node:*', 'tar-stream', 'fflate', 'zod'],
  ],
  [
    'src-main/services/kubernetes-codec/',
    main('services/kubernetes-codec/', 'base/'),
    ['node:*', 'yaml', 'cborg', '@noble/ciphers'],
  ],
  ['src-main/hosts/', HOST, ['node:*', 'ws', '@msgpack/msgpack', 'zod']],
  ['src-main/hosts/electron/', HOST, ['node:*', 'electron']],
  [
    'src-main/hosts/cli/',
    [
      ...HOST,
      ...main('remote/', 'proto/', 'node/main.ts', 'node/snapshot/(check|follow-download).ts'),
      ...main('node/config/variables.ts'),
    ],
    ['node:*', 'commander', 'cross-spawn', 'diff', 'get-east-asian-width', '@grpc/grpc-js', 'zod'],
  ],

  [
    'src-renderer/',
    [...SHARED_UI, ...renderer('app/', 'styles/')],
    ['svelte', 'diff', 'node-diff3', '@msgpack/msgpack', '@fontsource-variable'],
  ],
  ['src-renderer/app/', ['src-renderer/', ...COMMON], ['svelte', '@fontsource-variable']],
  // The YAML parser is large, so it is only loaded with the connection form.
  ['src-renderer/app/connect/paste/', ['src-renderer/app/connect/', ...COMMON], ['yaml']],
  // $1 is the view's own folder: a view never imports another view.
  ['src-renderer/views/', [...SHARED_UI, ...renderer('views/$1/')], ['svelte', 'node-diff3']],
  [
    'src-renderer/views/storage/usage/',
    [...SHARED_UI, ...renderer('views/storage/')],
    ['svelte', 'd3-hierarchy', '@types/d3-hierarchy'],
  ],
  // The editor and its languages are large, so they are only loaded when a value is edited.
  [
    'src-renderer/views/keys/detail/',
    [...SHARED_UI, ...renderer('views/keys/')],
    ['svelte', '@codemirror', '@lezer', 'yaml', 'node-diff3'],
  ],
];

/** Tests and their helpers may import any source file, and these packages as well. */
const TESTS = '\\.test\\.ts$|/testing/';
const TEST_PACKAGES = [
  ...['vite', 'vitest', 'node:*', '@grpc/grpc-js', 'svelte', 'ws', '@msgpack/msgpack'],
  ...['zod', 'ajv', 'js-yaml', 'smol-toml', 'yaml'],
];

/**
 * Layers, from the top. A module may import itself and the layers below, but not the other modules
 * of its own layer. `a/*` is the files directly in a folder, `a` a whole folder or a single file.
 * `a/(b/)?*` includes the subfolder `b`.
 */
const LAYERS = {
  'src-main/services/': [
    ['app/*'],
    ['store-comparison/*', 'sample/*'],
    ['store-comparison/experiments', 'raft/scenarios'],
    ['clusters/(connections/|setup/)?*'],
    ['history/(net/)?*'],
    ['diagnosis/*', 'compare/*'],
    ['clients/*', 'kubernetes/*', 'watch/*'],
    ['clusters/secrets'],
    ['backups/*', 'database/*', 'keys/bulk', 'leases/*', 'raft/*', 'storage/(writes/)?*'],
    ['keys/(revisions/|live/|search/)?*', 'keys/files', 'logs/*', 'members/*'],
    ['users/*', 'values'],
    ['kubernetes-codec'],
    ['overview/*', 'session/*', 'snapshots/*'],
    ['diagnosis/collect'],
    ['diagnosis/(plan|rules)'],
    ['shared/*'],
  ],
  'src-main/node/': [
    ['main'],
    ['prepare', 'serve-database', 'snapshot', 'temporary'],
    ['control', 'stop-signal'],
    ['database'],
    ['client-listener'],
    ['gateway', 'pause', 'server/*'],
    ['server/leader'],
    ['server/peers'],
    ['server/group'],
    ['api', 'server/inspect', 'server/start'],
    ['faults', 'log', 'requests'],
    ['io'],
    ['apply', 'bolt'],
    ['auth'],
    ['alarm', 'lease', 'membership', 'metrics', 'mvcc'],
    ['config', 'idle-memory', 'log-file', 'peer', 'raft', 'rpc', 'storage', 'wal'],
    ['errors', 'tls', 'version'],
  ],
};

/**
 * The code that the simulator runs unchanged. It gets time, randomness, disk and network through
 * node/io.ts, so that a seed replays a whole cluster. REAL_IO implements those interfaces.
 * biome.json has the same two lists.
 */
const SIMULATED =
  '^src-main/node/((alarm|api|apply|auth|lease|membership|mvcc|server|wal)/|bolt/hash)';
const REAL_IO = main(
  'node/auth/(bcrypt|bcrypt.worker|jwt|secrets).ts',
  'node/server/client-snapshots.ts',
  'node/server/start/(data-dir|system-io).ts',
  'node/wal/files.ts',
);

const SOURCES = '^(src-main|src-renderer|test|resources)/';
const startsWith = (path) => `^${path}`;
const forbid = (name, from, to) => ({ name, severity: 'error', from, to });

function otherPackagesThan(packages) {
  return {
    pathNot: [SOURCES, ...packages.map((name) => `(^|node_modules/)${name}(/|$)`)],
    dependencyTypesNot: ['local', ...(packages.includes('node:*') ? ['core'] : [])],
  };
}

function folderRules([folder, paths, packages]) {
  const nested = FOLDERS.map(([other]) => other)
    .filter((other) => other !== folder && other.startsWith(folder))
    .map(startsWith);
  const product = { path: `^${folder}([^/]+)`, pathNot: [...nested, TESTS] };
  const tests = { path: `^(?=${folder}).*(${TESTS})`, pathNot: nested };
  const allowed = [...paths, ...ANYWHERE].map(startsWith);
  return [
    forbid('folder-not-allowed', product, { dependencyTypes: ['local'], pathNot: allowed }),
    forbid('package-not-allowed', product, otherPackagesThan(packages)),
    forbid('package-not-allowed', tests, otherPackagesThan([...packages, ...TEST_PACKAGES])),
  ];
}

function layerRules([root, layers]) {
  const pattern = (name) =>
    `^${root}${name.endsWith('*') ? `${name.slice(0, -1)}[^/]+$` : `${name}[/.]`}`;
  const inRoot = startsWith(root);
  return [
    forbid(
      'module-has-no-layer',
      { path: inRoot, pathNot: [TESTS, ...layers.flat().map(pattern)] },
      { path: inRoot },
    ),
    ...layers.flatMap((layer, index) =>
      layer.map((name) =>
        forbid(
          'layer-not-below',
          { path: pattern(name), pathNot: TESTS },
          { path: inRoot, pathNot: [name, ...layers.slice(index + 1).flat()].map(pattern) },
        ),
      ),
    ),
  ];
}

export default {
  forbidden: [
    forbid('no-cycles', {}, { circular: true }),
    // No other rule would see an import that cannot be resolved.
    forbid('unresolved', {}, { path: '^[.#]', couldNotResolve: true }),
    // This overrides ANYWHERE, whose folders build on base/.
    forbid(
      'base-imports-nothing-above',
      { path: '^src-main/base/', pathNot: TESTS },
      { path: SOURCES, pathNot: '^src-main/base/' },
    ),
    ...FOLDERS.flatMap(folderRules),
    ...Object.entries(LAYERS).flatMap(layerRules),
    // Every node loads the codecs, and must not load gRPC with them.
    forbid(
      'grpc-types-only',
      { path: '^src-main/proto/', pathNot: TESTS },
      { path: '@grpc/grpc-js', dependencyTypesNot: ['type-only'] },
    ),
    forbid(
      'no-io-in-simulated-code',
      { path: SIMULATED, pathNot: [TESTS, ...REAL_IO] },
      { path: '^(node:)?(fs|net|timers|perf_hooks|child_process|worker_threads)(/|$)' },
    ),
  ],
  options: {
    doNotFollow: { path: 'node_modules|^(test|resources)/' },
    exclude: { path: 'svelte.config.js$' },
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'default'] },
  },
};
