import { expect, test } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { ExaminationPlan } from '../overview/examination.ts';
import { diagnosisHandlers } from './handlers.ts';

test('compares small databases even if the sample has used up the time', async () => {
  const nodes = ['1', '2', '3'].map((id) => ({
    name: id,
    memberId: id,
    clientUrl: id,
    reach: 'answers',
    isWorking: true,
  }));
  const clock = new FakeClock();
  const openChannel = (url: string) => ({
    async unary(_method: unknown, _request: unknown, { signal }: { signal?: AbortSignal }) {
      clock.advance(2);
      signal?.throwIfAborted();
      return {
        header: { revision: 7, memberId: BigInt(url) },
        hash: url === '2' ? 2 : 1,
        compactRevision: 0,
      };
    },
    dispose() {},
  });
  const recorded: unknown[] = [];
  const diagnosis = { findings: [], checks: [{ id: 'diverged' }] };
  const monitor = {
    examine: (plan: ExaminationPlan) => plan.compare?.(-500),
    overview: () => ({ nodes, diagnosis, clusterIdHex: 'c' }),
    observations: () => ({ members: nodes }),
    recordComparison: async (result: unknown) => recorded.push(result),
  };
  const cluster = { monitor, etcd: { openChannel }, times: { clock }, equipped: async () => {} };
  const { calls } = diagnosisHandlers(() => cluster as never);
  const { signal } = new AbortController();
  const input = { clusterId: 'prod', depth: 'full', withinMs: 17_000 } as const;
  await calls['diagnosis.run'](input, { signal } as never);
  expect(recorded).toMatchObject([{ isEqual: false, minorityIds: ['2'] }]);
});
