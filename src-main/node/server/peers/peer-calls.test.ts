import { expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { PeerCall_Kind } from '#proto/raftdeck/raft.ts';
import { PeerCalls } from './peer-calls.ts';

test("a peer's exit cancels pending hash requests to it, but no other calls", async () => {
  const calls = new PeerCalls(systemClock, () => {});
  const settled: string[] = [];
  const ask = (name: string, to: bigint, kind: PeerCall_Kind) =>
    calls.ask(to, { kind }, 600_000).then((reply) => settled.push(`${name}: ${reply}`));
  const all = [
    ask('its promotion', 2n, PeerCall_Kind.MEMBER_PROMOTE),
    ask('another hash', 3n, PeerCall_Kind.HASH_KV),
    ask('its hash', 2n, PeerCall_Kind.HASH_KV),
  ];
  calls.processEnded(2n);
  await Promise.race(all);
  expect(settled).toEqual(['its hash: undefined']);
  calls.stop();
  await Promise.all(all);
});
