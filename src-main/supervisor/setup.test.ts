import { expect, it } from 'vitest';
import { composeDefinition } from './definition.ts';
import { fittingQuota } from './limits.ts';
import { nodeArgs } from './node-args.ts';
import { droppedFlags, quotaOf, settingsOfFlags, withSetup } from './setup.ts';

const GIB = 1024 ** 3;
const dev = composeDefinition({ id: 'dev', name: 'dev', nodes: 3, basePort: 24_790 });

it('moves the quota and auto-compaction into their fields, and keeps the last of each other flag', () => {
  const typed = [
    'max-txn-ops 5',
    '--max-txn-ops=9',
    'quota-backend-bytes=7',
    'auto-compaction-retention=2',
  ];
  expect(settingsOfFlags(typed)).toEqual({
    flags: ['--max-txn-ops=9'],
    quotaBytes: 7,
    autoCompaction: { mode: 'periodic', retention: '2h' },
  });
});

it.each([
  ['listen-client-urls=x', '--port'],
  ['peer-cert-file=a', '--tls'],
  ['data-dir=a', 'manages'],
  ['quota-backend-bytes=8G', 'number of bytes'],
  ['listen-metrics-urls=http://127.0.0.1:2381', '/metrics'],
  ['auth-token=jwt,priv-key=jwt.key,sign-method=ES256', 'relative path jwt.key,'],
  ['client-crl-file=revoked.pem', 'relative path revoked.pem'],
  ['initial-cluster-state=existing', 'manages'],
  ['log-outputs=stderr,/var/log/etcd.log', 'manages'],
  ['client-cert-auth', '--tls'],
  ['=1', 'not a flag'],
])('rejects %s with the reason', (flag, reason) => {
  expect(() => settingsOfFlags([flag])).toThrow(reason);
});

it('names all rejected flags in one error', () => {
  const typed = ['name=a', 'max-txn-ops=9', 'cert-file=/a', 'quota-backend-bytes=8G'];
  expect(() => settingsOfFlags(typed)).toThrow(
    /--name .*\. --cert-file .*\. --quota-backend-bytes/,
  );
});

it('gives each reason once, for all of its flags', () => {
  const typed = ['cert-file=/a', 'name=a', 'key-file=/b', 'peer-cert-file=/c', 'key-file=/d'];
  expect(() => settingsOfFlags(typed)).toThrow(
    /^--cert-file, --key-file, --peer-cert-file cannot [^.]*\. --name cannot [^.]*$/,
  );
});

it.each([
  'initial-cluster-token etcd-cluster',
  'initial-cluster-state=new',
  'log-outputs=stderr,stdout',
  'client-cert-auth=false',
  'cert-file=',
])('leaves out the harmless flag %s, and reports it', (flag) => {
  expect(settingsOfFlags([flag, 'max-txn-ops=9']).flags).toEqual(['--max-txn-ops=9']);
  expect(Object.keys(droppedFlags([flag, 'max-txn-ops=9']))).toEqual([
    `--${flag.split(/[ =]/)[0]}`,
  ]);
});

it.each([
  ['client-cert-auth', true, null],
  ['client-cert-auth=true', true, null],
  ['peer-client-cert-auth=1', true, null],
  ['peer-client-cert-auth=false', true, null],
  ['client-cert-auth=false', true, 'requires one from every client'],
  ['cert-file=/a', true, 'give your clients the generated ones'],
  ['client-cert-auth=true', false, '--tls'],
  ['client-cert-auth=false', false, null],
])('accepts %s only if it matches the cluster, with TLS %s', (flag, secure, reason) => {
  const cluster = composeDefinition({ id: 'x', name: 'x', nodes: 1, basePort: 24_790, secure });
  const change = () => withSetup(cluster, { flags: [flag] });
  if (reason !== null) return expect(change).toThrow(reason);
  expect(change().flags).toBeUndefined();
  expect(Object.keys(droppedFlags([flag]))).toHaveLength(1);
});

it('disables the quota with a negative value, until another quota is set', () => {
  const unlimited = withSetup(dev, { flags: ['quota-backend-bytes=-1'] });
  const flags = [...(unlimited.flags ?? []), 'quota-backend-bytes=7'];
  const changes = [{ port: 2379 }, { quotaBytes: 5 }, { flags }];
  expect(changes.map((change) => quotaOf(withSetup(unlimited, change)))).toEqual([null, 5, 7]);
});

it('changes only the client ports', () => {
  const { nodes } = withSetup(dev, { port: 2379 });
  expect(nodes.map(({ clientPort }) => clientPort)).toEqual([2379, 2381, 2383]);
  expect(nodes.map(({ peerPort }) => peerPort)).toEqual([24_791, 24_793, 24_795]);
  expect(() => withSetup(dev, { port: 24_789 })).toThrow('24791');
  expect(() => withSetup(dev, { port: 65_532 })).toThrow('up to 65531');
});

it('raises the quota only for a snapshot that needs it', () => {
  expect([fittingQuota(1e6, 16e6), fittingQuota(4e8), fittingQuota(2.4e9)]).toEqual([
    16e6,
    2 * GIB,
    9 * GIB,
  ]);
});

it('keeps a chosen quota as long as the data fits', () => {
  expect([fittingQuota(6e6, 16e6), fittingQuota(15e6, 16e6)]).toEqual([16e6, GIB]);
});

it.each([
  ['5000', 'revision'],
  ['1h', 'periodic'],
])('changes a retention of revisions to %s in the mode %s', (retention, mode) => {
  const before = { ...dev, autoCompaction: { mode: 'revision' as const, retention: '1000' } };
  const after = withSetup(before, { flags: [`auto-compaction-retention=${retention}`] });
  expect(after.autoCompaction).toEqual({ mode, retention });
});

it.each(['--enable-grpc-gateway=true', '--enable-grpc-gateway', '--enable-v2=1'])(
  'keeps %s from an etcd binary on an opened address',
  (flag) => {
    const clientHost = { name: 'host.docker.internal', address: '172.17.0.1' };
    const etcd = { ...dev, engine: { kind: 'binary', path: '/bin/etcd' } as const };
    const opened = { ...etcd, clientHost };
    expect(() => withSetup(opened, { flags: [flag] })).toThrow('requests from any web page');
    expect(() =>
      composeDefinition({
        id: 'a',
        name: 'a',
        nodes: 1,
        basePort: 24_790,
        engine: etcd.engine,
        clientHost,
        flags: [flag],
      }),
    ).toThrow('requests from any web page');
    expect(withSetup(etcd, { flags: [flag] }).flags).toEqual([flag]);
    expect(withSetup(opened, { flags: ['--enable-v2=false'] }).flags).toHaveLength(1);
    const paths = { clusterDir: '/c', dataDir: '/d', logFile: '/l' };
    const stored = { ...opened, flags: [flag] };
    expect(nodeArgs(stored, dev.nodes[0] as never, paths as never)).not.toContain(flag);
  },
);
