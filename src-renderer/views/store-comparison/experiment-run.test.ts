import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { ExperimentRunner } from './experiment-runner.svelte.ts';

const CAS = { id: 'cas-loses', isAlone: false };
const text = { en: 'a', zh: '甲' };
const sent = (call: number) => ({
  kind: 'sent',
  call,
  who: 'a',
  method: 'Put',
  request: 'key=x',
  atMs: call * 10,
});
const answer = (call: number, ok = true) => ({
  kind: 'answer',
  call,
  ok,
  response: 'revision=2',
  atMs: call * 10 + 1_000,
});

function begun() {
  const fake = new FakeClient();
  const runner = new ExperimentRunner(fake.client, 'c1');
  fake.lastStream('clusters.follow').push([summary(), summary({ id: 'c2', name: 'other' })]);
  runner.start(CAS);
  const stream = fake.lastStream('storeComparison.runExperiment');
  const run = runner.runOf('cas-loses');
  if (run === null) throw new Error('no run');
  return { fake, runner, stream, run };
}

describe('ExperimentRun', () => {
  it('pairs requests with their responses, in request order', () => {
    const { stream, run } = begun();
    expect([run.state, stream.input]).toEqual([
      'running',
      { clusterId: 'c1', experiment: 'cas-loses' },
    ]);
    stream.push({ kind: 'begin', cluster: 'dev', prefix: 'p/' });
    stream.push({ kind: 'say', text, params: {}, atMs: 1 });
    for (const item of [sent(1), sent(2), answer(2, false)]) stream.push(item);
    expect(run.steps).toMatchObject([
      { kind: 'say' },
      { kind: 'sent', call: 1, answer: null },
      { kind: 'sent', call: 2, answer: { ok: false } },
    ]);
    stream.push(answer(1));
    expect(run.steps[1]).toMatchObject({ answer: { ok: true } });
    expect([run.begin?.prefix, run.tookMs]).toEqual(['p/', 1_020]);
  });

  it('ends with checks and a verdict', () => {
    const { stream, run } = begun();
    stream.push({ kind: 'check', text, params: {}, held: true });
    stream.push({ kind: 'check', text, params: {}, held: false });
    stream.push({ kind: 'cleanup', keys: 1, leases: 0, left: 0, cluster: null });
    stream.push({ kind: 'verdict', held: false });
    stream.end(null);
    expect(run.checks.map(({ held }) => held)).toEqual([true, false]);
    expect([run.state, run.verdict?.held, run.error]).toEqual(['ended', false, null]);
    expect(run.cleanup?.left).toBe(0);
  });

  it('has no verdict if it failed or was stopped', () => {
    const failed = begun();
    failed.stream.end(new ContractCallError('Unavailable', 'no leader', 'Try again later.'));
    expect([failed.run.state, failed.run.error]).toEqual(['ended', 'No leader. Try again later.']);
    const stopped = begun();
    stopped.run.stop();
    expect([stopped.stream.closed, stopped.run.state]).toEqual([true, 'ended']);
    expect([stopped.run.wasStopped, stopped.run.verdict]).toEqual([true, null]);
  });
});

describe('ExperimentRunner', () => {
  it('does not start an experiment that is already running, but can run it again later', () => {
    const { fake, runner, stream, run } = begun();
    runner.start(CAS);
    expect(
      fake.streams.filter(({ name }) => name === 'storeComparison.runExperiment'),
    ).toHaveLength(1);
    stream.end(null);
    runner.start(CAS);
    expect(runner.runOf('cas-loses')).not.toBe(run);
    runner.start({ ...CAS, id: 'lease-expiry' });
    expect(
      fake.streams.filter(({ name }) => name === 'storeComparison.runExperiment'),
    ).toHaveLength(3);
    runner.dispose();
    expect(fake.streams.every(({ closed }) => closed)).toBe(true);
  });

  it('offers only writable local clusters, and prefers the current one', () => {
    const { fake, runner } = begun();
    const follow = fake.lastStream('clusters.follow');
    expect(runner.cluster?.id).toBe('c1');
    follow.push([
      summary({ id: 'far', kind: 'remote' }),
      summary({ id: 'down', health: 'noQuorum' }),
      summary({ id: 'c2', name: 'other' }),
    ]);
    expect(runner.usable.map(({ id }) => id)).toEqual(['c2']);
    expect(runner.cluster?.id).toBe('c2');
    follow.push([summary({ id: 'far', kind: 'remote' })]);
    expect(runner.cluster).toBeNull();
    runner.start({ ...CAS, id: 'watch-history' });
    expect(runner.runOf('watch-history')).toBeNull();
    // An experiment that has its own cluster can still run.
    runner.start({ id: 'learner', isAlone: true });
    expect(fake.lastStream('storeComparison.runExperiment').input).toEqual({
      experiment: 'learner',
    });
  });
});
