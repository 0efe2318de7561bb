import { expect, test } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { CALLS } from '#contract/calls.ts';
import type { Calls } from '#contract/define.ts';
import { STREAMS } from '#contract/streams.ts';
import { KVService, LeaseService } from '#proto/etcd/rpc.ts';
import { type Outcome, RemoteError } from '#remote/errors.ts';
import { trackWrite } from '#remote/write-tracker.ts';
import { failure } from '../shared/errors.ts';
import { RequestOutcome } from './request-outcome.ts';

const DECLARED: Calls = { ...CALLS, ...STREAMS };

function remote(outcome: Outcome): RemoteError {
  return new RemoteError({ code: 'NoLeader', outcome, elsewhere: false, endpoint: 'a' }, 'no');
}

/** Sends a revocation, which succeeds unless `outcome` is given. */
function write(outcome?: Outcome): Promise<unknown> {
  return trackWrite(LeaseService.leaseRevoke, { ID: 1n }, async () => {
    await new Promise((resolve) => setImmediate(resolve));
    if (outcome !== undefined) throw remote(outcome);
    return { header: undefined };
  });
}

function read(outcome: Outcome): Promise<unknown> {
  return trackWrite(KVService.range, {} as never, () => Promise.reject(remote(outcome)));
}

function reword(): never {
  throw failure('FailedPrecondition', 'reworded');
}

async function outcomeOf(name: string, handler: () => Promise<unknown>): Promise<unknown> {
  const request = new RequestOutcome(name, DECLARED[name]?.effect ?? 'read');
  const { outcome } = request.of(await request.track(handler).catch((error: unknown) => error));
  return outcome;
}

const CASES: [title: string, handler: () => Promise<unknown>, outcome: string][] = [
  ['a refused write', () => write('refused'), 'notApplied'],
  [
    'a write that no member received',
    () => write('unsent').catch(() => write('unsent')),
    'notApplied',
  ],
  ['an unanswered read before the write', () => read('unknown'), 'notApplied'],
  ['an unanswered write whose error was reworded', () => write('unknown').catch(reword), 'unknown'],
  [
    'a refused retry of an unanswered write',
    () => write('unknown').catch(() => write('refused')),
    'unknown',
  ],
  ['a refused read after a write', () => write().then(() => read('refused')), 'unknown'],
  [
    'a refusal while another write is in flight',
    () => Promise.all([write(), read('refused')]),
    'unknown',
  ],
  ['a bug', () => Promise.reject(new TypeError('a bug')), 'unknown'],
];

test.each(CASES)('the outcome of %s', async (_title, handler, outcome) => {
  expect(await outcomeOf('leases.revoke', handler)).toBe(outcome);
});

test('concurrent requests have separate outcomes', async () => {
  const outcomes = CASES.map(([, handler]) => outcomeOf('leases.revoke', handler));
  expect(await Promise.all(outcomes)).toEqual(CASES.map(([, , outcome]) => outcome));
});

test('a change to processes is never reported as not applied once it has started', async () => {
  expect(await outcomeOf('nodes.restart', async () => reword())).toBeUndefined();
  const wrapped = new CodedError('Unavailable', 'wrapped', { cause: remote('unknown') });
  expect(await outcomeOf('members.add', () => Promise.reject(wrapped))).toBe('unknown');
});

test('a cancelled write is unknown, because its handler may still be running', () => {
  const request = new RequestOutcome('keys.put', 'write');
  const cancelled = failure('Cancelled', 'cancelled');
  expect(request.of(cancelled, true)).toEqual({ outcome: 'notApplied' });
  request.track(() => {});
  expect(request.of(cancelled, true)).toEqual({ outcome: 'unknown' });
});
