/** One server, the app connected to it through a faulty proxy, and an operator who works on the server directly. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, onTestFinished } from 'vitest';
import type { CallInput, CallName, CallOutput } from '#contract/calls.ts';
import type { StreamInput, StreamName } from '#contract/streams.ts';
import type { Permission } from '#contract/users/users.ts';
import { AuthService, AuthUserAddRequest } from '#proto/etcd/auth.ts';
import type { Permission_Type } from '#proto/etcd/authpb.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import type { Command } from '#remote/testing/server.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { NODE_MAIN } from '#test/support/tools.ts';
import type { App } from '../../app/app.ts';
import { openApp, TestClient } from '../../testing/client.ts';
import { FaultyProxy } from './faulty-proxy.ts';

const NEWEST = builtEtcd('3.7.4');

/** Each entry has a name, the options for `describe`, and the command. */
export const SERVERS: [string, object, Command][] = [
  ['the installed etcd', { skip: !hasEtcd }, [ETCD]],
  ['etcd 3.7', { ...inFull, skip: NEWEST === undefined }, [NEWEST ?? '']],
  ['a Raftdeck node', inFull, [process.execPath, NODE_MAIN]],
];

/** `range` is a key, or a prefix followed by `*`. */
export function permission(right: Permission['right'], range: string): Permission {
  const key = Buffer.from(range.replace(/\*$/, ''));
  const end = key.map((byte, i) => (i === key.length - 1 ? byte + 1 : byte));
  return { right, key, rangeEnd: range.endsWith('*') ? end : Buffer.alloc(0) };
}

const RIGHTS = ['read', 'write', 'both'] as const;
const OPERATOR = { name: 'operator', password: 'word' };

/** Create it inside a `describe`. Each test starts with authentication disabled and no user but the operator. */
export class AuthRig {
  proxy!: FaultyProxy;
  /** The operator's connection, which has the root role. */
  direct!: EtcdConnection;
  #server!: TestMember;
  #client!: TestClient;
  #clusterId = '';

  constructor(command: Command) {
    const access = new Access({ user: OPERATOR });
    let dir = '';
    let app: App;
    beforeAll(async () => {
      this.#server = await startMember('etcd', ['--bcrypt-cost', '4'], { command });
      this.proxy = await FaultyProxy.open(this.#server.clientUrl);
      this.direct = new EtcdConnection([this.#server.clientUrl], { access, timeoutMs: 60_000 });
      await this.addUser(OPERATOR.name, OPERATOR.password, 'root');
      dir = await mkdtemp(join(tmpdir(), 'raftdeck-auth-'));
      app = await openApp(dir);
      this.#client = new TestClient(app);
      const profile = { name: 'auth', endpoints: [this.proxy.url], timeoutSeconds: 60 };
      this.#clusterId = (await this.#client.call('clusters.addRemote', profile)).id;
    });
    beforeEach(() => this.reset());
    afterAll(async () => {
      await app?.close();
      this.proxy?.dispose();
      this.direct?.dispose();
      access.dispose();
      await this.#server?.dispose();
      await rm(dir, { recursive: true, force: true });
    });
  }

  call<N extends CallName>(
    name: N,
    input: Omit<CallInput<N>, 'clusterId'>,
  ): Promise<CallOutput<N>> {
    return this.#client.call(name, { clusterId: this.#clusterId, ...input } as CallInput<N>);
  }

  /** The stream is closed at the end of the test. */
  open<N extends StreamName>(name: N, input: Omit<StreamInput<N>, 'clusterId'>) {
    const stream = this.#client.open(name, {
      clusterId: this.#clusterId,
      ...input,
    } as StreamInput<N>);
    onTestFinished(() => void stream.close());
    return stream;
  }

  async reset(): Promise<void> {
    const { direct } = this;
    await direct.write(AuthService.authDisable, {});
    for (const name of (await direct.read(AuthService.userList, {})).users) {
      if (name !== OPERATOR.name) await direct.write(AuthService.userDelete, { name });
    }
    for (const role of (await direct.read(AuthService.roleList, {})).roles) {
      await direct.write(AuthService.roleDelete, { role });
    }
    await this.call('users.logIn', OPERATOR);
  }

  /** Enables authentication, with root's password `secret` unless another is given. */
  async enable(password: string | null = 'secret'): Promise<void> {
    await this.addUser('root', password, 'root');
    await this.direct.write(AuthService.authEnable, {});
  }

  async addUser(name: string, password: string | null, ...roles: string[]): Promise<void> {
    const options = { noPassword: password === null };
    const request = { ...AuthUserAddRequest.create(), name, password: password ?? '', options };
    await this.direct.write(AuthService.userAdd, request);
    for (const role of roles)
      await this.direct.write(AuthService.userGrantRole, { user: name, role });
  }

  async addRole(name: string, ...permissions: Permission[]): Promise<void> {
    await this.direct.write(AuthService.roleAdd, { name });
    for (const one of permissions) await this.grant(name, one);
  }

  async grant(name: string, { right, key, rangeEnd }: Permission): Promise<void> {
    const perm = {
      permType: RIGHTS.indexOf(right) as Permission_Type,
      key: Buffer.from(key),
      rangeEnd: Buffer.from(rangeEnd),
    };
    await this.direct.write(AuthService.roleGrantPermission, { name, perm });
  }

  /** Returns null if the user does not exist. */
  rolesOf(name: string): Promise<string[] | null> {
    return this.direct.read(AuthService.userGet, { name }).then(({ roles }) => roles, missing);
  }

  /** Returns sorted entries such as `read /a*`, or null if the role does not exist. */
  async permissionsOf(role: string): Promise<string[] | null> {
    const response = await this.direct.read(AuthService.roleGet, { role }).catch(missing);
    const entries = response?.perm.map(
      ({ permType, key, rangeEnd }) =>
        `${RIGHTS[permType]} ${key}${rangeEnd.length > 0 ? '*' : ''}`,
    );
    return entries?.sort() ?? null;
  }

  login(name: string, password: string): Promise<'accepted' | 'refused' | 'off'> {
    return this.direct.read(AuthService.authenticate, { name, password }).then(
      () => 'accepted',
      (error: Error) => (/not enabled/.test(error.message) ? 'off' : 'refused'),
    );
  }

  /** Reads and writes each key as the user, whose password is `word`. Returns what succeeded, such as `write /a`. */
  async accessOf(name: string, keys: readonly string[]): Promise<string[]> {
    const access = new Access({ user: { name, password: 'word' } });
    const etcd = new EtcdConnection([this.#server.clientUrl], { access, timeoutMs: 60_000 });
    const attempt = (text: string, call: Promise<unknown>) =>
      call.then(
        () => [text],
        (error: Error) => (/permission denied/.test(error.message) ? [] : Promise.reject(error)),
      );
    try {
      const attempts = keys.flatMap((key) => [
        attempt(`read ${key}`, etcd.range({ key: Buffer.from(key) })),
        attempt(`write ${key}`, etcd.put({ key: Buffer.from(key) })),
      ]);
      return (await Promise.all(attempts)).flat();
    } finally {
      etcd.dispose();
      access.dispose();
    }
  }
}

function missing(error: Error): null {
  if (/name not found/.test(error.message)) return null;
  throw error;
}
