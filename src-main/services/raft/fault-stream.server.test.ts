import { expect, it, onTestFinished } from 'vitest';
import { FaultSet } from '#proto/raftdeck/inspect.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { startMember } from '#test/support/cluster.ts';
import { watchFaults } from './fault-stream.ts';

async function watch(...flags: string[]) {
  const member = await startMember('raftdeck', flags);
  const etcd = new EtcdConnection([member.clientUrl]);
  const abort = new AbortController();
  onTestFinished(() => {
    abort.abort();
    etcd.dispose();
    return member.dispose();
  });
  return { member, etcd, faults: watchFaults(etcd, member.clientUrl, abort.signal) };
}

it("streams a node's faults, their injection and their expiry, and lets the node stop", async () => {
  const { member, etcd, faults } = await watch('--experimental-fault-lab');
  const nextPeers = async () => (await faults.next()).value?.links.map(({ peer }) => peer);
  expect(await nextPeers()).toEqual([]);
  const brief = FaultSet.fromPartial({ links: [{ peer: 7n, delayMs: 1 }], durationMs: 1 });
  await etcd.setFaults(member.clientUrl, brief);
  expect(await nextPeers()).toEqual([7n]);
  expect(await nextPeers()).toEqual([]);
  await member.kill('SIGTERM');
  expect(await nextPeers().catch(() => undefined)).toBe(undefined);
});

it('fails with Unsupported if the node lacks the call', async () => {
  const { faults } = await watch();
  await expect(faults.next()).rejects.toMatchObject({ code: 'Unsupported' });
});
