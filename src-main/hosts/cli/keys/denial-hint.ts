/** Explains a denied command with what the user's role allows, in place of the hint for the window. */
import { equalBytes, prefixEnd, successor } from '#base/bytes.ts';
import { CodedError, hasCode } from '#base/errors.ts';
import { Message } from '#base/message.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import { contains, type Span, spansWith } from '#common/users/spans.ts';
import type { CurrentUser } from '#contract/users/users.ts';
import { CallError, type ContractClient } from '../../control/client.ts';
import { formatBytes } from './escaping.ts';

const MAX_LISTED = 10;
const DENIED_ID = 'remote.permissionDenied';
/** The requests that etcd permits only to root. */
const FOR_ROOT = /^(members|backups)\.|^storage\.(snapshot|compact|defragment|disarm|reclaim)/;
/** The requests of commands that take --prefix, although they are not scans. */
const RANGED = /^(leases\.|watch\.|keys\.bulkCheck)/;

/** A denial whose hint describes the user's permissions. */
export class ExplainedDenial extends CodedError {}

/** Returns a denial with a hint for the command line, and any other error unchanged. */
export async function explainDenial(
  error: unknown,
  { client, clusterId }: { client: ContractClient; clusterId: string },
  isScan: boolean,
): Promise<unknown> {
  if (!hasCode(error, 'PermissionDenied')) return error;
  const call = error instanceof CallError ? error : undefined;
  // A command may use two clusters, and the app's own refusals have their own hints.
  const isFromEtcd = call
    ? call.messageId === DENIED_ID && call.request?.clusterId === clusterId
    : error.text instanceof Message && error.text.ref.id === DENIED_ID;
  if (!isScan && !isFromEtcd) return error;
  const user = await client.call('users.current', { clusterId }).catch(() => null);
  const request = call?.request?.name ?? '';
  if (user === null || user.isRoot) {
    const hint = `log in with --user as a user with ${FOR_ROOT.test(request) ? 'the root role' : 'a role that allows it'}`;
    return new CodedError(error.code, error.message, { cause: error, hint });
  }
  const name = formatBytes(Buffer.from(user.name), {});
  const { readSpans } = new KeyAccess(user);
  let hint = describeRole(name, 'read', readSpans, isScan || RANGED.test(request));
  if (FOR_ROOT.test(request)) hint = `this needs the root role, which ${name} does not have`;
  else if (call?.outcome !== undefined) hint = describeWrites(name, user);
  return new ExplainedDenial(error.code, error.message, { cause: error, hint });
}

function describeWrites(name: string, user: CurrentUser): string {
  const { readSpans, writeSpans } = new KeyAccess(user);
  const unreadable = spansWith(user.permissions, 'write').filter(
    (span) => !contains(readSpans, span),
  );
  const writable = describeRole(name, 'write', writeSpans, false);
  if (unreadable.length === 0) return writable;
  const missing = `ask an administrator for read permission on ${listSpans(unreadable)}, because Raftdeck compares a key before it writes`;
  return writeSpans.length === 0
    ? `${name} lacks read permission; ${missing}`
    : `${writable}, or ${missing}`;
}

function describeRole(
  name: string,
  right: 'read' | 'write',
  spans: readonly Span[],
  takesPrefix: boolean,
): string {
  if (spans.length === 0) {
    return `${name} cannot ${right} any keys; ask an administrator for a role with ${right} permission`;
  }
  const how = takesPrefix ? ' with --prefix' : '';
  return `${name} can ${right} only ${listSpans(spans)}; limit the command to these keys${how}`;
}

function listSpans(spans: readonly Span[]): string {
  const more = spans.length > MAX_LISTED ? [`${spans.length - MAX_LISTED} more`] : [];
  return new Intl.ListFormat('en-GB').format([
    ...spans.slice(0, MAX_LISTED).map(describe),
    ...more,
  ]);
}

function describe({ start, end }: Span): string {
  const first = formatBytes(start, {});
  if (end === null) return `the keys from ${first}`;
  if (equalBytes(end, successor(start))) return `the key ${first}`;
  if (equalBytes(end, prefixEnd(start))) return `the prefix ${first}`;
  return `the keys from ${first} to before ${formatBytes(end, {})}`;
}
