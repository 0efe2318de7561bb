import { expect, test } from 'vitest';
import { isAllowed } from './walk-confinement.ts';

const dev = { clusterId: 'dev' };

test.each<[string, object]>([
  ['clusters.testEndpoints', { endpoints: ['etcd.invalid:2379'] }],
  ['clusters.createLocal', { name: 'a', nodes: 1, basePort: 2379 }],
  ['clusters.createLocal', { name: 'a', nodes: 1, engine: { kind: 'binary', path: '/a' } }],
  ['clusters.createLocal', { name: 'a', nodes: 1, restoreFrom: '/a' }],
  ['clusters.setClientHost', { ...dev, host: '' }],
  ['members.add', { ...dev, peerUrls: ['http://etcd.invalid:2380'] }],
  ['diagnosis.run', { ...dev, metricsEndpoints: ['etcd.invalid:2381'] }],
  ['backups.run', { ...dev, folder: '/a' }],
  ['settings.set', { quitClusters: 'leave' }],
  ['app.newVersion', {}],
  ['app.showDataFolder', {}],
  ['ssh.hosts', {}],
  ['kubernetes.contexts', {}],
  ['secrets.keep', { keeping: 'keychain' }],
  ['profiles.import', { text: '{}' }],
])('refuses %s with %j, which reaches outside the app', (name, input) => {
  expect(isAllowed(name, input, 'clusters')).toBe(false);
});

test.each(['nodes.kill', 'clusters.start', 'users.enable', 'storage.compact'])(
  'allows %s only in a walk that may change clusters',
  (name) => {
    expect([isAllowed(name, dev, 'keys'), isAllowed(name, dev, 'clusters')]).toEqual([false, true]);
  },
);

test('allows reads and edits, also if a field only contains the letters of a place', () => {
  expect(isAllowed('keys.put', { ...dev, key: new Uint8Array(1) }, 'keys')).toBe(true);
  expect(isAllowed('values.match', { ...dev, text: 'a' }, 'keys')).toBe(true);
});
