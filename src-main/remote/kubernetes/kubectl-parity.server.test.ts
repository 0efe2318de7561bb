/** Each kubeconfig must produce the same request from Raftdeck as from kubectl. A local server records the requests. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { getCACertificates, type TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { until } from '#base/testing/wait.ts';
import { inFull } from '#test/support/full.ts';
import { findProgram } from '#test/support/programs/find.ts';
import { Authority, hasOpenssl, type Pair } from '../testing/certificates.ts';
import { ApiServer } from './api-server.ts';
import { findEtcd } from './find.ts';
import { pluginOutput } from './plugin-output.ts';

const KUBECTL = findProgram('kubectl');

const V1 = 'client.authentication.k8s.io/v1';
const credential = (token: string) =>
  `echo '{"apiVersion":"${V1}","kind":"ExecCredential","status":{"token":"'${token}'"}}'`;
const exec = (command: string, more = '') =>
  `exec: {apiVersion: ${V1}, interactiveMode: Never, command: ${command}${more}}`;
const bearer = (token: string) => ({ authorization: [`Bearer ${token}`] });

let dir = '';
let server: Server;
let address = '';
let pki: { root: string; issuer: string; server: Pair; client: Pair };
let throttled = 0;

function config(user = 'token: t', cluster = `certificate-authority: ${pki.root}`): string {
  return `apiVersion: v1
kind: Config
current-context: c
contexts: [{name: c, context: {cluster: k, user: u}}]
clusters: [{name: k, cluster: {server: "https://${address}", ${cluster}}}]
users: [{name: u, user: {${user}}}]
`;
}

const base64 = (path: string) => readFileSync(path, 'base64');

interface Case {
  /** The files whose names start with "config" are listed in KUBECONFIG. */
  files: Record<string, string | Buffer>;
  env?: Record<string, string>;
  path?: string;
  sent: object;
}

const CASES: Record<string, () => Case> = {
  'a list in which every file has a current context': () => ({
    files: {
      config1: config().replace(/^users.*/m, ''),
      config2: 'current-context: other\nusers: [{name: u, user: {token: second}}]',
      config3: '',
    },
    sent: bearer('second'),
  }),
  'only the issuing CA': () => ({
    files: { config: config(undefined, `certificate-authority-data: ${base64(pki.issuer)}`) },
    sent: bearer('t'),
  }),
  "only the server's certificate": () => ({
    files: { config: config(undefined, `certificate-authority: ${pki.server.cert}`) },
    sent: bearer('t'),
  }),
  "a CA in the system's store, and empty paths": () => ({
    files: { config: config('token: t, tokenFile: ""', 'certificate-authority: ""') },
    env: { SSL_CERT_FILE: pki.root },
    sent: bearer('t'),
  }),
  'impersonation with several groups and extra fields': () => ({
    files: {
      config: config(
        'token: t, as: jörg, as-groups: [dev, "a,b"], as-user-extra: {"x.io/s": [p, q]}',
      ),
    },
    sent: {
      ...bearer('t'),
      'impersonate-user': [Buffer.from('jörg').toString('latin1')],
      'impersonate-group': ['dev', 'a,b'],
      'impersonate-extra-x.io%2fs': ['p', 'q'],
    },
  }),
  'a relative token file': () => ({
    files: { config: config('tokenFile: token'), token: 'rotated\n' },
    sent: bearer('rotated'),
  }),
  'a missing token file beside a token': () => ({
    files: { config: config('token: t, tokenFile: gone') },
    sent: bearer('t'),
  }),
  'UTF-16 with CRLF': () => ({
    files: { config: Buffer.from(`\ufeff${config().replaceAll('\n', '\r\n')}`, 'utf16le') },
    sent: bearer('t'),
  }),
  'a repeated key, a merge key, yes, and a final ---': () => ({
    files: {
      config: `${config('token: old, token: new', '<<: {insecure-skip-tls-verify: yes}')}---\n`,
    },
    sent: bearer('new'),
  }),
  'a relative plugin': () => ({
    files: { config: config(exec('./bin/login')), 'bin/login': credential('plugin') },
    sent: bearer('plugin'),
  }),
  'a plugin that leaves a browser running': () => ({
    files: {
      config: config(exec('./login')),
      // The background process ends when the test's folder is deleted.
      login: `(while [ -e "$0" ]; do sleep 0.2; done) >&2 &\n${credential('plugin')}`,
    },
    sent: bearer('plugin'),
  }),
  'a plugin that prints YAML, a null argument, and a scheme in capitals': () => ({
    files: {
      config: config(exec('./login', ', args: [null]')).replace('https:', 'HTTPS:'),
      login: `printf 'apiVersion: ${V1}\\nkind: ExecCredential\\nstatus: {token: plugin}\\n'`,
    },
    sent: bearer('plugin'),
  }),
  'a plugin beside a token': () => ({
    files: { config: config(`token: t, ${exec('./missing')}`) },
    sent: bearer('t'),
  }),
  'a plugin beside a client certificate': () => ({
    files: {
      config: config(
        `client-certificate: ${pki.client.cert}, client-key: ${pki.client.key}, ${exec('./missing')}`,
      ),
    },
    sent: { certificate: 'jane' },
  }),
  "a plugin that needs the cluster's settings": () => ({
    files: {
      config: config(
        exec('./login', ', provideClusterInfo: true'),
        `certificate-authority: ${pki.root}, extensions: [{name: client.authentication.k8s.io/exec, extension: {audience: shop}}]`,
      ),
      login: `case "$KUBERNETES_EXEC_INFO" in *'"certificate-authority-data":"${base64(pki.root)}"'*'"config":{"audience":"shop"}'*) ${credential('informed')};; esac`,
    },
    sent: bearer('informed'),
  }),
  'a server that responds with 429 first': () => ({
    files: { config: config() },
    path: '/throttled',
    sent: bearer('t'),
  }),
};

/** Writes the files, and returns the value of KUBECONFIG. */
function write(files: Case['files']): string {
  const folder = mkdtempSync(join(dir, 'case-'));
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, name.endsWith('login') ? `#!/bin/sh\n${content}\n` : content);
    chmodSync(path, 0o700);
  }
  const lists = Object.keys(files).filter((name) => name.startsWith('config'));
  return lists.map((name) => join(folder, name)).join(delimiter);
}

async function sentByUs(kubeconfig: string, path = '/echo'): Promise<unknown> {
  const api = new ApiServer({ kubeconfig, context: 'c' });
  return api.get(path, z.unknown()).finally(() => api.dispose());
}

/** Three pages of pods. The only etcd is on the last, behind pods with unusual fields. */
function podPage(token: string | null): object {
  const pod = (name: string, volumes: unknown) => ({
    metadata: { name, namespace: 'team', labels: { app: name } },
    spec: { containers: [{ name, args: ['--listen-client-urls=http://0.0.0.0:2379'] }], volumes },
  });
  const emptyProjection = [{ name: 'v', projected: { sources: null } }];
  if (!token) return { metadata: { continue: 'a+b=' }, items: [pod('web', emptyProjection)] };
  if (token === 'a+b=') return { metadata: { continue: 'last' }, items: null };
  return { items: [pod('odd', 7), pod('etcd', emptyProjection)] };
}

describe.skipIf(!hasOpenssl)('a kubeconfig', () => {
  beforeAll(async () => {
    // Node reads the system's CAs only once, and would keep the SSL_CERT_FILE of a case.
    getCACertificates('system');
    dir = mkdtempSync(join(tmpdir(), 'raftdeck-kubectl-'));
    const root = new Authority(dir, 'root');
    const issuer = new Authority(dir, 'issuer', root);
    const [own, client] = [
      await issuer.sign('api', 'IP:127.0.0.1'),
      await root.sign('jane', 'DNS:jane'),
    ];
    pki = { root: root.ca, issuer: issuer.ca, server: own, client };
    const cert = Buffer.concat([readFileSync(own.cert), readFileSync(issuer.ca)]);
    const tls = { cert, key: readFileSync(own.key), requestCert: true, rejectUnauthorized: false };
    server = createServer(tls, ({ url = '', headersDistinct, socket }, response) => {
      const { pathname, searchParams } = new URL(url, 'http://api');
      if (pathname === '/throttled' && throttled++ % 2 === 0) {
        return void response.writeHead(429, { 'retry-after': '0' }).end();
      }
      const headers = Object.entries(headersDistinct).filter(([name]) =>
        /^(authorization|impersonate)/.test(name),
      );
      const certificate = (socket as TLSSocket).getPeerCertificate().subject?.CN;
      const echo = { ...Object.fromEntries(headers), certificate };
      response.end(
        JSON.stringify(pathname === '/api/v1/pods' ? podPage(searchParams.get('continue')) : echo),
      );
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterEach(() => vi.unstubAllEnvs());
  afterAll(() => {
    server.close();
    rmSync(dir, { recursive: true, force: true });
  });

  for (const [title, make] of Object.entries(CASES)) {
    it(`works with ${title}`, async () => {
      const { files, env = {}, path, sent } = make();
      for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
      expect(await sentByUs(write(files), path)).toEqual(sent);
    });

    it.skipIf(KUBECTL === undefined)(
      `makes kubectl send the same with ${title}`,
      inFull,
      async () => {
        const { files, env, path = '/echo', sent } = make();
        const options = {
          env: { PATH: process.env.PATH, HOME: dir, KUBECONFIG: write(files), ...env },
        };
        // Without the redirection, this test would wait for the browser that inherits kubectl's stderr.
        const script = '"$0" get --raw "$1" 2>"$HOME/stderr" || cat "$HOME/stderr"';
        const { stdout } = await promisify(execFile)(
          'sh',
          ['-c', script, `${KUBECTL}`, path],
          options,
        );
        expect(JSON.parse(stdout)).toEqual(sent);
      },
    );
  }

  it('does not trust a CA that is in no store', async () => {
    await expect(sentByUs(write({ config: config(undefined, '') }))).rejects.toThrow(/certificate/);
  });

  it('shows the device code of a waiting plugin, and runs the plugin once for several logins', async () => {
    const login = `echo run >> "$0.runs"; echo 'Enter ABCD-1234' >&2
while [ ! -e "$0.done" ]; do sleep 0.05; done\n${credential('device')}`;
    const kubeconfig = write({ config: config(exec('./login')), login });
    const file = (name: string) => join(dirname(kubeconfig), name);
    let shown: string[] = [];
    const following = pluginOutput.follow((running) => {
      shown = running.map(({ text }) => text);
    });
    const requests = Promise.all([sentByUs(kubeconfig), sentByUs(kubeconfig)]);
    await until('the code is shown', () => shown[0] === 'Enter ABCD-1234\n');
    writeFileSync(file('login.done'), '');
    expect([...(await requests), await sentByUs(kubeconfig)]).toEqual(
      Array(3).fill(bearer('device')),
    );
    following.dispose();
    expect([shown, readFileSync(file('login.runs'), 'utf8')]).toEqual([[], 'run\n']);
  });

  it('is searched through all pages of pods, past pods with unusual fields', async () => {
    const { clusters } = await findEtcd({ kubeconfig: write({ config: config() }), context: 'c' });
    expect(clusters.map(({ labels }) => labels)).toEqual(['app=etcd']);
  });

  it('is not quoted in a syntax error', async () => {
    const failure = await sentByUs(write({ config: config('token: "s3cret') })).catch(String);
    expect(failure).toMatch(/is invalid: .* at line \d+/);
    expect(failure).not.toContain('s3cret');
  });
});
