/** A Helm release in a real control plane, and the steps of an operator who recovers it. */
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import type { Shell } from '#common/shell/command.ts';
import { type CommandResult, runInProcess } from '#hosts/cli/testing/in-process.ts';
import type { TestKubernetes } from '#remote/testing/kubernetes.ts';
import { etcdctl } from '#test/support/cluster.ts';
import { programPath } from '#test/support/programs/find.mjs';

const SETTLED_MS = 90_000;
const POLL_MS = 500;
export const CLAIMS = ['data', '2024'];
const CHART = join(import.meta.dirname, 'chart');
const SHELL_ARGS = {
  bash: ['--norc'],
  fish: ['--no-config'],
  powershell: ['-NoProfile', '-NonInteractive', '-File'],
} satisfies Partial<Record<Shell, string[]>>;

export type PastingShell = keyof typeof SHELL_ARGS;

/** Each instance has its own namespace and volumes, so that all can share one control plane. */
export class Ledger {
  readonly namespace: string;
  readonly #kubernetes: TestKubernetes;
  readonly #etcdUrl: string;
  #files = 0;

  constructor(kubernetes: TestKubernetes, etcdUrl: string, namespace: string) {
    this.#kubernetes = kubernetes;
    this.#etcdUrl = etcdUrl;
    this.namespace = namespace;
  }

  /** The flags that select the live cluster. */
  get live(): string[] {
    return ['--endpoints', this.#etcdUrl];
  }

  /** Installs and upgrades the release. Other managers then write the fields that its chart leaves to them. */
  async install(): Promise<void> {
    for (const name of CLAIMS.map((claim) => this.volumeOf(claim))) {
      await this.#kubernetes.ask('POST', '/api/v1/persistentvolumes', {
        metadata: { name, labels: { for: name } },
        spec: {
          accessModes: ['ReadWriteOnce'],
          capacity: { storage: '1Gi' },
          hostPath: { path: '/data' },
          storageClassName: 'local',
        },
      });
    }
    await this.run(`helm install ledger "$CHART" -n $NS --create-namespace --set tag=0
      helm upgrade ledger "$CHART" -n $NS --set tag=1`);
    const patch = (prefix: string, path: string, body: object) =>
      this.#kubernetes.ask('PATCH', `${prefix}/namespaces/${this.namespace}/${path}`, body);
    const replicas = { spec: { replicas: 3 } };
    await patch('/apis/apps/v1', 'deployments/api/scale?fieldManager=autoscaler', replicas);
    await patch('/api/v1', 'secrets/signing?fieldManager=api', { stringData: { key: 'tea' } });
    const annotations = { 'example.com/address': 'api.example.com' };
    await patch('/api/v1', 'services/api?fieldManager=dns', { metadata: { annotations } });
    await this.untilVolumes('Bound');
  }

  volumeOf(claim: string): string {
    return `${this.namespace}-${claim}`;
  }

  async untilVolumes(phase: string, claims: readonly string[] = CLAIMS): Promise<void> {
    for (const claim of claims) {
      const path = `/api/v1/persistentvolumes/${this.volumeOf(claim)}`;
      const hasPhase = async () => expect((await this.#get(path)).status.phase).toBe(phase);
      await settle(`${path} is ${phase}`, hasPhase);
    }
  }

  /** Waits until the release has everything that a recovery and an upgrade must preserve. */
  async expectHealthy(when: string): Promise<void> {
    const claims = CLAIMS.map((claim) => `Bound to ${this.volumeOf(claim)}`);
    const healthy = {
      claims,
      replicas: 3,
      key: 'tea',
      address: 'api.example.com',
      hasSettings: true,
    };
    const isHealthy = async () => expect(await this.#state()).toEqual(healthy);
    await settle(`a healthy release ${when}`, isHealthy);
  }

  /** Saves a snapshot, and returns the flags that select it. */
  snapshot(): string[] {
    const file = this.#newFile('db');
    expect(etcdctl([this.#etcdUrl], 'snapshot', 'save', file).code).toBe(0);
    return ['--snapshot', file];
  }

  raftdeck(...args: string[]): Promise<CommandResult> {
    return runInProcess([...args, '--data-dir', this.#newFile('data')]);
  }

  /** Exports to a file whose name needs quoting. Returns the notes and the steps. */
  async export(...args: string[]): Promise<string> {
    const output = ['-o', this.#newFile("it's a, b.yaml")];
    const { code, stderr } = await this.raftdeck('keys', 'manifests', ...args, ...output);
    expect(code, stderr).toBe(0);
    return stderr;
  }

  /** Pastes all commands of an export as one block. Returns their output. */
  async paste(printed: string, shell: PastingShell = 'bash'): Promise<string> {
    const commands = printed.match(/(?<=^ {5}).+/gm) ?? [];
    expect(commands, printed).not.toEqual([]);
    const { stdout, stderr } = await this.#execute(shell, commands.join('\n'));
    return stdout + stderr;
  }

  /** Upgrades with the flag that the export has advised, if any. */
  async upgrade(printed: string): Promise<void> {
    const flag = printed.includes('helm upgrade --force-conflicts') ? '--force-conflicts' : '';
    const tag = await this.run(`helm upgrade ledger "$CHART" -n $NS --set tag=9 ${flag} >&2
      kubectl get -n $NS deployment/api -o 'jsonpath={.spec.template..image}'`);
    expect(tag).toBe('example.com/api:9');
  }

  /** Runs a script that must succeed. It can use $NS and $CHART. */
  async run(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.#execute('bash', `set -e\n${script}`);
    expect(code, `${script}\n${stderr}`).toBe(0);
    return stdout;
  }

  async #state(): Promise<object> {
    const get = (prefix: string, path: string) =>
      this.#get(`${prefix}/namespaces/${this.namespace}/${path}`);
    const stateOf = async (claim: string): Promise<string> => {
      const { metadata, spec, status } = await get('/api/v1', `persistentvolumeclaims/${claim}`);
      const volume = await this.#get(`/api/v1/persistentvolumes/${this.volumeOf(claim)}`);
      // The controller takes a moment to mark the claim of such a volume as Lost.
      const isReserved = volume.spec.claimRef?.uid === metadata.uid;
      return `${status.phase} to ${spec.volumeName}${isReserved ? '' : ', which lacks its UID'}`;
    };
    return {
      claims: await Promise.all(CLAIMS.map(stateOf)),
      replicas: (await get('/apis/apps/v1', 'deployments/api')).spec.replicas,
      key: atob((await get('/api/v1', 'secrets/signing')).data?.key ?? ''),
      address: (await get('/api/v1', 'services/api')).metadata.annotations['example.com/address'],
      hasSettings: (await get('/api/v1', 'configmaps/settings')).data.tag !== undefined,
    };
  }

  async #execute(shell: PastingShell, script: string): Promise<CommandResult> {
    const { dir, kubeconfig } = this.#kubernetes;
    const folders = [programPath('helm'), programPath('kubectl')].map((path) => dirname(path));
    const PATH = [...folders, process.env.PATH].join(delimiter);
    const env = {
      ...process.env,
      PATH,
      HOME: dir,
      KUBECONFIG: kubeconfig,
      CHART,
      NS: this.namespace,
    };
    const file = this.#newFile('ps1');
    await writeFile(file, `${script}\n`);
    return new Promise((resolve) => {
      execFile(programPath(shell), [...SHELL_ARGS[shell], file], { env }, (error, stdout, stderr) =>
        resolve({ code: error === null ? 0 : 1, stdout, stderr }),
      );
    });
  }

  async #get(path: string): Promise<Stored> {
    return JSON.parse(await this.#kubernetes.ask('GET', path));
  }

  #newFile(suffix: string): string {
    return join(this.#kubernetes.dir, `${this.namespace}-${++this.#files}.${suffix}`);
  }
}

/** Polls at long intervals, because each request makes a TLS handshake. The global `expect.poll` fails in concurrent tests. */
async function settle(what: string, check: () => Promise<void>): Promise<void> {
  const paced = () =>
    check().catch(async (error: unknown) => {
      await setTimeout(POLL_MS);
      throw error;
    });
  await until(what, passes(paced), SETTLED_MS);
}

/** The fields that are read here, of any kind. */
interface Stored {
  metadata: { uid: string; annotations: Record<string, string> };
  spec: { volumeName?: string; replicas?: number; claimRef?: { uid?: string } };
  status: { phase: string };
  data: Record<string, string>;
}
