import { expect, test } from 'vitest';
import { systemClock } from '#base/clock.ts';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { freePorts } from '#base/testing/free-ports.ts';
import { Member } from '#proto/etcd/rpc.ts';
import { createStateMachine } from '../../apply/state-machine.ts';
import { MemoryStore } from '../../apply/testing/memory-store.ts';
import { parseNodeFlags } from '../../config.ts';
import type { PeerHandler } from '../../peer/types.ts';
import { systemFiles } from '../../wal/files.ts';
import { systemDisk, systemIo } from '../start/system-io.ts';
import { Peers, type PeersDeps } from './peers.ts';

/** Creates the Peers of a member that has no peers yet. */
function peersOf(
  given: Partial<PeersDeps> & Pick<PeersDeps, 'state'>,
  flags: string[] = [],
): Peers {
  const config = parseNodeFlags(['--name=a', '--data-dir=/nowhere', ...flags]);
  if (config === undefined) throw new Error('no configuration');
  return new Peers({
    config,
    clock: systemClock,
    startMs: 0,
    logger: silentLogger,
    identity: { clusterId: 1n, memberId: 1n },
    loggedUrls: [],
    disk: systemDisk,
    network: systemIo(systemClock).network,
    group: () => {
      throw new Error('not asked for');
    },
    received: () => {},
    membersChanged: () => {},
    handlePeerCall: () => Promise.reject(new Error('not asked')),
    propose: async () => {},
    onFatal: () => {},
    onRemoved: () => {},
    ...given,
  });
}

const newState = () => createStateMachine(new MemoryStore(), systemIo(systemClock));

test("a failure to record the member's removal is fatal, without an unhandled rejection", async () => {
  const { network } = systemIo(systemClock);
  const clock = new FakeClock();
  const unhandled: unknown[] = [];
  const onUnhandled = (error: unknown) => unhandled.push(error);
  process.on('unhandledRejection', onUnhandled);
  const full = new Error('ENOSPC: no space left');
  const files = { ...systemFiles, list: () => Promise.reject(full) };
  let handler: PeerHandler | undefined;
  const fatal = new Promise((resolve) => {
    peersOf({
      state: newState(),
      clock,
      disk: { ...systemDisk, files },
      onFatal: resolve,
      network: {
        ...network,
        open: (peerOptions, given) => {
          handler = given;
          return network.open(peerOptions, given);
        },
      },
    });
  });
  handler?.removed();
  await new Promise((resolve) => setImmediate(resolve));
  // The member keeps running for one election timeout, because the others may still need it.
  clock.advance(10_000);
  expect(await fatal).toBe(full);
  process.off('unhandledRejection', onUnhandled);
  expect(unhandled).toEqual([]);
});

test('reports no membership change for existing members at startup, and a new member once', async () => {
  const state = newState();
  const [port] = await freePorts(1);
  const self = { ID: 1n, name: 'a', peerURLs: [`http://127.0.0.1:${port}`] };
  const alone = {
    voters: [1n],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
  state.bootstrap(alone, [Member.fromPartial(self)], 1, 1);
  let changes = 0;
  const group = () => ({ raft: { isLeader: false } }) as ReturnType<PeersDeps['group']>;
  const peers = peersOf({ state, group, membersChanged: () => changes++ }, [
    `--listen-peer-urls=${self.peerURLs[0]}`,
    `--initial-advertise-peer-urls=${self.peerURLs[0]}`,
    `--initial-cluster=a=${self.peerURLs[0]}`,
  ]);
  await peers.start();
  expect(changes).toBe(0);
  const other = Member.fromPartial({ ID: 2n, name: 'b', peerURLs: ['http://127.0.0.1:1'] });
  state.applyConfChange(2, 1, { ...alone, learners: [2n] }, { ...other, isLearner: true });
  peers.membershipMayHaveChanged();
  peers.membershipMayHaveChanged();
  expect(changes).toBe(1);
  await peers.stop();
});
