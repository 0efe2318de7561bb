/** Checks that the key list recovers from many writes. */
import { EtcdConnection } from '#remote/connection.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { startMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { addRemote, expect, goTo, ownApp, test } from '../fixtures.ts';
import { expectCaughtUp, fill, liveWorkloads, startWorkload, write } from './live-writes.ts';

const KEYS = 20_000;
const SECONDS = 2;

test('live rows catch up with 5,000 writes a second', { tag: [inFull.tag, ownApp.tag] }, async ({
  page,
}) => {
  test.skip(!hasEtcd, 'etcd and etcdctl are not on PATH');
  const member = await startMember('etcd', ['--unsafe-no-fsync']);
  const etcd = new EtcdConnection([member.clientUrl], { timeoutMs: 60_000 });
  try {
    await fill(etcd, KEYS);
    await addRemote(page, member.address);
    await goTo(page, 'keys');
    await expect(page.getByTestId('keys-say')).toContainText(KEYS.toLocaleString('en'));
    for (const workload of liveWorkloads(KEYS)) {
      await startWorkload(page, workload);
      await write(etcd, workload.keyOf, SECONDS);
      await expectCaughtUp(page, etcd, workload);
    }
  } finally {
    etcd.dispose();
    await member.dispose();
  }
});
