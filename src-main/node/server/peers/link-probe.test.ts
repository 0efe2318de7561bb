import { expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { PeerCall } from '#proto/raftdeck/raft.ts';
import { LinkProbe } from './link-probe.ts';
import { PeerCalls, replyTo } from './peer-calls.ts';

it('counts a lost request as a long round trip, and sends no more meanwhile', async () => {
  const clock = new FakeClock();
  const sent: PeerCall[] = [];
  const calls = new PeerCalls(clock, (_, call) => sent.push(call));
  const observedMs: number[] = [];
  const link = new LinkProbe(calls, clock, (_, ms) => observedMs.push(ms));
  const probing = link.probe(2n);
  clock.advance(30);
  calls.replies(sent.slice(1).map((call) => replyTo(call, { notLeader: true })));
  await link.probe(2n);
  clock.advance(1_970);
  await probing;
  expect(sent).toHaveLength(4);
  expect(observedMs).toEqual([30, 30, 30, 2_000]);
});
