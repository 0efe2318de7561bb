/** Compares the users and roles of the members. etcd serves these reads through its log, so they run only on request. */
import { shownName } from '#common/escapes.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import type { CallLimits, EndpointChannel } from '#remote/channel.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { MemberClient } from '../members/member-client.ts';
import { inParallel } from '../shared/parallel.ts';
import type { AuthComparison } from './rules/observations.ts';

const TIMEOUT_MS = 3_000;
const CONCURRENCY = 16;

/** What one member reports about each user and each role, by name. */
interface Tables {
  users: Map<string, string>;
  roles: Map<string, string>;
}

/** Rejects if a member cannot be read, or if the users or roles change meanwhile. Passwords cannot be compared. */
export async function compareAuth(
  etcd: Pick<EtcdConnection, 'openChannel'>,
  nodes: readonly NodeView[],
  maxNames: number,
  signal: AbortSignal,
): Promise<Omit<AuthComparison, 'unixMs'>> {
  const readAll = () => Promise.all(nodes.map((node) => tablesOf(etcd, node, maxNames, signal)));
  const tables = await readAll();
  const texts = tables.map(textOf);
  const groups = [...new Set(texts)].map((text) => nodes.filter((_, i) => texts[i] === text));
  // A change between the reads of two members also looks like a difference.
  if (groups.length > 1 && (await readAll()).some((again, i) => textOf(again) !== texts[i])) {
    throw new Error(String(diagnosisMessage('reason.authChanged')));
  }
  return {
    groups: groups.map((group) => group.flatMap(({ memberId }) => memberId ?? [])),
    users: differing(tables.map(({ users }) => users)),
    roles: differing(tables.map(({ roles }) => roles)),
  };
}

async function tablesOf(
  etcd: Pick<EtcdConnection, 'openChannel'>,
  node: NodeView,
  maxNames: number,
  signal: AbortSignal,
): Promise<Tables> {
  const client = new MemberClient(etcd, node);
  try {
    return await readTables(await client.connect(), maxNames, { timeoutMs: TIMEOUT_MS, signal });
  } finally {
    client.dispose();
  }
}

async function readTables(
  channel: EndpointChannel,
  maxNames: number,
  limits: CallLimits,
): Promise<Tables> {
  const { users } = await channel.unary(AuthService.userList, {}, limits);
  const { roles } = await channel.unary(AuthService.roleList, {}, limits);
  if (users.length + roles.length > maxNames) {
    throw new Error(String(diagnosisMessage('reason.authTooLarge', { max: maxNames })));
  }
  const tables: Tables = { users: new Map(), roles: new Map() };
  await inParallel(users, CONCURRENCY, async (name) => {
    const user = await channel.unary(AuthService.userGet, { name }, limits);
    tables.users.set(name, JSON.stringify(user.roles.toSorted()));
  });
  await inParallel(roles, CONCURRENCY, async (role) => {
    const { perm } = await channel.unary(AuthService.roleGet, { role }, limits);
    const ranges = perm.map(({ permType, key, rangeEnd }) =>
      [permType, key.toString('hex'), rangeEnd.toString('hex')].join(' '),
    );
    tables.roles.set(role, ranges.sort().join());
  });
  return tables;
}

function textOf({ users, roles }: Tables): string {
  return JSON.stringify([[...users].sort(), [...roles].sort()]);
}

function differing(tables: readonly Map<string, string>[]): string[] {
  const names = new Set(tables.flatMap((table) => [...table.keys()]));
  return [...names]
    .filter((name) => new Set(tables.map((table) => table.get(name))).size > 1)
    .sort()
    .map(shownName);
}
