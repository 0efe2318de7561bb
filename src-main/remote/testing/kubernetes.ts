/** Runs a real Kubernetes API server. Its only node is the port-forwarding part of a kubelet. */
import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { stringify } from 'yaml';
import { freePorts } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { type ClusterOptions, startMember, TestMember } from '#test/support/cluster.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import { Authority, OPENSSL, type Pair } from './certificates.ts';
import { Kubelet } from './kubelet.ts';
import { TestServer } from './server.ts';

export const hasKubernetes: boolean = has('kube-apiserver', 'openssl');

/** Maps each user's token to a group. `admin` has full access, and `jane` has no permissions yet. */
const USERS = { admin: 'system:masters', jane: 'people' };
const NODE = 'control-1';

export class TestKubernetes {
  readonly dir: string;
  readonly kubelet: Kubelet;
  /** With a context for each user. */
  readonly kubeconfig: string;
  readonly #port: number;
  readonly #server: Pair;
  readonly #authority: Authority;
  readonly #servers: readonly string[];
  readonly #etcd: TestMember | undefined;
  #process: TestServer | null = null;
  #controllers: TestServer | null = null;

  private constructor(
    dir: string,
    port: number,
    [authority, server]: [Authority, Pair],
    [etcd, kubelet]: [TestMember | readonly string[], Kubelet],
  ) {
    this.dir = dir;
    this.kubeconfig = join(dir, 'config');
    this.#port = port;
    this.#authority = authority;
    this.#server = server;
    this.#etcd = etcd instanceof TestMember ? etcd : undefined;
    this.#servers = etcd instanceof TestMember ? [etcd.clientUrl] : etcd;
    this.kubelet = kubelet;
  }

  /** Starts a new etcd with these options, or uses the members at these URLs. `flags` are added to the API server's. */
  static async start(
    options?: ClusterOptions | readonly string[],
    flags: Readonly<Record<string, string>> = {},
  ): Promise<TestKubernetes> {
    const dir = await mkdtemp(join(tmpdir(), 'raftdeck-kubernetes-'));
    const authority = new Authority(dir);
    const server = await authority.sign('kubernetes', 'IP:127.0.0.1');
    const [port = 0] = await freePorts(1);
    const etcd = isList(options) ? options : startMember('etcd', [], options);
    const parts = await Promise.all([etcd, Kubelet.start(server)]);
    const kubernetes = new TestKubernetes(dir, port, [authority, server], parts);
    await kubernetes.#run(flags);
    return kubernetes;
  }

  async #run(extraFlags: Readonly<Record<string, string>>): Promise<void> {
    const file = (name: string) => join(this.dir, name);
    execFileSync(OPENSSL, ['genrsa', '-out', file('sa.key'), '2048'], { stdio: 'ignore' });
    const rows = Object.entries(USERS).map(([name, group]) => `${name},${name},${name},${group}`);
    await writeFile(file('tokens.csv'), rows.join('\n'));
    await writeFile(this.kubeconfig, stringify(await this.#config()));
    const { cert, key } = this.#server;
    const flags = {
      'etcd-servers': this.#servers.join(),
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': this.#port,
      'tls-cert-file': cert,
      'tls-private-key-file': key,
      'service-account-key-file': file('sa.key'),
      'service-account-signing-key-file': file('sa.key'),
      'service-account-issuer': 'https://kubernetes.default.svc',
      'token-auth-file': file('tokens.csv'),
      'authorization-mode': 'RBAC',
      // No controller is running that would create service accounts.
      'disable-admission-plugins': 'ServiceAccount',
      'service-cluster-ip-range': '10.0.0.0/24',
      'endpoint-reconciler-type': 'none',
      'kubelet-preferred-address-types': 'InternalIP',
      ...extraFlags,
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    this.#process = new TestServer([programPath('kube-apiserver')], args);
    await until('the API server is ready', () => this.#isReady(), 60_000);
    await this.create(
      '/api/v1/nodes',
      { metadata: { name: NODE } },
      {
        addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
        daemonEndpoints: { kubeletEndpoint: { Port: this.kubelet.port } },
      },
    );
  }

  /** Starts the controller manager, which deletes the contents of namespaces, binds volumes and creates Pods. */
  startControllers(): void {
    this.#controllers = new TestServer(
      [programPath('kube-controller-manager')],
      [
        `--kubeconfig=${this.kubeconfig}`,
        '--secure-port=0',
        '--leader-elect=false',
        '--controllers=*,-node-lifecycle-controller',
        '--kube-api-qps=200',
        '--pvclaimbinder-sync-period=2s',
      ],
    );
  }

  /** The API server's log. */
  get log(): string {
    return this.#process?.stderr ?? '';
  }

  /** Creates an object and sets its status. */
  async create(list: string, object: Manifest, status: object): Promise<void> {
    await this.ask('POST', list, object);
    await this.ask('PATCH', `${list}/${object.metadata.name}/status`, { status });
  }

  /** Creates a running, ready pod on the node. */
  createPod(pod: Manifest & { spec: object }, podIP: string): Promise<void> {
    const { namespace = 'default' } = pod.metadata;
    return this.create(
      `/api/v1/namespaces/${namespace}/pods`,
      { ...pod, spec: { ...pod.spec, nodeName: NODE } },
      { phase: 'Running', podIP, conditions: [{ type: 'Ready', status: 'True' }] },
    );
  }

  /** Sends a request as the admin, and returns the response body. */
  async ask(method: string, path: string, body?: object): Promise<string> {
    const text = body === undefined ? '' : JSON.stringify(body);
    const asking = request(`https://127.0.0.1:${this.#port}${path}`, {
      method,
      ca: await readFile(this.#authority.ca),
      headers: {
        authorization: 'Bearer admin',
        // Node omits this header from a DELETE.
        'content-length': Buffer.byteLength(text),
        'content-type': `application/${method === 'PATCH' ? 'merge-patch+json' : 'json'}`,
      },
    });
    return new Promise((resolve, reject) => {
      asking.once('error', reject).once('response', async (response) => {
        const text = await textOf(response);
        if ((response.statusCode ?? 0) < 300) resolve(text);
        else reject(new Error(`${method} ${path}: ${text}`));
      });
      asking.end(text);
    });
  }

  async dispose(): Promise<void> {
    await this.#controllers?.kill();
    await this.#process?.kill();
    await this.#etcd?.dispose();
    this.kubelet.close();
    await rm(this.dir, { recursive: true, force: true });
  }

  async #isReady(): Promise<true | undefined> {
    if (this.#process?.hasEnded) throw new Error(this.#process.stderr.slice(-2_000));
    return this.ask('GET', '/readyz').then(
      () => true,
      () => undefined,
    );
  }

  async #config(): Promise<object> {
    const ca = (await readFile(this.#authority.ca)).toString('base64');
    const server = `https://127.0.0.1:${this.#port}`;
    const names = Object.keys(USERS);
    return {
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': names[0],
      clusters: [{ name: 'test', cluster: { server, 'certificate-authority-data': ca } }],
      users: names.map((name) => ({ name, user: { token: name } })),
      contexts: names.map((name) => ({ name, context: { cluster: 'test', user: name } })),
    };
  }
}

function isList(options?: ClusterOptions | readonly string[]): options is readonly string[] {
  return Array.isArray(options);
}

export interface Manifest {
  metadata: { name: string; namespace?: string; labels?: Record<string, string> };
  [field: string]: unknown;
}
