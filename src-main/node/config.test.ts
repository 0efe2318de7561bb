import { describe, expect, test } from 'vitest';
import { FLAGS } from './config/flags.ts';
import { helpText } from './config/help.ts';
import { readSettings } from './config/settings.ts';
import { duration, parseRetention, parseUrl } from './config/values.ts';
import { flagOfVariable } from './config/variables.ts';
import { ConfigError, type NodeConfig, parseNodeFlags } from './config.ts';

function parse(...args: string[]): NodeConfig {
  return parseWith({}, ...args);
}

function parseWith(env: NodeJS.ProcessEnv, ...args: string[]): NodeConfig {
  const config = parseNodeFlags(args, env);
  if (config === undefined) throw new Error('help was asked for');
  return config;
}

function refusal(run: () => unknown): ConfigError {
  try {
    run();
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
  throw new Error('it was taken');
}

describe('flags', () => {
  test("have etcd's defaults for URLs, timing and limits", () => {
    const config = parse();
    expect(config).toMatchObject({
      name: 'default',
      listenClientUrls: ['http://127.0.0.1:2379'],
      advertiseClientUrls: ['http://127.0.0.1:2379'],
      listenPeerUrls: ['http://127.0.0.1:2380'],
      initialCluster: [{ name: 'default', peerUrls: ['http://127.0.0.1:2380'] }],
      heartbeatIntervalMs: 100,
      electionTimeoutMs: 1000,
      maxTxnOps: 128,
      maxRequestBytes: 1572864,
      quotaBackendBytes: 0,
      autoCompaction: { mode: 'periodic', retention: 0 },
    });
  });

  test('define a cluster of three, with values after = or a space', () => {
    const config = parse(
      '--name=b',
      '--initial-advertise-peer-urls',
      'http://127.0.0.1:3381',
      '--initial-cluster=a=http://127.0.0.1:3380,b=http://127.0.0.1:3381,c=http://[::1]:3382',
      '--heartbeat-interval=15',
      '--election-timeout=150',
    );
    expect(config.initialCluster.map((member) => member.name)).toEqual(['a', 'b', 'c']);
    expect(config.heartbeatIntervalMs).toBe(15);
  });

  test("have etcd's defaults for switches, intervals and logging", () => {
    expect(parse()).toMatchObject({
      strictReconfigCheck: true,
      strictCapability: false,
      maxLearners: 1,
      preVote: true,
      initialCorruptCheck: false,
      corruptCheckIntervalMs: 0,
      watchProgressIntervalMs: 600_000,
      logLevel: 'info',
      logOutputs: ['stderr'],
    });
  });

  test("follow Go's syntax: one dash, booleans with or without a value, and the last one wins", () => {
    expect(parse('-name', 'x', '--name=y').name).toBe('y');
    expect(parse('--strict-capability').strictCapability).toBe(true);
    expect(parse('--strict-capability', '--name', 'z')).toMatchObject({
      strictCapability: true,
      name: 'z',
    });
    expect(parse('--strict-reconfig-check=false').strictReconfigCheck).toBe(false);
    expect(parse('--pre-vote=F', '-experimental-initial-corrupt-check=1')).toMatchObject({
      preVote: false,
      initialCorruptCheck: true,
    });
    expect(parse('--quota-backend-bytes', '-1').quotaBackendBytes).toBe(-1);
    expect(parse('--initial-cluster-token=a=b').initialClusterToken).toBe('a=b');
  });

  test("accept etcd 3.6's names for formerly experimental settings", () => {
    const config = parse(
      ...['--max-learners=4', '--corrupt-check-time', '1m', '--compaction-batch-limit=9'],
      '--feature-gates=StopGRPCServiceOnDefrag=true,InitialCorruptCheck=true',
    );
    expect(config).toMatchObject({ maxLearners: 4, corruptCheckIntervalMs: 60_000 });
    expect(config).toMatchObject({ compactionBatchLimit: 9, initialCorruptCheck: true });
  });

  test('parse durations, with a default and a minimum for the progress interval', () => {
    const config = parse(
      '--experimental-corrupt-check-time=1m30s',
      '--experimental-watch-progress-notify-interval',
      '250ms',
    );
    expect(config).toMatchObject({ corruptCheckIntervalMs: 90_000, watchProgressIntervalMs: 250 });
    const interval = '--experimental-watch-progress-notify-interval';
    expect(parse(interval, '0').watchProgressIntervalMs).toBe(600_000);
    expect(parse(interval, '1ms').watchProgressIntervalMs).toBe(100);
  });

  test.each([
    [[], { idleMs: 7_200_000, responseMs: 20_000 }],
    [
      ['--grpc-keepalive-interval=1ms', '--grpc-keepalive-timeout=3s'],
      { idleMs: 1_000, responseMs: 3_000 },
    ],
    [['--grpc-keepalive-interval=0'], undefined],
    [['--grpc-keepalive-timeout=-1s'], undefined],
  ])('set the keepalive times from %j', (flags, times) => {
    expect(parse(...flags).keepalive).toEqual(times);
  });

  test('accept etcd settings that have no effect here', () => {
    const config = parse(
      ...['--logger=zap', '--max-wals=0', '--max-snapshots', '3', '--log-level=panic'],
      ...['--experimental-enable-lease-checkpoint', '--proxy=off'],
      ...['--force-new-cluster=false', '--metrics', 'extensive'],
    );
    expect(config.logLevel).toBe('fatal');
    expect(config.idleFlags).toMatchObject({
      '--metrics': 'the "extensive" metrics are always served',
    });
    expect(config.idleFlags).not.toHaveProperty('--proxy');
  });

  test.each([
    [['--no-such-flag'], /unknown flag --no-such-flag/],
    [['--nam=a', '--name=b', '--root-password=c'], /^unknown flags --nam, --root-password$/],
    [['--listen-client-urls', '127.0.0.1:2379'], /not a URL of the form http:\/\/host:port/],
    [['--listen-client-urls', 'https://127.0.0.1:2379'], /but no certificate is configured/],
    [['--listen-peer-urls', 'https://127.0.0.1:2380'], /but no certificate is configured/],
    [['--cert-file', 'x'], /--cert-file and --key-file must be set together/],
    [['--peer-client-key-file', 'x'], /--peer-client-cert-file and .* must be set together/],
    [['--tls-min-version', 'TLS1.1'], /one of TLS1.2, TLS1.3/],
    [['--tls-min-version=TLS1.3', '--tls-max-version=TLS1.2'], /is higher than --tls-max-version/],
    [['--cipher-suites', 'TLS_RSA_WITH_RC4_128_SHA'], /RC4_128_SHA is not supported/],
    [
      ['--cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA', '--tls-min-version=TLS1.3'],
      /applies to TLS 1.2/,
    ],
    [['--peer-cert-allowed-cn=a', '--peer-cert-allowed-hostname=a'], /are mutually exclusive/],
    [['--peer-auto-tls', '--peer-client-cert-auth'], /which peers cannot verify/],
    [['--listen-client-urls', 'http://127.0.0.1:99999'], /not a URL/],
    [['--initial-cluster', 'a=http://127.0.0.1:1'], /has no member "default"/],
    [['--initial-cluster', 'default=http://127.0.0.1:1'], /but --initial-advertise-peer-urls is/],
    [['--initial-cluster', 'nonsense'], /not of the form name=http/],
    [['--initial-cluster-state', 'maybe'], /"maybe": it must be one of new, existing/],
    [['--heartbeat-interval', '100', '--election-timeout', '150'], /at least twice/],
    [['--election-timeout', '60000'], /exceeds 50000/],
    [['--snapshot-count', 'many'], /--snapshot-count "many": it must be an integer/],
    [['--snapshot-count'], /--snapshot-count needs a value/],
    [['--name='], /--name "": it must not be empty/],
    [['--auto-compaction-retention', 'soon'], /not a duration/],
    [['--listen-metrics-urls', 'https://127.0.0.1:1'], /^--listen-metrics-urls includes/],
    [['--listen-client-http-urls', 'unixs://a:1'], /^--listen-client-http-urls includes/],
    [['--listen-client-urls', 'unix://'], /not a URL of the form unix:/],
    [['--initial-cluster=default=http://b:1', '--initial-advertise-peer-urls=http://a:1'], /but/],
    [['--experimental-corrupt-check-time', '5'], /such as 30s/],
    [['--experimental-corrupt-check-time', '-5s'], /such as 30s/],
    [
      ['--strict-reconfig-check=maybe'],
      /--strict-reconfig-check "maybe": it must be true or false/,
    ],
    [['--logger', 'capnslog'], /must be one of zap/],
    [['stray'], /unexpected argument "stray"/],
    [['--'], /unexpected argument "--"/],
    [['-'], /unexpected argument "-"/],
    [['---name', 'x'], /unexpected argument "---name"/],
    [['--constructor', 'x'], /unknown flag --constructor/],
  ])('%j are rejected with a one-line message', (args, message) => {
    const { message: actual } = refusal(() => parse(...args));
    expect(actual).toMatch(message);
    expect(actual).not.toContain('\n');
  });

  test.each([
    [['--nam', 'x'], 'Did you mean --name?'],
    [['--experimental-pre-vote'], 'Did you mean --pre-vote?'],
    [['--discovery-srv', 'x'], 'Raftdeck has no discovery: list the members in --initial-cluster.'],
    [['--proxy', 'on'], 'Raftdeck has no v2 proxy: connect clients to the members.'],
    [['--zzzzzzzzzzzz'], 'See raftdeck node --help.'],
    [['--pre-vote', 'false'], 'Write --pre-vote=false.'],
  ])('%j are rejected with a hint', (args, hint) => {
    expect(refusal(() => parse(...args)).hint).toBe(hint);
  });
});

test.each([
  ['unix://localhost:2379', 'localhost:2379', false],
  ['unix:///run/my%20etcd.sock', '/run/my etcd.sock', false],
  ['unixs:/run/etcd.sock', '/run/etcd.sock', true],
  ['unix://2379', './2379', false],
])('parses the socket path of %s', (url, path, secure) => {
  expect(parseUrl(url)).toMatchObject({ path, secure });
});

test.each([
  [
    ['--listen-peer-urls=http://10.0.0.1:9', '--initial-cluster=a=http://localhost:2380'],
    'localhost:2380',
  ],
  [['--initial-advertise-peer-urls=http://10.0.0.1:9', '--initial-cluster=a=http://a:9'], 'a:9'],
  [['--initial-cluster=default=http://localhost:2380'], '127.0.0.1:2380'],
  [['--initial-cluster=', '--initial-advertise-peer-urls='], '127.0.0.1:2380'],
])('%j bootstraps a cluster, as in etcd', (args, address) => {
  const peerUrls = [`http://${address}`];
  expect(parse('--name=a', ...args)).toMatchObject({
    initialAdvertisePeerUrls: peerUrls,
    initialCluster: [{ name: 'a', peerUrls }],
  });
});

describe('environment variables', () => {
  test('set options, and are ignored if empty', () => {
    const env = {
      ETCD_NAME: 'b',
      ETCD_INITIAL_CLUSTER: 'b=http://127.0.0.1:2380,c=http://127.0.0.1:2390',
      ETCD_STRICT_CAPABILITY: 'true',
      ETCD_EXPERIMENTAL_MAX_LEARNERS: '3',
      ETCD_HEARTBEAT_INTERVAL: '50',
      ETCD_ELECTION_TIMEOUT: '',
      ETCD_DISCOVERY: '',
    };
    expect(parseWith(env)).toMatchObject({
      name: 'b',
      initialCluster: [{ name: 'b' }, { name: 'c' }],
      strictCapability: true,
      maxLearners: 3,
      heartbeatIntervalMs: 50,
      electionTimeoutMs: 1000,
    });
  });

  test.each(['a', ''])('conflict with their flag if they are %j', (ETCD_NAME) => {
    expect(() => parseWith({ ETCD_NAME }, '--name=a')).toThrow(
      '--name conflicts with the environment variable ETCD_NAME',
    );
  });

  test('exist for every flag', () => {
    const outcome = (args: string[], env: NodeJS.ProcessEnv) => {
      try {
        return readSettings(args, env, []);
      } catch (error) {
        if (error instanceof ConfigError) return 'rejected';
        throw error;
      }
    };
    const defaults = outcome([], {});
    // `configFileOf` reads the remaining flag.
    for (const name of Object.keys(FLAGS).filter((flag) => flag !== 'config-file')) {
      const variable = `ETCD_${name.replaceAll('-', '_').toUpperCase()}`;
      // No flag has this default, so the value either changes a setting or is rejected.
      const byVariable = outcome([], { [variable]: '77' });
      expect(byVariable, variable).not.toEqual(defaults);
      expect(byVariable, variable).toEqual(outcome([`--${name}=77`], {}));
    }
  });

  test('of other applications are ignored', () => {
    const env = { ETCDCTL_API: '3', ETCDCTL_NONSENSE: 'x', MY_ETCD_NAME: 'x' };
    expect(parseWith({ ...env, ETCD_UNSUPPORTED_ARCH: 'arm64' })).toEqual(parse());
  });

  test('include ETCD_UNSUPPORTED_ARCH, which is ignored as a flag too', () => {
    const { idle } = readSettings(['--unsupported-arch=arm64'], {}, []) as { idle: object };
    expect(Object.keys(idle)).toEqual(['--unsupported-arch']);
    expect(flagOfVariable('ETCD_UNSUPPORTED_ARCH')).toBeUndefined();
  });

  test('with unknown names are reported without their values, and ignored', () => {
    const config = parseWith({ ETCD_NAMES: 'x', ETCD_ROOT_PASSWORD: 'secret', ETCD_PROXY: 'on' });
    expect(config.unrecognized).toMatchObject([
      { name: 'ETCD_NAMES', hint: 'Did you mean ETCD_NAME?' },
      { name: 'ETCD_ROOT_PASSWORD' },
    ]);
    expect(config.idleFlags).toHaveProperty('ETCD_PROXY');
    expect(JSON.stringify(config)).not.toContain('secret');
  });

  test.each([
    ['ETCD_DISCOVERY_SRV', 'ETCD_DISCOVERY_SRV is not supported'],
    ['ETCD_SNAPSHOT_COUNT', 'ETCD_SNAPSHOT_COUNT "x": it must be an integer'],
  ])('are named in the error for %s', (variable, message) => {
    expect(() => parseWith({ [variable]: 'x' })).toThrow(message);
  });

  test('with an invalid value are rejected, even if the flags are valid', () => {
    expect(() => parseWith({ ETCD_PRE_VOTE: 'si' }, '--name', 'x')).toThrow(/ETCD_PRE_VOTE "si"/);
  });
});

describe('help', () => {
  test('lists every flag, shows defaults, and fits in 100 columns', () => {
    const help = helpText();
    for (const name of Object.keys(FLAGS)) expect(help).toContain(`  --${name}`);
    expect(help).toContain('(default: http://127.0.0.1:2379)');
    for (const line of help.split('\n')) expect(line.length).toBeLessThanOrEqual(100);
  });
});

test.each([
  ['0', 0],
  ['1.5s', 1_500],
  ['.5h', 1_800_000],
  ['1h2m3s4ms', 3_723_004],
  ['1500us', 1.5],
])('parses the duration %s', (written, ms) => {
  expect(duration(written)).toBeCloseTo(ms, 6);
});

test('parses a retention as hours, revisions or a Go duration', () => {
  expect(parseRetention('periodic', '2')).toBe(7_200_000);
  expect(parseRetention('revision', '1000')).toBe(1000);
  expect(parseRetention('periodic', '1h30m')).toBe(5_400_000);
  expect(parseRetention('periodic', '720')).toBe(30 * 86_400_000);
  expect(parseRetention('periodic', '0')).toBe(0);
  expect(() => parseRetention('revision', '1h')).toThrow(/number of revisions/);
});

describe('flag parsing', () => {
  const seconds = (run: () => unknown) => {
    const before = process.cpuUsage();
    refusal(run);
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };

  test('rejects a duration of 50,000 digits quickly', () => {
    expect(seconds(() => duration('1'.repeat(50_000)))).toBeLessThan(1);
  });

  test('rejects a flag name of a million characters quickly', () => {
    expect(seconds(() => parse(`--${'n'.repeat(1_000_000)}=1`))).toBeLessThan(2);
  });
});
