/** A Helm release beside the objects of other tools in a real control plane, and the steps of an operator who recovers them. */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { type CommandResult, runInProcess } from '#hosts/cli/testing/in-process.ts';
import type { TestKubernetes } from '#remote/testing/kubernetes.ts';
import { etcdctl } from '#test/support/cluster.ts';
import type { AuditLog } from './audit-log.ts';
import { deployOthers, PASSWORD } from './other-tools.ts';
import { commandsIn, type PastingShell, runScript } from './run-script.ts';

const SETTLED_MS = 90_000;
const POLL_MS = 500;
export const CLAIMS = ['data', '2024'];
const CHART = join(import.meta.dirname, 'chart');
const KINDS = 'deployments,services,secrets,configmaps,serviceaccounts,pvc,hpa,replicasets';

/** Each instance has its own namespace and volumes, so that all can share one control plane. */
export class Ledger {
  readonly namespace: string;
  readonly #kubernetes: TestKubernetes;
  readonly #etcdUrl: string;
  readonly #audit: AuditLog;
  #files = 0;
  #accountUid = '';

  constructor(kubernetes: TestKubernetes, etcdUrl: string, audit: AuditLog, namespace: string) {
    this.#audit = audit;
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
    await this.run(`kubectl create namespace $NS
      ${deployOthers('first', { isNew: true })}
      helm install ledger "$CHART" -n $NS --set tag=0
      helm upgrade ledger "$CHART" -n $NS --set tag=1`);
    const patch = (prefix: string, path: string, body: object) =>
      this.#kubernetes.ask('PATCH', `${prefix}/namespaces/${this.namespace}/${path}`, body);
    const replicas = { spec: { replicas: 3 } };
    for (const name of ['api', 'client', 'server'])
      await patch('/apis/apps/v1', `deployments/${name}/scale?fieldManager=autoscaler`, replicas);
    await patch('/api/v1', 'secrets/signing?fieldManager=api', { stringData: { key: 'tea' } });
    const annotations = { 'example.com/address': 'api.example.com' };
    await patch('/api/v1', 'services/api?fieldManager=dns', { metadata: { annotations } });
    const account = await this.#get(`/api/v1/namespaces/${this.namespace}/serviceaccounts/default`);
    this.#accountUid = account.metadata.uid;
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
      podsWithoutPullSecret: [],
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

  /**
   * Pastes all commands of an export as one block, and returns their output. They must show no Secret, and write no
   * object that exists, except a released volume and a default account that is not the original one.
   */
  async paste(printed: string, shell: PastingShell = 'bash'): Promise<string> {
    const before = await this.#list();
    const startMs = Date.now();
    const { stdout, stderr } = await this.#execute(shell, commandsIn(printed));
    const after = await this.#list();
    const overwritten = (await this.#audit.writtenSince(startMs)).filter((id) => {
      const [old, now] = [before.get(id), after.get(id)];
      if (old === undefined || old.version === now?.version) return false;
      // An object of a terminating namespace is deleted, and then created again.
      if (now !== undefined && now.uid !== old.uid) return false;
      const isNewAccount = id.startsWith('serviceaccounts/') && old.uid !== this.#accountUid;
      return old.phase !== 'Released' && !isNewAccount;
    });
    const output = stdout + stderr;
    expect(overwritten, output).toEqual([]);
    for (const text of [PASSWORD, btoa(PASSWORD)]) expect(printed + output).not.toContain(text);
    return output;
  }

  /** Deploys once without a change, as the export advises, and then the next version. Returns the resulting content. */
  async deployTwice(): Promise<Record<string, object>> {
    await this.run(`${deployOthers('first')}
      if ! output=$(helm upgrade ledger "$CHART" -n $NS --reuse-values 2>&1); then
        echo "$output" | tee /dev/stderr | grep 'no deployed releases'
        helm rollback ledger "$(helm history ledger -n $NS | tail -n 1 | cut -f 1 | tr -d ' ')" -n $NS
      fi
      ${deployOthers('next')}
      helm upgrade ledger "$CHART" -n $NS --set tag=9,port=8080,dropsVariable=true`);
    const { items } = JSON.parse(
      await this.run('kubectl get -n $NS deployments,services,serviceaccounts,secrets -o json'),
    );
    const content: Record<string, object> = {};
    for (const { kind, metadata, spec, data, imagePullSecrets } of items) {
      if (metadata.labels?.owner === 'helm') continue;
      const { clusterIP: _, clusterIPs: __, ...rest } = spec ?? {};
      content[`${kind} ${metadata.name}`] = { ...rest, data, imagePullSecrets };
    }
    return content;
  }

  /** Runs a script that must succeed. It can use $NS and $CHART. */
  async run(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.#execute('bash', `set -e\n${script}`);
    expect(code, `${script}\n${stderr}`).toBe(0);
    return stdout;
  }

  /** Returns the objects by the names that the audit log has for them. Other instances' volumes are left out. */
  async #list(): Promise<Map<string, { uid: string; version: string; phase: string }>> {
    const volumes = CLAIMS.map((claim) => `pv/${this.volumeOf(claim)}`).join(' ');
    const columns =
      'K:.kind,S:.metadata.namespace,N:.metadata.name,U:.metadata.uid,V:.metadata.resourceVersion,P:.status.phase';
    const flags = `--ignore-not-found --no-headers -o custom-columns=${columns}`;
    const table = await this.run(`kubectl get -n $NS ${KINDS} ${flags}
      kubectl get namespace/$NS ${volumes} ${flags}`);
    const rows = table.match(/.+/g) ?? [];
    return new Map(
      rows.map((row) => {
        const [kind = '', namespace, name, uid = '', version = '', phase = ''] = row.split(/ +/);
        const id = `${kind.toLowerCase()}s/${namespace === '<none>' ? '' : namespace}/${name}`;
        return [id, { uid, version, phase }];
      }),
    );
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
      podsWithoutPullSecret: (await get('/api/v1', 'pods')).items.filter(
        ({ spec }) => spec.imagePullSecrets === undefined,
      ),
    };
  }

  #execute(shell: PastingShell, script: string): Promise<CommandResult> {
    return runScript(this.#kubernetes, shell, script, { CHART, NS: this.namespace });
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
  spec: {
    volumeName?: string;
    replicas?: number;
    claimRef?: { uid?: string };
    imagePullSecrets?: object[];
  };
  items: Stored[];
  status: { phase: string };
  data: Record<string, string>;
}
