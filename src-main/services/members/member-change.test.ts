/** Tests membership changes that are temporarily rejected or get no response. */
import { describe, expect, it } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type Outcome, RemoteError, withUnknownOutcome } from '#remote/errors.ts';
import { MemberChanger } from './member-change.ts';

const report = (
  message: string,
  outcome: Outcome,
  code: 'Timeout' | 'Unavailable' = 'Unavailable',
) => new RemoteError({ code, outcome, elsewhere: true, endpoint: 'a' }, message);
const UNHEALTHY = report('unhealthy cluster', 'refused');
const LOST = report('a did not answer MemberAdd in time', 'unknown', 'Timeout');
const EXISTS = report('Peer URLs already exists', 'refused');
const added = { ID: 7n, peerURLs: ['http://a:1'], isLearner: true } as Member;

/** Returns the responses in order, and throws those that are errors. The last response repeats. */
function inTurn<T>(...answers: (T | Error)[]) {
  let asked = 0;
  const ask = async (): Promise<T> => {
    const answer = answers[Math.min(asked, answers.length - 1)];
    asked += 1;
    if (answer instanceof Error) throw answer;
    return answer as T;
  };
  return { ask, count: () => asked };
}

function changer(...lists: (Member[] | Error)[]) {
  const list = inTurn(...lists);
  const read = async () => ({ members: await list.ask() });
  const etcd = { endpoints: ['a'], memberList: read, memberListAt: read };
  return new MemberChanger(etcd as unknown as EtcdConnection, new FakeClock({ autoAdvance: true }));
}

const doneBy = (members: readonly Member[]) => members.find(({ ID }) => ID === 7n)?.ID;

describe('a membership change', () => {
  it('is retried while the cluster is unhealthy, and reports the reason for waiting', async () => {
    const reasons: (string | null)[] = [];
    const answers = inTurn<bigint>(UNHEALTHY, UNHEALTHY, 7n);
    const tested = changer([]);
    const make = () => {
      reasons.push(tested.waiting);
      return answers.ask();
    };
    expect(await tested.run({ make, doneBy })).toBe(7n);
    expect(reasons).toEqual([null, 'peers', 'peers']);
    expect(tested.waiting).toBeNull();
  });

  it('eventually fails if the cluster stays unhealthy, and names the requirement', async () => {
    const make = inTurn<bigint>(UNHEALTHY).ask;
    await expect(changer([]).run({ make, doneBy })).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('connected for five seconds'),
    });
  });

  it('is not repeated after a lost response if the member list shows that it was applied', async () => {
    const answers = inTurn<bigint>(LOST, EXISTS);
    expect(await changer(LOST, [added]).run({ make: answers.ask, doneBy })).toBe(7n);
    expect(answers.count()).toBe(1);
  });

  it('succeeds if the retry reveals that the first attempt was applied', async () => {
    const answers = inTurn<bigint>(LOST, EXISTS);
    expect(await changer([], [added]).run({ make: answers.ask, doneBy })).toBe(7n);
    expect(answers.count()).toBe(2);
  });

  it('fails immediately with AlreadyExists if the first attempt is rejected', async () => {
    const answers = inTurn<bigint>(EXISTS, 7n);
    const refused = changer([added]).run({ make: answers.ask, doneBy });
    await expect(refused).rejects.toMatchObject({ code: 'AlreadyExists' });
    expect(answers.count()).toBe(1);
  });

  it('fails immediately on a rejection that has the code Unknown', async () => {
    const details = 're-configuration failed due to not enough started members';
    const answers = inTurn<bigint>(withUnknownOutcome(report(details, 'unknown')), 7n);
    const error = await changer([])
      .run({ make: answers.ask, doneBy })
      .catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('have ever started'),
      hint: expect.stringContaining('added but never started'),
    });
    expect(String(error)).not.toContain('applied');
    expect(answers.count()).toBe(1);
  });

  it('does not wait long for members that are down, and names them', async () => {
    const answers = inTurn<bigint>(UNHEALTHY);
    const change = { make: answers.ask, doneBy, missing: () => ['n3'] };
    await expect(changer([]).run(change)).rejects.toMatchObject({
      code: 'FailedPrecondition',
      message: expect.stringContaining('members are unreachable: n3'),
    });
    expect(answers.count()).toBeLessThan(15);
  });

  it('retries reading the member list after a timeout, but not after a refused connection', async () => {
    expect(await changer(LOST, LOST, [added]).members()).toEqual([added]);
    const refused = report('connection refused', 'unsent');
    await expect(changer(refused).members()).rejects.toBe(refused);
  });
});
