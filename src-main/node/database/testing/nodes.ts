import { onTestFinished } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import { AuthUserAddRequest } from '#proto/etcd/auth.ts';
import { type RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import { EncodedRange } from '../../api/kv/range-writer.ts';
import { putRequest, rangeRequest } from '../../apply/testing/machine.ts';
import { MEMBER } from '../../auth/types.ts';
import { parseNodeFlags } from '../../config.ts';
import type { CallContext } from '../../rpc/service.ts';
import type { OnReset } from '../head-tracker.ts';
import { DatabaseNode, type DatabaseNodeDeps } from '../node.ts';

/** Opens a node in this process. */
export function openNode(
  name: string,
  url: string,
  onReset: OnReset = () => {},
  more: Partial<DatabaseNodeDeps> = {},
): Promise<DatabaseNode> {
  const config = parseNodeFlags(['--name', name, '--database-url', url]);
  if (config === undefined) throw new Error('no flags');
  return DatabaseNode.open({
    config,
    url,
    clock: systemClock,
    logger: silentLogger,
    onReset,
    ...more,
  });
}

/** Returns the decoded response that a client would receive. */
export async function readRange(node: DatabaseNode, request: RangeRequest): Promise<RangeResponse> {
  const caller = { peer: '', aborted: false } as CallContext;
  const response = await node.reads.range(request, caller, () => MEMBER);
  return response instanceof EncodedRange ? RangeResponse.decode(response.bytes) : response;
}

/** Opens a node that is stopped when the test ends. */
export async function nodeForTest(...args: Parameters<typeof openNode>): Promise<DatabaseNode> {
  const node = await openNode(...args);
  onTestFinished(() => node.stop());
  return node;
}

/** Returns the revision of the put. */
export async function putKey(node: DatabaseNode, key: string, value = 'x'): Promise<number> {
  const request = { $case: 'put', value: putRequest({ key, value }) } as const;
  return (await node.propose<'put'>(request, undefined, MEMBER)).revision;
}

export async function getValue(node: DatabaseNode, key: string): Promise<string | undefined> {
  return (await readRange(node, rangeRequest({ key }))).kvs[0]?.value.toString();
}

/** Adds the user root, without a password, and enables authentication. */
export async function enableAuth(node: DatabaseNode): Promise<void> {
  const root = AuthUserAddRequest.fromPartial({ name: 'root', options: { noPassword: true } });
  await node.propose({ $case: 'userAdd', value: root });
  await node.propose({ $case: 'roleAdd', value: { name: 'root' } });
  await node.propose({ $case: 'userGrantRole', value: { user: 'root', role: 'root' } });
  await node.propose({ $case: 'authEnable', value: {} });
}
