// @module-tag integration
/** Causes that no test provokes in a real member. The lines are written after the source of etcd and its wrappers. */
import { describe, expect, test } from 'vitest';
import { recordedLog } from './testing/recordings.ts';
import { bitnami, causeOf, k3s, verdictOf, zap } from './testing/written-logs.ts';

const SOUND = recordedLog('a sound start');

const fatal = (error: string): string => zap('fatal', 'discovery failed', { error });
const old = (message: string): string => `2100-01-01 00:00:00.000000 C | auth: ${message}`;
const repeated = (count: number, msg: string, fields: object = {}): string =>
  Array.from({ length: count }, (_, i) => zap('warn', msg, fields, i * 1_000)).join('');

test.each([
  ['filesystem-unsupported', zap('panic', 'failed to open database', { error: 'no such device' })],
  ['data-locked', zap('panic', 'failed to open database', { error: 'timeout' })],
  ['data-dir-unusable', zap('fatal', 'invalid datadir; both member and proxy directories exist')],
  ['database-damaged', 'panic: pgid (9) above high water mark (4)'],
  ['database-damaged', 'panic: page 7 already freed'],
  ['v2-data', zap('panic', 'unexpected non-metadata legacy v2 request')],
  ['raft-state-invalid', fatal('adjusted commit index 18 exceeds the last WAL entry index 4')],
  ['database-damaged', zap('fatal', 'range failed to find revision pair')],
  [
    'database-damaged',
    zap('fatal', 'failed to unmarshal mvccpb.KeyValue', { error: 'proto: illegal wireType 7' }),
  ],
  ['database-missing', zap('warn', 'failed to find [SNAPSHOT-INDEX].snap.db')],
  [
    'data-lost',
    zap('fatal', 'failed to purge wal file', {
      error: 'open /data/member/wal: no such file or directory',
    }),
  ],
  [
    'discovery-unusable',
    '2100-01-01 00:00:00.000000 E | etcdmain: member "a" has previously registered with discovery service',
  ],
  ['raft-state-invalid', zap('panic', 'missing log entry [last: 4, append at: 9]')],
  ['membership-damaged', zap('panic', 'failed to update; member unknown')],
  ['membership-damaged', 'panic: removed all voters'],
  ['v2-data', zap('panic', 'detected disallowed v2 WAL for stage --v2-deprecation=write-only')],
  ['port-in-use', zap('warn', 'failed to start etcd', { error: 'bind: address already in use' })],
  ['discovery-unusable', fatal('discovery: cluster is full')],
  ['discovery-unusable', fatal('error querying DNS SRV records for _etcd-server lookup a: none')],
  ['name-unresolved', fatal('error validating peerURLs {}: error (failed to resolve "http://a")')],
  ['flag-invalid', fatal('unexpected TLS version "1" (must be one of: TLS1.2, TLS1.3)')],
  ['member-duplicate', k3s('fatal', 'etcd cluster join failed: duplicate node name found')],
  ['join-failed', k3s('fatal', 'etcd cluster join failed: context deadline exceeded')],
  ['member-removed', k3s('info', 'This node has been removed from the cluster - please restart')],
  ['credentials-rejected', k3s('fatal', 'bootstrap data found and encrypted with different token')],
  ['server-mismatch', k3s('fatal', 'ca.crt newer than datastore and could cause a cluster outage')],
  ['reset-repeated', k3s('fatal', 'Managed etcd cluster membership was previously reset')],
  ['restore-failed', k3s('fatal', 'etcd: snapshot path does not exist: /backup')],
  ['restore-failed', bitnami('ERROR', 'There was no snapshot to restore!')],
  ['flag-invalid', bitnami('ERROR', 'The ETCD_ROOT_PASSWORD environment variable is empty')],
  ['join-refused', 'error execution phase check-etcd: etcd cluster is not healthy: timeout'],
  ['data-dir-unusable', '\t[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty'],
  [
    'data-dir-unusable',
    'panic: failed to create WAL\nerror: unlinkat /wal: device or resource busy',
  ],
  ['data-dir-unusable', 'error listing data dir: /var/lib/etcd'],
  [
    'data-dir-unusable',
    zap('fatal', 'failed to save', { error: 'open /d/member/wal/0.tmp: is a directory' }),
  ],
  ['filesystem-unsupported', fatal('sync /d/member/snap/db: invalid argument')],
  ['database-damaged', 'panic: inode overflow: 70000 (pgid=9)'],
  ['raft-state-invalid', zap('panic', "consistent_index(4) isn't equal to snapshot index (9)")],
  ['membership-damaged', zap('panic', 'got different member ID')],
  ['version-change', zap('panic', 'not implemented apply')],
  ['flag-invalid', fatal('--election-timeout[100ms] should be at least as 5 times as')],
  ['flag-invalid', k3s('fatal', 'invalid flag use; --server is required with --disable-etcd')],
  ['credentials-rejected', k3s('fatal', 'no bootstrap data found in datastore')],
  ['launch-failed', '/entrypoint.sh: line 9: etcd: command not found'],
  ['launch-failed', 'Failed to start etcd.service: Unit etcd.service is masked.'],
  ['member-id-missing', 'cat: /bitnami/etcd/data/member_id: No such file or directory'],
  [
    'join-failed',
    `${bitnami('INFO ', 'Updating member in existing cluster')}Error: context deadline exceeded`,
  ],
  ['raft-state-invalid', 'etcd[8]: consistent_index(4) is older than snapshot index (9)'],
  ['raft-state-invalid', 'etcd[8]: recovered store from snapshot error: unexpected end of JSON'],
  // etcd 3.0 to 3.3
  ['flag-invalid', old('unexpected error setting up listen-peer-urls: parse a: bad port')],
  ['raft-state-invalid', old('unexpected multiple uncommitted config entry')],
  ['membership-damaged', old('update raftAttributes should never fail: 100: Key not found')],
  ['database-damaged', old('cannot unmarshal value: unexpected EOF')],
  ['discovery-unusable', old('srv: too many errors querying DNS SRV records ("a", "b")')],
  ['program-bug', old('token abc is alredy used')],
  ['disk-full', old('save snapshot error: short write')],
  ['membership-damaged', 'panic: add member should never fail: Key already exists'],
  ['raft-state-invalid', old('unexpected error getting unapplied entries (unavailable)')],
  ['flag-invalid', fatal('min version (TLS1.3) is greater than max version (TLS1.2)')],
  ['stopped-by-signal', `${SOUND}app-etcd-1 exited with code 137`],
  ['stopped-by-signal', `${SOUND}etcd.service: Main process exited, code=killed, status=9/KILL`],
  ['program-bug', `${SOUND}fatal error: concurrent map writes`],
  ['program-bug', zap('panic', 'watcher minimum revision 9 should not exceed current revision 4')],
])('gives the cause %s for the exit %s', async (id, line) => {
  expect(await verdictOf(line)).toMatchObject({ outcome: 'failed', starts: 1, cause: { id } });
});

test.each([
  ['corruption-alarm', zap('warn', 'alarm raised', { alarm: 'CORRUPT' })],
  ['quota-exceeded', zap('warn', 'alarm raised', { alarm: 'NOSPACE' })],
  ['quota-exceeded', 'WARN[0052] Alarm on etcd member 9639983885888023861: NOSPACE'],
  ['member-id-mismatch', zap('warn', 'ignored streaming request; ID mismatch')],
  ['peer-unknown', zap('warn', 'failed to find remote peer in cluster')],
  ['too-many-files', zap('warn', '80% of file descriptors are used')],
  [
    'tls-parameters',
    zap('warn', 'rejected connection', { error: 'tls: no cipher suite supported by both' }),
  ],
  [
    'join-refused',
    k3s('info', 'Waiting to finish joining etcd cluster: etcdserver: too many learner members'),
  ],
  ['join-refused', bitnami('WARN ', 'Cluster not healthy, not adding self to cluster for now')],
  [
    'image-unavailable',
    'E0304 05:06:07.123456 8 pod_workers.go:1] failed to "StartContainer" for "etcd" with ErrImagePull',
  ],
  [
    'peers-unreachable',
    zap('warn', 'dropped internal Raft message', { 'remote-peer-active': false }),
  ],
  ['peers-unreachable', bitnami('WARN ', 'Cluster not responding!')],
  ['quorum-missing', zap('warn', 'a1 stepped down to follower since quorum is not active')],
  ['member-duplicate', k3s('error', 'etcd cluster join failed: duplicate node name found')],
  ['join-failed', '[talos] service[etcd](Failed): failed to build initial etcd cluster: timeout'],
  [
    'certificate-expired',
    'W0304 05:06:07.123456 8 log.go:1] failed to connect to {127.0.0.1:2379}: x509: certificate has expired',
  ],
  [
    null,
    'discovery: error querying DNS SRV records for _etcd-server lookup _etcd-server._tcp.a: no such host',
  ],
  [null, zap('warn', 'dropped internal Raft message', { 'remote-peer-active': true })],
  [
    null,
    zap('error', 'failed to update storage version', {
      error: 'cannot detect storage schema version',
    }),
  ],
  [null, zap('error', 'failed to unmarshal Raft message', { error: 'proto: illegal wireType 7' })],
])('gives the cause %s for the fragment %s', async (id, line) => {
  expect(await causeOf(line)).toBe(id);
});

test('blames the version only if a member has reported one', async () => {
  const exit = fatal('incompatible with current running cluster');
  const refused = zap('warn', 'failed to reach the peer URL', { error: 'connection refused' });
  const tooLow = zap('warn', 'cluster version of remote member is not compatible; too low');
  expect(await causeOf(refused + exit)).toBe('peers-unreachable');
  expect(await causeOf(refused + tooLow + exit)).toBe('version-change');
});

test('blames the architecture only if etcd refused it', async () => {
  const words = 'running etcd on unsupported architecture since ETCD_UNSUPPORTED_ARCH is set';
  const accepted = [zap('info', words), `${words.replace('since', '"arm" since')}\n`];
  for (const line of accepted) {
    expect(await verdictOf(line + SOUND)).toMatchObject({ starts: 1, cause: null });
  }
  expect(await causeOf(zap('error', words))).toBe('unsupported-platform');
});

describe('a member that its data does not list', () => {
  const unknown = (local: string, missing = local): string =>
    zap('panic', 'failed to update; member unknown', {
      'local-member-id': local,
      'unknown-remote-peer-id': missing,
    });

  test('repeats the restore if it has the default ID, and forces no start', async () => {
    const { cause, steps } = await verdictOf(unknown('8e9e05c52164694d'));
    expect(cause?.id).toBe('default-member-id');
    expect(steps.map(({ id }) => id)).toEqual(['save-data', 'fix', 'start-member', 'verify']);
    expect(await causeOf(unknown('8e9e05c52164694d', 'a1'))).toBe('membership-damaged');
  });

  test('may be the only member', async () => {
    const { membership, steps } = await verdictOf(unknown('a1'));
    expect(membership).toBe('unknown');
    expect(steps.map(({ id }) => id)).toContain('restore-backup');
  });
});

test('concludes from lost data that there are other members only if one has responded', async () => {
  const deleted = old('failed to purge wal file open /d/member/wal: no such file or directory');
  expect(await verdictOf(deleted)).toMatchObject({
    membership: 'unknown',
    cause: { id: 'data-lost' },
  });
  const known = await verdictOf(old('member a1 has already been bootstrapped'));
  expect(known.membership).toBe('cluster');
});

describe('one failure is one start', () => {
  const reason = 'membership: too many learner members in cluster';
  const panic = zap('panic', 'failed to configure', { error: reason });
  const echo = (ms: number): string => zap('panic', 'execute job failed', { panic: reason }, ms);

  test.each([
    ["the scheduler's copy of a panic", SOUND + panic + echo(5_000)],
    ["only the scheduler's copy", echo(0)],
    ['the panic of a second goroutine', SOUND + panic + zap('fatal', 'something else', {}, 3)],
    ['a late report of readiness', SOUND + panic + zap('info', 'serving client traffic', {}, 3)],
    ['every line twice', (SOUND + panic).replace(/.*\n/g, '$&$&')],
    ["k3s's temporary etcd", k3s('info', 'Starting k3s v1.31.4') + SOUND + SOUND + panic],
  ])('with %s', async (_, log) => {
    const cause = { id: 'too-many-learners' };
    expect(await verdictOf(log)).toMatchObject({ starts: 1, cause });
  });

  test('but a later fatal line is another start', async () => {
    const log = panic + echo(0) + zap('fatal', 'something else', {}, 5_000);
    const unknownFatal = { message: 'something else' };
    expect(await verdictOf(log)).toMatchObject({ starts: 2, cause: null, unknownFatal });
  });
});

describe('a slow member', () => {
  const syncs = (count: number): string => repeated(count, 'slow fdatasync', { took: '4s' });
  const requests = repeated(20, 'apply request took too long');
  const drift = repeated(6, 'prober found high clock drift');

  test('has a slow disk if several recent syncs were slow, and is not restarted', async () => {
    const { cause, steps } = await verdictOf(SOUND + syncs(40));
    expect(cause?.id).toBe('slow-disk');
    expect(steps.map(({ id }) => id)).toEqual(['keep-data', 'fix', 'verify']);
    expect(await causeOf(SOUND + syncs(2))).toBeNull();
    expect(await causeOf(SOUND + syncs(40) + zap('info', 'compacted', {}, 3_600_000))).toBeNull();
  });

  test('has no cause if only reads are late, because they also wait for the network', async () => {
    const reads = repeated(20, 'apply request took too long', { prefix: 'read-only range ' });
    const { cause, steps } = await verdictOf(SOUND + reads);
    expect(cause).toBeNull();
    expect(steps.at(-1)?.text.text).toContain('the disk, the CPU, the network');
  });

  test.each([
    ['leader failed to send out heartbeat on time; took too long', {}],
    ['apply request took too long', { prefix: '' }],
    ['failed to revoke lease', { error: 'etcdserver: too many requests' }],
  ])('is overloaded if it keeps logging "%s", and shows nothing else', async (message, fields) => {
    const late = (count: number): string => repeated(count, message, fields);
    expect(await causeOf(SOUND + late(9))).toBe('overloaded');
    expect(await causeOf(late(1))).toBe('overloaded');
    expect(await causeOf(SOUND + late(2))).toBeNull();
    expect(await causeOf(SOUND + late(9) + syncs(9))).toBe('slow-disk');
    expect(await causeOf(late(1) + repeated(2, 'failed to do something new'))).toBeNull();
    expect(await causeOf(`${SOUND}${late(9)}panic: something new`)).toBeNull();
  });

  test('is not blamed on the clocks, unless little else is wrong', async () => {
    expect(await causeOf(SOUND + requests + drift)).toBeNull();
    expect(await causeOf(SOUND + drift)).toBe('clock-skew');
  });

  test('explains the exit of k3s only if that gave up waiting', async () => {
    const lost = 'F0101 00:00:50.000000 8 server.go:1] leaderelection lost\n';
    expect(await causeOf(SOUND + syncs(9) + lost)).toBe('slow-disk');
    expect(await causeOf(SOUND + syncs(9) + k3s('fatal', 'flannel exited'))).toBeNull();
    expect(await causeOf(`${SOUND}${syncs(9)}panic: something new`)).toBeNull();
  });
});

describe('a member that a signal stops', () => {
  const begin = (ms: number): string =>
    zap('info', 'Running: ', {}, ms) + zap('info', 'ready to serve client requests', {}, ms + 500);
  const runs = (count: number, periodMs: number): string =>
    Array.from({ length: count }, (_, i) => {
      const signal = zap('info', 'received signal; shutting down', {}, i * periodMs + 60_000);
      return begin(i * periodMs) + signal;
    }).join('');

  test('is in a loop after several stops in quick succession', async () => {
    const { cause, starts, steps } = await verdictOf(runs(8, 150_000));
    expect({ id: cause?.id, starts }).toEqual({ id: 'restart-loop', starts: 8 });
    expect(steps.map(({ id }) => id)).toEqual(['keep-data', 'fix', 'verify']);
  });

  test('is not in a loop after two stops, or one each day', async () => {
    expect(await causeOf(runs(2, 150_000))).toBeNull();
    expect(await causeOf(runs(8, 86_400_000))).toBeNull();
  });

  test('has the loop only as an earlier cause while its last start runs', async () => {
    const verdict = await verdictOf(runs(8, 150_000) + begin(8 * 150_000));
    expect(verdict).toMatchObject({ cause: null, earlierCause: { id: 'restart-loop' } });
  });
});

describe('a member that keeps running', () => {
  const ofClient = (error: string): string =>
    zap('warn', 'retrying of unary invoker failed', { error });
  const ofPeer = (error: string): string =>
    zap('warn', 'failed to get cluster response', { error });
  const LEARNER = 'rejecting promote learner: learner is not ready';
  const TIMEOUT =
    'Mar 04 05:06:07 cp-1 systemd[1]: etcd.service: start operation timed out. Terminating.\n';

  test.each([
    ['peer-removed', zap('warn', 'rejected stream from remote peer because it was removed')],
    ['peers-unreachable', ofPeer('Get "https://a:2380/members": EOF')],
    ['proxy-in-path', ofPeer('Get "https://a:2380/members": Forbidden')],
    [
      'proxy-in-path',
      ofPeer('proxyconnect tcp: dial tcp 192.0.2.1:3128: connect: connection refused'),
    ],
    ['join-refused', ofClient('etcdserver: unhealthy cluster')],
    [
      'learner-not-ready',
      ofClient('etcdserver: can only promote a learner member which is in sync with leader'),
    ],
    ['learner-not-ready', k3s('warning', 'Learner a stalled at RaftAppliedIndex=0 for 15s')],
    ['client-unauthenticated', zap('warn', 'invalid auth token')],
    [
      'discovery-unusable',
      'discovery: cluster status check: connection to https://a timed out, retrying in 2s',
    ],
    ['start-timed-out', TIMEOUT],
    ['too-many-files', '80% of the file descriptor limit is used [used = 900, limit = 1024]'],
    [
      'peer-url-wrong',
      ofPeer('json: cannot unmarshal number into Go value of type probing.Health'),
    ],
    ['peers-unreachable', 'failed to connect 91bc3c398fb3c146 in stream: dial tcp a:9: refused'],
    ['snapshot-unsent', zap('warn', 'failed to send database snapshot', { error: 'EOF' })],
    [null, zap('warn', 'failed to send database snapshot to writer', { error: 'EOF' })],
    ['join-refused', zap('warn', 'rejecting member remove request; not enough healthy members')],
    ['peers-unreachable', 'something new to 91bc3c398fb3c146: dial tcp a:9: refused'],
    ['peer-removed', 'cannot process a message: etcdserver: server removed'],
    ['join-failed', 'Adding member to existing cluster\nclient: etcd cluster is unavailable'],
    ['disk-full', 'level=fatal msg="cannot start etcd:\nno space left on device"'],
    ['client-forbidden', ofClient('etcdserver: permission denied')],
    ['client-request-large', ofClient('etcdserver: request is too large')],
    ['launch-failed', "chown: cannot access '/etcd/a.yaml': No such file or directory"],
    ['image-unavailable', 'etcd-wrapper[8]: run: discovery failed'],
    ['out-of-memory', 'Mar 04 05:06:07 cp-1 kernel: etcd invoked oom-killer: order=0'],
    [null, '[etcd] Creating static Pod manifest for "etcd"'],
  ])('has the cause %s in the excerpt %s', async (id, log) => {
    expect(await causeOf(log)).toBe(id);
  });

  test('has an effect as its cause only if the log shows no other', async () => {
    const expired =
      'Mar 04 05:06:06 cp-1 etcd[7]: rejected connection: x509: certificate has expired\n';
    expect(await causeOf(expired + TIMEOUT)).toBe('certificate-expired');
    const plain = zap('warn', 'rejected connection', { error: 'tls: first record does not look' });
    const closed = zap('warn', 'a1 is starting a new election') + ofPeer('EOF');
    expect(await causeOf(plain + closed)).toBe('tls-mismatch');
  });

  test('is not blamed on the clocks while its peers are unreachable', async () => {
    const skew = 'the clock difference against peer a1 is too high [9s > 1s]\n';
    const timeout =
      'health check for peer a1 could not connect: dial tcp 192.0.2.1:2380: i/o timeout\n';
    expect(await causeOf(skew)).toBe('clock-skew');
    expect(await verdictOf(skew + timeout + timeout)).toMatchObject({
      cause: { id: 'peers-unreachable' },
      otherCauses: [{ id: 'clock-skew', quote: { line: 1 } }],
    });
    expect((await verdictOf(timeout + timeout)).otherCauses).toEqual([]);
  });

  test('is blamed on the clocks if the peer has responded since its error', async () => {
    const peer = { 'remote-peer-id': '91bc3c398fb3c146' };
    const down = zap('warn', 'prober detected unhealthy status', { ...peer, error: 'i/o timeout' });
    const skew = (ms: number, fields = peer): string =>
      zap('warn', 'prober found high clock drift', fields, ms);
    expect(await causeOf(down + skew(5_000))).toBe('clock-skew');
    expect(await causeOf(down + skew(1))).toBe('peers-unreachable');
    const other = { 'remote-peer-id': '8e9e05c52164694d' };
    expect(await causeOf(down + skew(5_000, other))).toBe('peers-unreachable');
  });

  test('has a poor connection only if it is not overloaded, and the peer is not down', async () => {
    const full = repeated(9, 'dropped Raft message since sending buffer is full');
    const down = zap('warn', 'prober detected unhealthy status', { error: 'connection refused' });
    const late = repeated(5, 'leader failed to send out heartbeat on time');
    expect(await causeOf(SOUND + full)).toBe('peer-link-poor');
    expect(await causeOf(SOUND + full + late)).toBe('overloaded');
    expect(await causeOf(SOUND + down + full)).toBeNull();
  });

  test('needs only one error in a short start that is not ready', async () => {
    const begun = zap('info', 'Running: ');
    const rejected = zap('warn', 'rejected connection', { error: 'incompatible key usage' });
    expect(await causeOf(begun + rejected)).toBe('certificate-usage');
    expect(await causeOf(begun + zap('error', 'initial cluster unset'))).toBe('initial-cluster');
  });

  test('is not blamed for one invalid token, or for a learner that was then promoted', async () => {
    expect(await causeOf(SOUND + repeated(1, 'invalid auth token'))).toBeNull();
    expect(await causeOf(SOUND + repeated(9, LEARNER))).toBe('learner-not-ready');
    expect(await causeOf(SOUND + repeated(9, LEARNER) + zap('info', 'promote member'))).toBeNull();
  });
});

describe('a log with several errors', () => {
  const warn = (message: string): string => zap('warn', message);
  const WAITING = 'discovery: found 1 peer(s), waiting for 2 more\n';
  const GATEWAY = 'Failed to dial a:2379: remote error: tls: bad certificate\n';
  const TIMEOUT = "etcd.service: start operation timed out\netcd.service: Failed with result 'a'";

  test.each([
    ['port-in-use', warn('bind: address already') + warn('failed to find remote peer in cluster')],
    ['overloaded', warn('server is likely overloaded') + warn('rejected connection: EOF')],
    ['certificate-usage', SOUND + warn('rejected connection: incompatible key usage') + GATEWAY],
    ['slow-disk', `${warn('slow fdatasync')}error execution phase wait-control-plane: gave up`],
    ['start-timed-out', warn('slow fdatasync') + TIMEOUT],
    ['discovery-unusable', WAITING],
    [null, `${WAITING}etcd.service: Main process exited, code=exited, status=1`],
    [null, `${WAITING}discovery: found 3 needed peer(s)`],
    [null, '2100/01/01 00:00:00 etcdserver: unexpected EOF'],
    [null, '{"path":"/wal/a.wal","error":"fileutil: file already locked"}'],
  ])('has the cause %s (%#)', async (id, log) => {
    expect(await causeOf(log)).toBe(id);
  });

  test('takes the reason from a later line of the same failure', async () => {
    const log = 'bad discovery cluster\ndiscovery: cluster is full';
    expect((await verdictOf(log)).cause?.reason).toBe('discovery-full');
  });
});

test.each([
  [['NOSPACE'], 'corruption-alarm'],
  [['CORRUPT'], 'quota-exceeded'],
  [['NOSPACE', 'CORRUPT'], null],
])('ends only the alarms that were disarmed: %j', async (disarmed, cause) => {
  const lines = [
    ...['CORRUPT', 'NOSPACE'].map((alarm) => zap('warn', 'alarm raised', { alarm })),
    ...disarmed.map((alarm) => zap('warn', 'alarm disarmed', { alarm })),
  ];
  expect(await causeOf(lines.join(''))).toBe(cause);
});
