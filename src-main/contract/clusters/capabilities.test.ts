import { expect, test } from 'vitest';
import { type Capability, type ConnectionType, can, capabilitiesOf } from './capabilities.ts';

const ETCD_API = [
  'etcd',
  'overview',
  'write',
  'history',
  'transactions',
  'watch',
  'leases',
  'users',
  'maintenance',
  'usage',
  'live',
];

test.each<[ConnectionType, Capability[]]>([
  [
    { kind: 'local', engine: 'bundled' },
    ['processes', 'members', 'raft', 'faults', 'ownStorage', 'leasePause', 'clients'],
  ],
  [{ kind: 'local', engine: 'binary' }, ['processes', 'members', 'raft']],
  [{ kind: 'local', engine: 'database' }, ['processes', 'database', 'leasePause', 'clients']],
  [{ kind: 'remote', engine: null }, ['members', 'raft']],
  [{ kind: 'remote', engine: null, store: 'database' }, ['database', 'clients']],
])('%o has the etcd API and %o', (connection, extra) => {
  expect(new Set(capabilitiesOf(connection))).toEqual(new Set([...ETCD_API, ...extra]));
  expect(can(connection, 'raft')).toBe(extra.includes('raft'));
});
