import { expect, it } from 'vitest';
import { applicableEnv } from './login.ts';
import type { Destination } from './shell-cluster.ts';

const LOGIN = { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'secret', ETCDCTL_CERT: '/pki/root.crt' };
const ADDRESS = 'https://127.0.0.1:2379';
const TARGET: Destination = { endpoints: [ADDRESS, 'https://10.0.0.2:2379'], clusters: [] };

it.each([
  [undefined, true],
  ['', true],
  ['localhost:2379', true],
  ['https://10.0.0.9:2379, https://10.0.0.2:2379/', true],
  ['https://127.0.0.1:12379', false],
  ['https://10.0.0.9:2379', false],
  ['not an address', false],
])('with ETCDCTL_ENDPOINTS=%j, the login applies: %s', async (ETCDCTL_ENDPOINTS, applies) => {
  const others = { ETCDCTL_ENDPOINTS, ETCDCTL_CACERT: '/pki/ca.crt' };
  const kept = await applicableEnv({ env: { ...LOGIN, ...others } }, TARGET);
  expect(kept).toEqual({ ...(applies && LOGIN), ...others });
});

const direct = { id: 'r-1', name: 'direct', endpoints: [ADDRESS] };
const tunnelled = { id: 'r-2', name: 'tunnelled', endpoints: [ADDRESS], via: 'ssh' as const };

it.each<[NodeJS.ProcessEnv, Partial<Destination>, boolean]>([
  [{ ETCDCTL_ENDPOINTS: ADDRESS }, { id: 'r-2', isTunnelled: true }, false],
  [{ ETCDCTL_ENDPOINTS: ADDRESS }, { source: 'ETCDCTL_ENDPOINTS', isTunnelled: true }, true],
  [{ RAFTDECK_CLUSTER: 'tunnelled' }, { id: 'r-2', isTunnelled: true }, true],
  [{ RAFTDECK_CLUSTER: 'tunnelled' }, { id: 'r-1' }, false],
  [{ RAFTDECK_CLUSTER: 'direct' }, { id: 'r-2', isTunnelled: true }, false],
  [{ RAFTDECK_CLUSTER: 'direct' }, { id: 'r-3' }, true],
  [{ RAFTDECK_CLUSTER: 'removed' }, { id: 'r-1' }, false],
])('with %j and %j at the same address, the login applies: %s', async (shell, more, applies) => {
  const destination = { ...TARGET, clusters: [direct, tunnelled], ...more };
  const kept = await applicableEnv({ env: { ...LOGIN, ...shell } }, destination);
  expect(kept).toEqual({ ...(applies && LOGIN), ...shell });
});

it('lets a saved certificate replace only the same one of another cluster', async () => {
  const env = { ETCDCTL_ENDPOINTS: '10.0.0.9:2379', ETCDCTL_CERT: '/pki/app.crt' };
  const withSaved = (path: string) =>
    applicableEnv({ env }, TARGET, { tls: { cert: { kind: 'file', path } } } as never);
  await expect(withSaved('/pki/root.crt')).rejects.toThrow('not for this one');
  expect((await withSaved('/pki/app.crt')).ETCDCTL_CERT).toBeUndefined();
});
