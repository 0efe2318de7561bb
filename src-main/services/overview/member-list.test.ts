import { expect, test } from 'vitest';
import { Member } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteMembers } from './member-list.ts';

const member = (id: bigint, name: string, ...clientURLs: string[]): Member => ({
  ...Member.create(),
  ID: id,
  name,
  clientURLs,
  peerURLs: [`http://peer-${id}:2380`],
});

async function listed(given: string[], ...members: Member[]) {
  const etcd = { memberList: async () => ({ header: undefined, members }) };
  const source = new RemoteMembers(etcd as unknown as EtcdConnection, () => given);
  await source.refresh();
  return source.current();
}

test('gives unique names to members that share a name', async () => {
  const ids = [0x8e9e05c5n, 0x91bc3c39n, 0x91bc0000n, 0x1111n];
  const members = ids.map((id) => member(id, 'default'));
  const names = (await listed(['http://127.0.0.1:1'], ...members, member(5n, 'etcd-5'))).map(
    ({ name }) => name,
  );
  expect(names).toEqual([
    ...['default-8e9e', 'default-91bc0000', 'default-91bc3c39', 'default-1111', 'etcd-5'],
  ]);
});

test('escapes invisible characters in member names', async () => {
  const odd = [member(1n, 'n\x1b[1m1'), member(2n, ' n\u202e2'), member(3n, 'a\\b')];
  const names = (await listed(['http://127.0.0.1:1'], ...odd)).map(({ name }) => name);
  expect(names.sort()).toEqual(['\\x20n\\xe2\\x80\\xae2', 'a\\b', 'n\\x1b[1m1']);
});

test('drops loopback, socket and plaintext URLs that do not suit the connection', async () => {
  const urls = ['http://localhost:2379', 'http://10.0.0.1:2379', 'unix:///run/etcd.sock'];
  const far = await listed(['http://etcd.example:2379'], member(1n, 'a', ...urls));
  expect(far[0]?.urls).toEqual(['http://10.0.0.1:2379']);
  // The http URL is dropped, because it would send the token unencrypted.
  const secure = await listed(['https://etcd.example:2379'], member(1n, 'a', ...urls));
  expect(secure[0]?.urls).toEqual([]);
});

test('keeps listing a stopped database node only if the user entered its address', async () => {
  const node = (id: bigint, port: number): Member => ({
    ...member(id, `n${id}`, `http://127.0.0.1:${port}`),
    peerURLs: [],
  });
  let members = [node(1n, 1), node(2n, 2), node(3n, 3)];
  const etcd = { memberList: async () => ({ header: undefined, members }) };
  const given = ['http://127.0.0.1:1', 'http://127.0.0.1:2', 'http://127.0.0.1:9'];
  const source = new RemoteMembers(etcd as unknown as EtcdConnection, () => given);
  const names = async () => {
    await source.refresh();
    return source.current().map(({ name }) => name);
  };
  expect(await names()).toEqual(['127.0.0.1:9', 'n1', 'n2', 'n3']);
  members = [node(1n, 1)];
  // The user never entered n3's address.
  expect(await names()).toEqual(['127.0.0.1:9', 'n1', 'n2']);
});

test("does not treat a gRPC proxy's own entry as a member list", async () => {
  expect(await listed(['http://127.0.0.1:1'], member(0n, 'proxy'))).toMatchObject([
    { name: '127.0.0.1:1', memberId: null },
  ]);
});
