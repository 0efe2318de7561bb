// @module-tag integration
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { credentialsOf } from './credentials.ts';
import { Kubeconfig, type KubeUser } from './kubeconfig.ts';

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'raftdeck-kubeconfig-'));
  mkdirSync(join(dir, 'work'));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const server = 'https://127.0.0.1:6443';

/** Writes a kubeconfig and returns its path. */
function write(name: string, config: object): string {
  const path = join(dir, name);
  writeFileSync(path, stringify(config));
  return path;
}

test('merges the files in KUBECONFIG with the first entry winning, and rejects invalid ones', () => {
  const first = write('config', {
    clusters: [{ name: 'home', cluster: { server: 'localhost:8080' } }],
    contexts: [{ name: 'home', context: { cluster: 'home', user: 'jane', namespace: 'shop' } }],
  });
  const second = write('work/config', {
    'current-context': 'work',
    clusters: [{ name: 'work', cluster: { server, 'certificate-authority': 'ca.crt' } }],
    contexts: [
      { name: 'work', context: { cluster: 'work' } },
      { name: 'home', context: { cluster: 'work' } },
      { name: 'broken', context: { cluster: 'gone' } },
    ],
    users: [null, { name: 'jane', user: { token: 'abc' } }],
  });
  const KUBECONFIG = [join(dir, 'none'), first, second].join(delimiter);
  const config = new Kubeconfig(undefined, { KUBECONFIG });
  expect([config.names, config.current]).toEqual([['home', 'work', 'broken'], 'work']);
  expect(config.context('home')).toMatchObject({
    cluster: { server: 'http://localhost:8080' },
    user: { token: 'abc' },
    namespace: 'shop',
  });
  expect(config.context('work')).toMatchObject({
    cluster: { 'certificate-authority': join(dir, 'work', 'ca.crt') },
    namespace: 'default',
  });
  expect(() => config.context('broken')).toThrow('cluster "gone" was not found in the kubeconfig');
  expect(() => new Kubeconfig(join(dir, 'none'))).toThrow('there is no kubeconfig');
  const text = join(dir, 'notes.txt');
  writeFileSync(text, 'remember the milk');
  expect(() => new Kubeconfig(text)).toThrow(`${text} is not a kubeconfig`);
});

test('authenticates with a token or a credential plugin', async () => {
  const of = (user: KubeUser) =>
    credentialsOf({ cluster: { server }, user, namespace: 'default' }).then(
      ({ headers }) => headers,
    );
  expect(await of({ token: 'abc', as: 'root' })).toEqual({
    authorization: 'Bearer abc',
    'impersonate-user': ['root'],
  });
  const exec = (script: string) => ({
    exec: {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: process.execPath,
      args: ['-e', script],
      env: [{ name: 'WHO', value: 'jane' }],
    },
  });
  const script = `const { kind, apiVersion } = JSON.parse(process.env.KUBERNETES_EXEC_INFO);
    console.log(JSON.stringify({ kind, apiVersion, status: { token: process.env.WHO } }));`;
  expect(await of(exec(script))).toEqual({ authorization: 'Bearer jane' });
  await expect(of(exec('console.error("log in first"); process.exit(1)'))).rejects.toThrow(
    'failed: log in first',
  );
});
