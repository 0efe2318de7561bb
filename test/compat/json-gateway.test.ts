/** Tests the JSON gateway by sending the same requests to Raftdeck and to real etcd, and comparing each response. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { HTTP_ROUTES } from '#proto/etcd/http.ts';
import { ETCD, hasEtcd } from '#remote/testing/etcd.ts';
import type { Command } from '#remote/testing/server.ts';
import { startMember, type TestMember } from '../support/cluster.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { NODE_MAIN } from '../support/tools.ts';

const b64 = (text: string) => Buffer.from(text).toString('base64');
const MAX = '9223372036854775807';

interface Step {
  path: string;
  /** A string is sent verbatim. */
  body: unknown;
  /** The number of lines to read from an endless stream. */
  lines?: number;
  user?: string;
  method?: string;
  /** The error message comes from the JSON decoder, so its wording differs. */
  ownWords?: boolean;
  /** etcd 3.4 responds differently, or not at all. */
  isNew?: boolean;
}

type More = Omit<Step, 'path' | 'body'>;
const step = (path: string, body: unknown = {}, more: More = {}): Step => ({ path, body, ...more });
const bad = (path: string, body: unknown): Step => step(path, body, { ownWords: true });
const asRoot = (path: string, body: unknown = {}) => step(path, body, { user: 'root' });

const put = (key: string, value: string, more = {}) =>
  step('/v3/kv/put', { key: b64(key), value: b64(value), ...more });
const range = (body: object) =>
  step('/v3/kv/range', { key: b64('a'), range_end: b64('z'), ...body });

const KEYS = [
  put('a', '1'),
  put('b', '2', { prevKv: true }),
  put('b', '3', { prev_kv: true }),
  range({}),
  range({ limit: 1, sort_order: 'DESCEND', sort_target: 'MOD' }),
  range({ limit: '1', sortOrder: 2, sortTarget: 'VALUE' }),
  range({ keys_only: true, serializable: true }),
  range({ count_only: true }),
  range({ limit: MAX, maxModRevision: MAX }),
  range({ revision: 2 }),
  range({ revision: MAX }),
  range({ unknown: { deep: [1] }, limit: null }),
  step('/v3beta/kv/range', { key: b64('a') }),
  step('/v3/kv/range', { key: b64('none') }),
  step('/v3/kv/range', { key: '' }),
  step('/v3/kv/range', `{"key":"${b64('a')}"} {"key":"${b64('b')}"}`),
  step('/v3/kv/range', `{"key":"${b64('a')}"} and more`),
  step('/v3/kv/txn', {
    compare: [{ key: b64('a'), target: 'VERSION', result: 'GREATER', version: 0 }],
    success: [
      { requestPut: { key: b64('c'), value: b64('4') } },
      { request_range: { key: b64('a'), range_end: b64('z') } },
      { requestTxn: { success: [{ requestRange: { key: b64('b') } }] } },
    ],
  }),
  step('/v3/kv/txn', {
    compare: [{ key: b64('a'), target: 'CREATE', create_revision: 77 }],
    failure: [{ request_delete_range: { key: b64('c'), prev_kv: true } }],
  }),
  step('/v3/kv/deleterange', { key: b64('a'), prev_kv: true }),
  step('/v3/kv/compaction', { revision: 3, physical: true }),
  step('/v3/kv/compaction', { revision: 2 }),
];

const BAD = [
  step('/v3/kv/range', ''),
  bad('/v3/kv/range', '{"key":"YQ=="'),
  bad('/v3/kv/range', 'no JSON'),
  bad('/v3/kv/range', '[1]'),
  bad('/v3/kv/range', { key: 5 }),
  bad('/v3/kv/range', { key: '$$$$' }),
  bad('/v3/kv/range', { key: 'YQ==', limit: 1.5 }),
  bad('/v3/kv/range', `{"key":"YQ==","limit":9223372036854775808}`),
  bad('/v3/kv/range', { key: 'YQ==', limit: 'many' }),
  bad('/v3/kv/range', { key: 'YQ==', serializable: 1 }),
  bad('/v3/kv/txn', { compare: {} }),
  bad('/v3/kv/txn', { success: [5] }),
  step('/v3/kv/put', { key: b64('large'), value: b64('x'.repeat(1_600_000)) }),
  step('/v3/kv/put', { key: b64('large'), value: b64('x'.repeat(2_200_000)) }, { ownWords: true }),
  step('/v3/kv/nothing', {}, { isNew: true }),
  step('/v3alpha/kv/range', { key: 'YQ==' }),
  step('/v3/kv/range', { key: 'YQ==' }, { method: 'PUT', isNew: true }),
];

const LEASES = [
  step('/v3/lease/grant', { TTL: 600, ID: '7587862017439129348' }),
  // An unquoted 64-bit number keeps its precision too.
  step('/v3/kv/put', `{"key":"bA==","value":"","lease":7587862017439129348}`),
  step('/v3/lease/timetolive', { ID: '7587862017439129348', keys: true }),
  step('/v3/kv/lease/timetolive', { ID: 5 }),
  step('/v3/lease/leases'),
  step('/v3/kv/lease/leases'),
  step('/v3/lease/keepalive', { ID: '7587862017439129348' }),
  step('/v3/lease/keepalive', '{"ID":5}{"ID":"7587862017439129348"}'),
  step('/v3/lease/revoke', { ID: '7587862017439129348' }),
  step('/v3/kv/lease/revoke', { ID: 5 }),
  step('/v3/lease/grant', { TTL: MAX }),
];

const WATCHES = [
  put('w', '1'),
  step('/v3/watch', { create_request: { key: b64('w'), startRevision: 8 } }, { lines: 2 }),
  step('/v3/watch', { createRequest: { key: b64('w'), watch_id: MAX } }, { lines: 1 }),
  step('/v3/watch', { createRequest: { key: b64('w'), start_revision: 1 } }, { lines: 2 }),
];

const LOCKS = [
  step('/v3/lease/grant', { TTL: 600, ID: 9 }),
  step('/v3/lock/lock', { name: b64('lo'), lease: 9 }),
  step('/v3/lock/unlock', { key: b64('lo/9') }),
  step('/v3/election/leader', { name: b64('el') }),
  step('/v3/election/campaign', { name: b64('el'), lease: 9, value: b64('me') }),
  step('/v3/election/observe', { name: b64('el') }, { lines: 1 }),
  step('/v3/election/leader', { name: b64('el') }),
  step('/v3/election/proclaim', {
    leader: { name: b64('el'), key: b64('el/9'), rev: 1, lease: 9 },
    value: b64('you'),
  }),
  step('/v3/election/resign', { leader: { name: b64('el'), key: b64('el/9'), rev: 1, lease: 9 } }),
];

const MEMBERS = [
  step('/v3/cluster/member/list'),
  step('/v3/cluster/member/remove', { ID: 5 }),
  step('/v3/cluster/member/update', { ID: '5', peerURLs: ['http://127.0.0.1:1'] }),
  step('/v3/cluster/member/promote', { ID: 5 }),
  step('/v3/cluster/member/add', { peerURLs: ['nowhere'] }),
  step('/v3/maintenance/alarm', { action: 'GET' }, { isNew: true }),
  step('/v3/maintenance/status'),
  step('/v3/maintenance/hash'),
  step('/v3/maintenance/hashkv', { revision: 9 }, { isNew: true }),
  step('/v3/maintenance/defragment'),
  step('/v3/maintenance/snapshot', {}, { lines: 1 }),
  step('/v3/maintenance/transfer-leadership', { targetID: 5 }, { isNew: true }),
  step('/v3/maintenance/downgrade', { action: 'VALIDATE', version: '3.4' }, { isNew: true }),
  step('/v3/maintenance/downgrade', { action: 'CANCEL' }, { isNew: true }),
];

const USERS = [
  step('/v3/auth/status', {}, { isNew: true }),
  step('/v3/auth/user/add', { name: 'root', password: 'pw' }),
  step('/v3/auth/user/add', { name: 'ann', password: 'old' }),
  step('/v3/auth/user/changepw', { name: 'ann', password: 'new' }),
  step('/v3/auth/role/add', { name: 'root' }),
  step('/v3/auth/role/add', { name: 'shop' }),
  step('/v3/auth/role/grant', {
    name: 'shop',
    perm: { permType: 'READWRITE', key: b64('s'), range_end: b64('t') },
  }),
  step('/v3/auth/role/get', { role: 'shop' }),
  step('/v3/auth/user/grant', { user: 'root', role: 'root' }),
  step('/v3/auth/user/grant', { user: 'ann', role: 'shop' }),
  step('/v3/auth/user/get', { name: 'ann' }),
  step('/v3/auth/enable'),
  step('/v3/kv/range', { key: b64('s') }),
  step('/v3/auth/authenticate', { name: 'root', password: 'wrong' }),
  step('/v3/auth/authenticate', { name: 'root', password: 'pw' }),
  asRoot('/v3/kv/range', { key: b64('b') }),
  step('/v3/kv/put', { key: b64('s/1'), value: '' }, { user: 'ann' }),
  step('/v3/kv/put', { key: b64('b'), value: '' }, { user: 'ann' }),
  step('/v3/kv/put', { key: b64('b'), value: '' }, { user: 'nobody' }),
  step('/v3/maintenance/snapshot', {}, { user: 'ann', isNew: true }),
  asRoot('/v3/auth/user/list'),
  asRoot('/v3/auth/role/list'),
  asRoot('/v3/auth/role/revoke', { role: 'shop', key: b64('s'), range_end: b64('t') }),
  asRoot('/v3/auth/user/revoke', { name: 'ann', role: 'shop' }),
  asRoot('/v3/auth/role/delete', { role: 'shop' }),
  asRoot('/v3/auth/user/delete', { name: 'ann' }),
  asRoot('/v3/auth/disable'),
];

const STEPS = [...KEYS, ...BAD, ...LEASES, ...WATCHES, ...LOCKS, ...MEMBERS, ...USERS];

const STEP_TIMEOUT_MS = 10_000;

/** A server and its users' tokens. */
class Target {
  readonly etcd: TestMember;
  readonly #tokens = new Map<string, string>();

  constructor(etcd: TestMember) {
    this.etcd = etcd;
  }

  async response(asked: Step): Promise<unknown> {
    const { path, body, lines = Number.POSITIVE_INFINITY, method = 'POST', ownWords } = asked;
    const authorization = asked.user && (await this.#token(asked.user));
    const leave = new AbortController();
    const response = await fetch(this.etcd.clientUrl + path, {
      method,
      body: typeof body === 'string' ? body : JSON.stringify(body),
      headers: authorization ? { authorization } : {},
      signal: AbortSignal.any([leave.signal, AbortSignal.timeout(STEP_TIMEOUT_MS)]),
    });
    const texts: string[] = [];
    let rest = '';
    for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      const whole = (rest + chunk).split('\n');
      rest = whole.pop() as string;
      texts.push(...whole);
      if (texts.length >= lines) break;
    }
    leave.abort();
    if (rest !== '' && texts.length < lines) texts.push(rest);
    const { status } = response;
    const responses = texts.slice(0, lines).map((text) => masked(text));
    if (ownWords) return { status, codes: responses.map((one) => (one as { code?: number }).code) };
    return { status, responses };
  }

  async #token(user: string): Promise<string> {
    const known = this.#tokens.get(user);
    if (known !== undefined) return known;
    const body = JSON.stringify({ name: user, password: user === 'root' ? 'pw' : 'new' });
    const response = await fetch(`${this.etcd.clientUrl}/v3/auth/authenticate`, {
      method: 'POST',
      body,
    });
    const { token = 'none.1' } = (await response.json()) as { token?: string };
    this.#tokens.set(user, token);
    return token;
  }
}

/** Fields that differ between clusters or versions. */
const VOLATILE = new Set([
  ...['cluster_id', 'member_id', 'raft_term', 'leader', 'hash', 'blob', 'token'],
  ...['dbSize', 'dbSizeInUse', 'raftIndex', 'raftTerm', 'raftAppliedIndex'],
]);
/** Fields that only some versions return, and the bytes remaining after a snapshot's first chunk. */
const EXTRA = new Set([
  ...['version', 'storageVersion', 'dbSizeQuota', 'downgradeInfo', 'remaining_bytes'],
  ...['grpc_code', 'http_code', 'http_status'],
]);

function masked(text: string): unknown {
  if (!text.startsWith('{')) return text;
  return JSON.parse(text, (key, value) => {
    if (EXTRA.has(key) || (key === 'error' && typeof value === 'string')) return undefined;
    if (key === 'members') return value.length;
    return VOLATILE.has(key) ? '…' : value;
  });
}

const start = async (command: Command) => new Target(await startMember('etcd', [], { command }));

test('the test requests cover every JSON gateway route', () => {
  const asked = new Set(STEPS.map(({ path }) => path));
  expect(HTTP_ROUTES.map(([path]) => path).filter((path) => !asked.has(path))).toEqual([]);
});

const PROBES = [
  ...[
    '/health',
    '/health?serializable=true',
    '/health?exclude=NOSPACE',
    '/livez',
    '/livez?verbose',
  ],
  ...['/readyz?verbose', '/readyz?verbose&exclude=non_learner', '/readyz/linearizable_read'],
  ...['/readyz/none', '/none'],
];

/** `npm run test:all` builds the newer etcd. */
describe.each([
  ['the installed etcd', hasEtcd ? ETCD : undefined, {}],
  ['etcd 3.7.4', builtEtcd('3.7.4'), inFull],
] as const)('the JSON gateway compared with %s', (_, path, options) => {
  const isNew = options === inFull;
  let ours: Target;
  let etcd: Target | undefined;
  beforeAll(async () => {
    [ours, etcd] = await Promise.all([
      start([process.execPath, NODE_MAIN]),
      path === undefined ? undefined : start([path]),
    ]);
  });
  afterAll(() => Promise.all([ours, etcd].map((target) => target?.etcd.dispose())));

  test.skipIf(isNew)('every route rejects a truncated body with status 400', options, async () => {
    const responses = HTTP_ROUTES.map(([route]) => ours.response(bad(route, '{"')));
    const refused = { status: 400, codes: [3] };
    expect(await Promise.all(responses)).toEqual(HTTP_ROUTES.map(() => refused));
  });

  test.skipIf(isNew)('rejects a cross-origin request, even with a small body', async () => {
    const ask = async (headers: Record<string, string>) => {
      const call = { method: 'POST', body: '{"key":"YQ=="}', headers };
      return (await fetch(`${ours.etcd.clientUrl}/v3/kv/range`, call)).status;
    };
    expect([await ask({}), await ask({ origin: 'http://evil.example' })]).toEqual([200, 403]);
  });

  test.skipIf(path === undefined)('returns the same responses as etcd', inFull, async () => {
    for (const one of STEPS) {
      const [mine, theirs] = await Promise.all([ours.response(one), etcd?.response(one)]);
      const request = `${one.path} ${JSON.stringify(one.body).slice(0, 200)}`;
      if (isNew || !one.isNew)
        expect({ request, response: mine }).toEqual({ request, response: theirs });
    }
  });

  test.skipIf(!isNew || path === undefined).each(PROBES)(
    '%s returns the same response as etcd',
    options,
    async (probe) => {
      const ask = async (target: Target | undefined) => {
        const response = await fetch(`${target?.etcd.clientUrl}${probe}`);
        // etcd lists the checks in arbitrary order.
        return [response.status, (await response.text()).split('\n').sort()];
      };
      expect(await ask(ours)).toEqual(await ask(etcd));
    },
  );
});
