import { expect, it, onTestFinished } from 'vitest';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { etcdctl } from '#remote/testing/etcdctl.ts';
import { addLearner, startMember } from '#test/support/cluster.ts';
import { testEndpoints } from './endpoint-test.ts';

it.runIf(hasEtcd)('does not report a correct password as wrong because of a learner', async () => {
  const voter = await startMember('etcd', ['--bcrypt-cost=4']);
  onTestFinished(() => voter.dispose());
  const learner = await addLearner([voter]);
  onTestFinished(() => learner.dispose());
  etcdctl('--endpoints', voter.clientUrl, 'user', 'add', 'root:secret');
  etcdctl('--endpoints', voter.clientUrl, 'auth', 'enable');
  const settings = { user: { name: 'root', password: 'secret' }, timeoutMs: 30_000 };
  expect(await testEndpoints([learner.clientUrl], settings)).toMatchObject([
    { problem: 'other', error: expect.stringContaining('is a learner') },
  ]);
  const [, ofVoter] = await testEndpoints([learner.clientUrl, voter.clientUrl], settings);
  expect(ofVoter).toMatchObject({ ok: true, problem: null });
});
