/** Checks that the command shown for a recorded request makes etcdctl send the same request again. */

import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { leaseCommand } from '#lib/code/etcdctl.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { requestsOf } from '#services/clients/recorded-request.ts';
import { startMember, type TestMember } from '#test/support/cluster.ts';
import { has } from '#test/support/programs/find.ts';
import { requestCommand } from './request-command.ts';

describe.skipIf(!has('etcdctl'))('the command of a request', () => {
  let member: TestMember;
  let etcd: EtcdConnection;
  let from = 0;
  const read = async () => {
    const response = await etcd.recordedRequests(member.clientUrl, {
      reader: 'test',
      holdMs: 600_000,
      from,
    });
    from = response.next;
    return requestsOf('m0', response).filter(({ caller }) =>
      caller.userAgent.startsWith('grpc-go'),
    );
  };
  const sentBy = async (line: string) => {
    execFileSync('bash', ['-c', `${line} || true`], { stdio: 'ignore' });
    const last = (await read()).at(-1);
    return { method: last?.method ?? '', request: last?.messages().request ?? {} };
  };
  beforeAll(async () => {
    member = await startMember('raftdeck');
    etcd = new EtcdConnection([member.clientUrl]);
    await read();
  });
  afterAll(async () => {
    etcd.dispose();
    await member.dispose();
  });

  it.each([
    'put --prev-kv --lease=abc -- -key "a b"',
    'put --ignore-value k',
    'get --prefix --limit=3 --keys-only --sort-by=MODIFY --order=DESCEND --consistency=s /a/',
    'get --prefix ""',
    'get --from-key --rev=1 b',
    'del --prev-kv a c',
    'lease grant 60',
    'lease timetolive --keys abc',
    'lease timetolive --keys -- -abc',
    'put --lease=-abc k v',
    'role get none',
    `txn <<< $'mod("k") > "7"\\nvalue("\\\\xff") != "v"\\n\\nput k "x y"\\n\\ndel --prefix k\\nget k\\n\\n'`,
  ])('repeats etcdctl %s', async (args) => {
    const first = await sentBy(`etcdctl --endpoints=${member.address} ${args}`);
    expect(first.method).not.toBe('');
    const command = requestCommand(first.method, first.request, { endpoints: [member.clientUrl] });
    expect(await sentBy(command?.('bash') ?? 'false')).toEqual(first);
  });

  it('names a negative lease as the Leases view does', async () => {
    const settings = { endpoints: [member.clientUrl] };
    const id = 'fffffffffffff544';
    const sent = await sentBy(leaseCommand(settings, id, 'revoke')('bash') ?? 'false');
    expect(sent).toEqual({ method: 'LeaseRevoke', request: { ID: id } });
  });

  it('is absent if etcdctl would send something else', () => {
    const key = Uint8Array.of(97);
    const settings = { endpoints: [] };
    expect(requestCommand('Txn', { compare: [{ key, range_end: key }] }, settings)).toBeNull();
    expect(requestCommand('Txn', { success: [{ request_txn: {} }] }, settings)).toBeNull();
    expect(
      requestCommand('Watch', { create_request: { key, filters: ['NOPUT'] } }, settings),
    ).toBeNull();
  });
});
