import { expect, it } from 'vitest';
import { applicableEnv } from './inherited.ts';

const LOGIN = { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'secret', ETCDCTL_CERT: '/pki/root.crt' };
const TARGET = ['https://127.0.0.1:2379', 'https://10.0.0.2:2379'];

it.each([
  [undefined, true],
  ['', true],
  ['localhost:2379', true],
  ['https://10.0.0.9:2379, https://10.0.0.2:2379/', true],
  ['https://127.0.0.1:12379', false],
  ['https://10.0.0.9:2379', false],
  ['not an address', false],
])('with ETCDCTL_ENDPOINTS=%j, the login applies: %s', (ETCDCTL_ENDPOINTS, applies) => {
  const others = { ETCDCTL_ENDPOINTS, ETCDCTL_CACERT: '/pki/ca.crt' };
  const kept = applicableEnv({ ...LOGIN, ...others }, {}, TARGET);
  expect(kept).toEqual({ ...(applies && LOGIN), ...others });
});

it('does not send the login through a tunnel to the same address', () => {
  const env = { ...LOGIN, ETCDCTL_ENDPOINTS: TARGET[0] };
  expect(applicableEnv(env, {}, TARGET, { via: 'ssh' })).toEqual({ ETCDCTL_ENDPOINTS: TARGET[0] });
});

it('lets a saved certificate replace only the same one of another cluster', () => {
  const env = { ETCDCTL_ENDPOINTS: '10.0.0.9:2379', ETCDCTL_CERT: '/pki/app.crt' };
  const withSaved = (path: string) =>
    applicableEnv(env, {}, TARGET, { tls: { cert: { kind: 'file', path } } } as never);
  expect(() => withSaved('/pki/root.crt')).toThrow('not for this one');
  expect(withSaved('/pki/app.crt').ETCDCTL_CERT).toBeUndefined();
});
