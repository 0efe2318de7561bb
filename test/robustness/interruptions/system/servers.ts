/** The cluster under the app, with its second client and the faults that need its processes or files. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { closedEndpoint } from '#base/testing/free-ports.ts';
import { etcdctlAlone } from '#test/compat/support/etcdctl.ts';
import { type ClusterOptions, TestCluster } from '#test/support/cluster.ts';
import { etcdVersions } from '#test/support/etcd-versions.ts';
import { MutualTls, type TlsClient } from '#test/support/mutual-tls.ts';
import { has } from '#test/support/programs/find.ts';
import { ROOT_USER, Witness } from './witness.ts';

/** The series of the etcd release that our node reports, such as 3.7. */
export const NEWEST_SERIES = ETCD_RELEASE.replace(/\.\d+$/, '');

/** Returns the options for `raftdeck`, or for an etcd series such as 3.4. Returns null if that etcd is missing. */
export function findServer(name: string): ClusterOptions | null {
  if (name === 'raftdeck') return { engine: 'raftdeck' };
  const etcd = etcdVersions().findLast(({ version }) => `${version}.`.startsWith(`${name}.`));
  return etcd === undefined ? null : { engine: 'etcd', command: [etcd.path] };
}

/** Restores and backups need etcdctl, whatever the server is. */
export function canRestore(): boolean {
  return has('etcdctl');
}

export class Servers {
  readonly cluster: TestCluster;
  readonly witness: Witness;
  /** The user that the app logs in as, if authentication is enabled. */
  readonly user: typeof ROOT_USER | undefined;
  /** The members' URLs for the app. The second client never uses TLS. */
  endpoints: string[];
  /** The app's certificates, if those URLs require mutual TLS. */
  tls: TlsClient | undefined;
  #snapshot: { path: string; revision: number } | undefined;
  #isRestoring = false;

  private constructor(cluster: TestCluster, hasAuth: boolean) {
    this.cluster = cluster;
    this.endpoints = cluster.endpoints;
    this.witness = new Witness(cluster);
    this.user = hasAuth ? ROOT_USER : undefined;
  }

  static async start(
    server: ClusterOptions,
    count: number,
    hasAuth: boolean,
    hasTls = false,
  ): Promise<Servers> {
    const flags = ['--bcrypt-cost', '4', '--log-level', 'warn'];
    const cluster = await TestCluster.prepare({ ...server, count, fastElections: true, flags });
    const servers = new Servers(cluster, hasAuth);
    try {
      if (hasTls) await servers.#addTls();
      await cluster.start();
      if (hasAuth) await servers.witness.enableAuth();
      servers.witness.startRecording();
      return servers;
    } catch (error) {
      await servers.dispose();
      throw error;
    }
  }

  /** The URLs of the members that the relays may reach. */
  get reachable(): string[] {
    return this.endpoints.filter((_, i) => !this.#isRestoring && !this.cluster.at(i).hasEnded);
  }

  async findLeader(): Promise<string> {
    const url = await this.witness.findLeader();
    return this.endpoints[this.cluster.endpoints.indexOf(url)] as string;
  }

  /** Kills a member, calls `onKilled`, and resolves once the member serves again. */
  async killMember(url: string, downMs: number, onKilled: () => void): Promise<void> {
    const member = this.cluster.at(this.endpoints.indexOf(url));
    await member.kill();
    onKilled();
    await sleep(downMs);
    await member.start();
    await this.witness.sync();
  }

  /** Saves the snapshot to which `restore` returns. No other client may be writing. */
  saveSnapshot(): Promise<void> {
    return this.witness.exclusively(async () => {
      const { address, dir } = this.cluster.at(0);
      const path = join(dir, 'snapshot.db');
      const login = this.user ? ['--user', `${this.user.name}:${this.user.password}`] : [];
      // etcdctl's default timeout is too short for a busy machine.
      const target = ['--endpoints', address, '--dial-timeout', '60s', ...login];
      for (;;) {
        await etcdctlAlone([...target, 'snapshot', 'save', path]);
        const status = await etcdctlAlone(['snapshot', 'status', path, '-w', 'json']);
        const { revision } = JSON.parse(status) as { revision: number };
        this.#snapshot = { path, revision };
        if (revision === this.witness.history.revision) return;
      }
    });
  }

  /**
   * Restores the snapshot in place, which keeps etcd's cluster ID. With `catchesUp`, the revision passes the old one before
   * the relays reach the cluster again. `disconnect` must close their connections.
   */
  async restore(catchesUp: boolean, disconnect: () => void): Promise<void> {
    const { witness, cluster } = this;
    if (this.#snapshot === undefined) throw new Error('no snapshot has been saved');
    const { path, revision } = this.#snapshot;
    this.#isRestoring = true;
    disconnect();
    await witness.exclusively(async (write) => {
      witness.stopRecording();
      await cluster.kill();
      const peers = cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
      for (const { name, dataDir, peerUrl } of cluster.members) {
        await rm(dataDir, { recursive: true });
        await etcdctlAlone([
          ...['snapshot', 'restore', path, '--name', name, '--data-dir', dataDir],
          ...['--initial-cluster', peers, '--initial-advertise-peer-urls', peerUrl],
        ]);
      }
      await cluster.start();
      const oldRevision = witness.history.revision;
      witness.history.restore(revision);
      witness.startRecording();
      await write([]);
      while (catchesUp && witness.history.revision <= oldRevision) await write([]);
    });
    this.#isRestoring = false;
  }

  async dispose(): Promise<void> {
    this.witness.dispose();
    await this.cluster.dispose();
  }

  async #addTls(): Promise<void> {
    const tls = new MutualTls(this.cluster.at(0).dir);
    this.tls = tls.client('app');
    this.endpoints = [];
    for (const member of this.cluster.members) {
      this.endpoints.push(await tls.addListener(member));
      // The relays cannot rewrite an encrypted member list, and the app must not bypass them.
      member.setFlag('advertise-client-urls', `https://${await closedEndpoint()}`);
    }
  }
}
