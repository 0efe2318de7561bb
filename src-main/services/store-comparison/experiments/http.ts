/** Experiments over HTTP: health checks, metrics, the v2 API, and the JSON gateway, which also creates the users. */
import { prefixEnd } from '#base/bytes.ts';
import { scoped } from '#base/disposable.ts';
import { errorMessage } from '#base/errors.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import type { ExperimentRun } from './experiment-run.ts';
import { type OwnCluster, SETTLE_MS } from './own-cluster.ts';

const PASSWORD = 'pass';

export async function health(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [name = ''] = own.names;
  const answers: string[] = [];
  for (const path of ['/health', '/livez', '/readyz']) {
    const { status } = await experiment.http({ node: name }, own.url(name) + path);
    answers.push(`${path} ${status}`);
  }
  const metrics = await experiment.http({ node: name }, `${own.url(name)}/metrics`);
  const line = /^etcd_server_has_leader 1$/m.exec(metrics.text)?.[0] ?? '';
  experiment.check(
    'A healthy member returns {answers}.',
    '健康的成员返回 {answers}。',
    answers.every((answer) => answer.endsWith(' 200')),
    { answers: answers.join(', ') },
  );
  experiment.check(
    'Its {n} lines of Prometheus metrics include: {line}',
    '在为 Prometheus 提供的 {n} 行中有：{line}',
    line !== '',
    { n: metrics.text.split('\n').length, line },
  );
}

/** Writes through the JSON gateway and reads over gRPC, and vice versa. */
export async function jsonGateway(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [name = ''] = own.names;
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  const key = experiment.key('seat').toString('base64');
  const who = { node: name };
  await experiment.http(who, `${own.url(name)}/v3/kv/put`, { key, value: base64('by JSON') });
  const byGrpc = await own.read(name);
  await own.put(name, 'by gRPC');
  const { text } = await experiment.http(who, `${own.url(name)}/v3/kv/range`, { key });
  const { kvs = [] } = JSON.parse(text) as { kvs?: { value: string }[] };
  const value = kvs[0]?.value ?? '';
  experiment.check(
    'gRPC reads the value that was written as JSON: “{value}”.',
    'gRPC 读到以 JSON 写入的值：“{value}”。',
    byGrpc === 'by JSON',
    { value: byGrpc },
  );
  experiment.check(
    'JSON returns the value that was written over gRPC, in base64: {value}.',
    'JSON 以 base64 给出经 gRPC 写入的值：{value}。',
    value === base64('by gRPC'),
    { value },
  );
}

/** Shows how a partitioned member responds to the v2 API, with and without `quorum=true`. */
export async function v2Reads(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [cutOff = ''] = own.followers;
  const request = async (node: string, query = '', body?: URLSearchParams) => {
    const url = `${own.url(node)}/v2/keys/seat${query}`;
    const { status, text } = await experiment.http({ node }, url, body);
    const { node: found, cause = '' } = JSON.parse(text) as V2Response;
    return { status, value: found?.value ?? '', cause };
  };
  const write = (value: string) => request(own.leader, '', new URLSearchParams({ value }));
  await write('v1');
  await request(cutOff, '?quorum=true');
  await own.cut(cutOff);
  await experiment.until(() => own.isLeaderless(cutOff), SETTLE_MS);
  experiment.narrate(
    '{node} receives no messages and has no leader. The other members keep working.',
    '{node} 不再收到任何消息，已知没有领导者。其他成员继续工作。',
    { node: cutOff },
  );
  await write('v2');
  const plain = await request(cutOff);
  const refused = await request(cutOff, '?quorum=true');
  await own.heal();
  await experiment.until(async () => !(await own.isLeaderless(cutOff)), SETTLE_MS);
  const healed = await request(cutOff, '?quorum=true');
  experiment.check(
    'A plain GET returned the member’s local value, “{value}”. It is stale, and the response does not indicate that.',
    '普通 GET 返回该成员的本地值“{value}”：已经过时，而且响应中没有任何提示。',
    plain.status === 200 && plain.value === 'v1',
    { value: plain.value },
  );
  experiment.check(
    'With quorum=true, the request failed instead: {status}, {cause}',
    '使用 quorum=true 则被拒绝：{status}，{cause}',
    refused.status === 500,
    { status: refused.status, cause: refused.cause },
  );
  experiment.check(
    'After the partition healed, quorum=true on the same member returned the new value: “{value}”.',
    '恢复后，同一成员以 quorum=true 给出新值：“{value}”。',
    healed.value === 'v2',
    { value: healed.value },
  );
}

interface V2Response {
  node?: { value?: string };
  cause?: string;
}

/** Shows that any client can do anything until authentication is enabled, and that roles then apply on every member. */
export async function roles(experiment: ExperimentRun, own: OwnCluster): Promise<void> {
  const [first = ''] = own.names;
  await own.put(first, 'plan', 'team/plan');
  const open = await own.read(first, { key: 'team/plan' });
  const admin = new Admin(experiment, own.url(first));
  await admin.setUp(experiment.key('team/'), experiment.key('team/ann'));
  const anonymous = (await own.tryRead(first, { key: 'team/plan' })).error ?? '';
  const wrong =
    (await as(experiment, own.url(first), 'wrong', (etcd) => readKey(experiment, etcd, 'plan'))) ??
    '';
  const everywhere = async (attempt: (etcd: EtcdConnection) => Promise<unknown>) => {
    const errors = own.names.map((name) => as(experiment, own.url(name), PASSWORD, attempt));
    return Promise.all(errors);
  };
  const put = (name: string) => (etcd: EtcdConnection) =>
    etcd.put({ key: experiment.key(name), value: Buffer.from('x') });
  const reads = await everywhere((etcd) => readKey(experiment, etcd, 'team/plan'));
  const writesOwn = await everywhere(put('team/ann'));
  const writesPlan = await everywhere(put('team/plan'));
  await admin.call('role/revoke', { role: 'member', ...admin.range(experiment.key('team/')) });
  const afterwards = await everywhere((etcd) => readKey(experiment, etcd, 'team/plan'));
  experiment.check(
    'Before authentication was enabled, any client could read: “{value}”. Afterwards the read failed: {error}',
    '启用身份认证之前任何人都能读取：“{value}”。之后则不能：{error}',
    open === 'plan' && anonymous !== '',
    { value: open, error: anonymous },
  );
  experiment.check('A wrong password was rejected: {error}', '密码错误：{error}', wrong !== '', {
    error: wrong,
  });
  experiment.check(
    'With the correct password, Ann can read the prefix and write the single key that her role permits.',
    '使用正确的密码，Ann 可以读取角色允许的前缀，并写入角色允许的那个键。',
    [...reads, ...writesOwn].every((error) => error === null),
  );
  experiment.check(
    'Every member rejects her write to another key: {error}',
    '没有成员允许她写入其他键：{error}',
    writesPlan.every((error) => error !== null),
    { error: writesPlan[0] ?? '' },
  );
  experiment.check(
    'The read permission was revoked through {first}, and all {n} members then denied the read.',
    '在 {first} 上收回读取权限后，全部 {n} 个成员都不再允许读取。',
    afterwards.every((error) => error !== null),
    { first, n: own.names.length },
  );
}

/** Makes an administrator's calls through the JSON gateway. */
class Admin {
  readonly #experiment: ExperimentRun;
  readonly #url: string;
  #token = '';

  constructor(experiment: ExperimentRun, url: string) {
    this.#experiment = experiment;
    this.#url = url;
  }

  range(prefix: Buffer): { key: string; range_end: string } {
    return { key: prefix.toString('base64'), range_end: prefixEnd(prefix).toString('base64') };
  }

  /** Creates root, which authentication requires, and Ann, who may read a prefix and write one key in it. */
  async setUp(readable: Buffer, writable: Buffer): Promise<void> {
    await this.call('user/add', { name: 'root', password: PASSWORD });
    await this.call('role/add', { name: 'root' });
    await this.call('user/grant', { user: 'root', role: 'root' });
    await this.call('user/add', { name: 'ann', password: PASSWORD });
    await this.call('role/add', { name: 'member' });
    const read = { permType: 'READ', ...this.range(readable) };
    await this.call('role/grant', { name: 'member', perm: read });
    const write = { permType: 'WRITE', key: writable.toString('base64') };
    await this.call('role/grant', { name: 'member', perm: write });
    await this.call('user/grant', { user: 'ann', role: 'member' });
    await this.call('enable', {});
    const answer = await this.call('authenticate', { name: 'root', password: PASSWORD });
    this.#token = (JSON.parse(answer) as { token: string }).token;
  }

  async call(path: string, body: object): Promise<string> {
    const url = `${this.#url}/v3/auth/${path}`;
    const { status, text } = await this.#experiment.http('a', url, body, this.#token);
    if (status !== 200) throw new Error(`${path}: ${text}`);
    return text;
  }
}

/** Runs `attempt` as Ann, and returns the error message or null. */
async function as(
  experiment: ExperimentRun,
  url: string,
  password: string,
  attempt: (etcd: EtcdConnection) => Promise<unknown>,
): Promise<string | null> {
  const user = { name: 'ann', password };
  using etcd = scoped(new EtcdConnection([url], { access: new Access({ user }) }));
  try {
    await attempt(etcd);
    return null;
  } catch (error) {
    experiment.signal.throwIfAborted();
    return errorMessage(error);
  }
}

function readKey(experiment: ExperimentRun, etcd: EtcdConnection, name: string): Promise<unknown> {
  return etcd.range({ key: experiment.key(name) });
}
