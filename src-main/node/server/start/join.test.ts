import { describe, expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { Member } from '#proto/etcd/rpc.ts';
import { parseNodeFlags } from '../../config.ts';
import type { NodeNetwork } from '../../io.ts';
import { joinCluster } from './join.ts';

const url = (name: string) => `http://${name}:2380`;
const member = (name: string, ID: bigint, at = name) =>
  Member.fromPartial({ ID, name, peerURLs: [url(at)] });

/** Each member's responses, in call order. The last response repeats. */
type Answers = Record<string, (Member[] | 'silent')[]>;

async function join(responses: Answers) {
  const names = [...Object.keys(responses), 'new'];
  const config = parseNodeFlags([
    '--name=new',
    `--listen-peer-urls=${url('new')}`,
    `--initial-advertise-peer-urls=${url('new')}`,
    `--initial-cluster=${names.map((name) => `${name}=${url(name)}`).join()}`,
    '--initial-cluster-state=existing',
  ]);
  if (config === undefined) throw new Error('only help was asked for');
  const clock = new FakeClock({ autoAdvance: true });
  const asked: string[] = [];
  const network = {
    askMembers: async ({ host }: { host: string }) => {
      asked.push(host);
      const list = responses[host] ?? [];
      const response = list.length > 1 ? list.shift() : list[0];
      if (response === undefined || response === 'silent') throw new Error('refused');
      return { clusterId: 7n, members: response };
    },
  } as unknown as NodeNetwork;
  return { asked, joined: await joinCluster(config, { clock, network }, silentLogger) };
}

const self = Member.fromPartial({ ID: 9n, peerURLs: [url('new')] });
const a = member('a', 1n);
const b = member('b', 2n);

describe('a joining node', () => {
  test('uses the response of the first member that lists it', async () => {
    const { asked, joined } = await join({ a: [[a, b, self]], b: [[a, b, self]] });
    expect(joined).toEqual({ clusterId: 7n, memberId: 9n, members: [a, b, self] });
    expect(asked).toEqual(['a']);
  });

  test('tries the next member if one does not respond or does not list it', async () => {
    const others: (Member[] | 'silent')[] = ['silent', [], [a, b]];
    for (const first of others) {
      const { joined } = await join({ a: [first], b: [[a, b, self]] });
      expect(joined.memberId).toBe(9n);
    }
  });

  test('fails on a peer URL conflict only if no other member lists it', async () => {
    const before = member('other', 3n, 'new');
    const { joined } = await join({ a: [[a, before]], b: [[a, b, self]] });
    expect(joined.memberId).toBe(9n);
    await expect(join({ a: [[a, before]], b: [[a, b]] })).rejects.toThrow('belong to member other');
  });

  test('retries until a member lists it, and otherwise fails with a hint', async () => {
    const { asked } = await join({
      a: [
        [a, b],
        [a, b],
        [a, b, self],
      ],
      b: [[a, b]],
    });
    expect(asked).toEqual(['a', 'b', 'a', 'b', 'a']);
    const failed = join({ a: [[a, b]], b: ['silent'] });
    await expect(failed).rejects.toMatchObject({
      code: 'JoinFailed',
      message: `the cluster has no member with the peer URLs ${url('new')}`,
      hint: `Add it first: etcdctl member add new --peer-urls=${url('new')}`,
    });
  });

  test('fails immediately if no member responds', async () => {
    await expect(join({ a: ['silent'], b: ['silent'] })).rejects.toThrow(
      `no member of the cluster responded at ${url('a')},${url('b')}`,
    );
  });
});
