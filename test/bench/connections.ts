/** Measures the time from adding a cluster in the app to listing its first keys, for each connection method. */
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '#base/logger.ts';
import type { AccessInput } from '#contract/clusters/profiles.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { TestFront } from '#remote/testing/front.ts';
import { hasKubernetes, TestKubernetes } from '#remote/testing/kubernetes.ts';
import { chartEtcd } from '#remote/testing/kubernetes-pods.ts';
import { httpProxy, socksProxy, type TestProxy } from '#remote/testing/proxies.ts';
import { hasSshd, startSshd } from '#remote/testing/sshd.ts';
import { type App, createApp } from '#services/app/app.ts';
import { TestClient } from '#services/testing/client.ts';
import { Cluster, type Engine } from './cluster.ts';
import type { LoadGenerator } from './load-generator.ts';
import type { Results } from './report/table.ts';

export interface ConnectionsPlan {
  engines: Engine[];
  rounds: number;
  generator: LoadGenerator;
  results: Results;
  wants: (id: string) => boolean;
  say: (line: string) => void;
}

/** The connection settings that a user would enter, and a function that stops the tunnel or proxy. */
interface Opened {
  access: AccessInput;
  close?: () => unknown;
}

interface Method {
  title: string;
  /** Whether the required tools are installed on this machine. */
  isHere?: boolean;
  secure?: boolean;
  open(address: string): Promise<Opened>;
}

const KEYS = 10_000;
const LEVEL_ENTRIES = 200;
/** The member's address as the proxies know it. */
const INSIDE = 'etcd.inside:2379';

const METHODS: Readonly<Record<string, Method>> = {
  direct: {
    title: 'directly',
    open: async (address) => ({ access: { endpoints: [address] } }),
  },
  tls: {
    title: 'with TLS',
    secure: true,
    open: async (address) => ({
      access: { endpoints: [`https://${address}`], tls: { skipVerify: true } },
    }),
  },
  ssh: { title: 'through SSH', isHere: hasSshd, open: throughSsh },
  http: { title: 'through an HTTP proxy', open: throughProxy(httpProxy) },
  socks: { title: 'through a SOCKS proxy', open: throughProxy(socksProxy) },
  kubernetes: { title: 'in Kubernetes', isHere: hasKubernetes, open: inKubernetes },
  grpc: {
    title: 'through a gRPC proxy',
    isHere: hasEtcd,
    open: async (address) => {
      const front = await TestFront.grpcProxy([`http://${address}`]);
      return { access: { endpoints: [front.url] }, close: () => front.dispose() };
    },
  },
};

/** Connects through a known SSH host, with a key that has no passphrase. */
async function throughSsh(address: string): Promise<Opened> {
  const sshd = await startSshd();
  const { PATH } = process.env;
  process.env.PATH = sshd.path;
  const close = () => {
    process.env.PATH = PATH;
    return sshd.close();
  };
  execFileSync(
    'ssh',
    ['-o', 'StrictHostKeyChecking=accept-new', '-W', address.replace('http://', ''), 'bastion'],
    {
      stdio: 'ignore',
    },
  );
  return { access: { endpoints: [address], via: { kind: 'ssh', host: 'bastion' } }, close };
}

function throughProxy(start: (members: Map<string, number>) => Promise<TestProxy>) {
  return async (address: string): Promise<Opened> => {
    const port = Number(address.split(':')[1]);
    // The member advertises its real address, so the proxy must know that name too.
    const { url, close } = await start(new Map([INSIDE, address].map((name) => [name, port])));
    return { access: { endpoints: [INSIDE], via: { kind: 'proxy', url } }, close };
  };
}

/** The API server stores its own objects in the same cluster. */
async function inKubernetes(address: string): Promise<Opened> {
  const kubernetes = await TestKubernetes.start([`http://${address}`]);
  const { kubelet, kubeconfig } = kubernetes;
  kubelet.ports.set('team/dev-etcd-0:2379', Number(address.split(':')[1]));
  await kubernetes.ask('POST', '/api/v1/namespaces', { metadata: { name: 'team' } });
  await kubernetes.createPod(chartEtcd('team', 'dev'), '10.244.0.10');
  const place = { kubeconfig, context: 'admin' };
  const access = await withApp(async (client): Promise<AccessInput> => {
    const { clusters } = await client.call('kubernetes.find', { ...place, namespace: 'team' });
    const [found] = clusters;
    if (found === undefined) throw new Error('the app finds no etcd in Kubernetes');
    const { namespace, labels, endpoints } = found;
    return { endpoints, via: { kind: 'kubernetes', ...place, namespace, labels } };
  });
  return { access, close: () => kubernetes.dispose() };
}

export async function runConnections(plan: ConnectionsPlan): Promise<void> {
  for (const [name, method] of Object.entries(METHODS)) {
    const id = `connect-${name}`;
    if (!plan.wants(id)) continue;
    if (method.isHere === false) plan.say(`${id} is left out: this machine has no server for it`);
    else for (const engine of plan.engines) await runMethod(plan, id, method, engine);
  }
}

async function runMethod(
  plan: ConnectionsPlan,
  id: string,
  method: Method,
  engine: Engine,
): Promise<void> {
  const { generator, results, rounds, say } = plan;
  const { title, secure = false } = method;
  const cluster = await Cluster.start({ ...engine, secure }, 1);
  let opened: Opened | undefined;
  // On an early exit nothing can be awaited, but the first step of `close` is synchronous.
  const abandon = () => void opened?.close?.();
  process.once('exit', abandon);
  try {
    const address = await cluster.leader();
    await generator.run({ kind: 'fill', address, keys: KEYS, rounds: 1 });
    opened = await method.open(`${address.host}:${address.port}`);
    const { access } = opened;
    for (let i = 0; i < rounds; i++) {
      const value = await withApp((client) => timeToKeys(client, access));
      const measurement = { id, title, unit: 'ms' };
      results.add(measurement, engine.name, { value });
      say(`${id} ${engine.name}: ${value.toFixed(0)} ms`);
    }
  } finally {
    process.off('exit', abandon);
    await opened?.close?.();
    await cluster.destroy();
  }
}

/** Returns the milliseconds until the initial data of the Keys view is available. */
async function timeToKeys(client: TestClient, access: AccessInput): Promise<number> {
  const startedMs = performance.now();
  const { id: clusterId } = await client.call('clusters.addRemote', { name: 'far', ...access });
  const { entries } = await client.call('keys.level', {
    clusterId,
    prefix: new Uint8Array(),
    separator: Buffer.from('/'),
    limit: LEVEL_ENTRIES,
  });
  const tookMs = performance.now() - startedMs;
  if (entries.length === 0) throw new Error('the app shows no keys');
  return tookMs;
}

/** Runs `work` with a new app, which has no cached credentials or connections. */
async function withApp<T>(work: (client: TestClient) => Promise<T>): Promise<T> {
  const dir = await mkdtemp(join(tmpdir(), 'raftdeck-connections-'));
  let app: App | undefined;
  try {
    const dataDir = join(dir, 'data');
    app = await createApp({ dataDir, hostKind: 'browser', logger: silentLogger });
    return await work(new TestClient(app));
  } finally {
    await app?.close();
    await rm(dir, { recursive: true, force: true });
  }
}
