import { status as GrpcStatus, Metadata } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { toRemoteError, withUnknownOutcome } from './errors.ts';

const context = { endpoint: '10.0.0.1:2379', method: 'Put' };

function serviceError(code: GrpcStatus, details: string) {
  return Object.assign(new Error(`${code}: ${details}`), {
    code,
    details,
    metadata: new Metadata(),
  });
}

const REFUSED =
  'No connection established. Last error: Error: connect ECONNREFUSED 10.0.0.1:2379. Resolution note: ';

describe('toRemoteError', () => {
  it.each([
    [GrpcStatus.UNAVAILABLE, REFUSED, 'Unavailable', 'unsent', true],
    [GrpcStatus.UNAVAILABLE, 'Channel closed before call started', 'Unavailable', 'unsent', true],
    [GrpcStatus.UNKNOWN, 'Received HTTP status code 413', 'TooLarge', 'refused', false],
    [GrpcStatus.UNAVAILABLE, 'Received HTTP status code 502', 'Unavailable', 'unknown', true],
    [GrpcStatus.UNAVAILABLE, 'Received HTTP status code 503', 'Unavailable', 'unknown', true],
    [GrpcStatus.INTERNAL, 'Received RST_STREAM with code 1', 'Unavailable', 'unknown', true],
    [GrpcStatus.UNAVAILABLE, 'Connection dropped', 'Unavailable', 'unknown', true],
    [GrpcStatus.UNAVAILABLE, 'read ECONNRESET', 'Unavailable', 'unknown', true],
    [GrpcStatus.UNAVAILABLE, 'Stream refused by server', 'Unavailable', 'unsent', true],
    [GrpcStatus.UNAVAILABLE, 'etcdserver: no leader', 'NoLeader', 'unsent', true],
    [GrpcStatus.UNAVAILABLE, 'etcdserver: leader changed', 'NoLeader', 'unknown', true],
    [GrpcStatus.UNAVAILABLE, 'etcdserver: request timed out', 'Timeout', 'unknown', true],
    [
      GrpcStatus.DEADLINE_EXCEEDED,
      'Deadline exceeded after 5s,remote_addr=x',
      'Timeout',
      'unknown',
      true,
    ],
    [
      GrpcStatus.RESOURCE_EXHAUSTED,
      'etcdserver: mvcc: database space exceeded',
      'NoSpace',
      'refused',
      false,
    ],
    [
      GrpcStatus.RESOURCE_EXHAUSTED,
      'grpc: received message larger than max (5 vs. 4)',
      'TooLarge',
      'refused',
      false,
    ],
    [
      GrpcStatus.RESOURCE_EXHAUSTED,
      'Attempted to send message with a size larger than 4',
      'TooLarge',
      'unsent',
      false,
    ],
    // This error refers to the response, so the request was executed.
    [
      GrpcStatus.RESOURCE_EXHAUSTED,
      'Received message larger than max (5 vs 4)',
      'TooLarge',
      'unknown',
      false,
    ],
    // The deadline expired on the server, so the server received the request.
    [
      GrpcStatus.DEADLINE_EXCEEDED,
      'etcdserver: context deadline exceeded',
      'Timeout',
      'unknown',
      true,
    ],
    // The first status is from 3.4 and 3.5, the second from 3.6 and later.
    ...([GrpcStatus.UNAVAILABLE, GrpcStatus.FAILED_PRECONDITION] as const).flatMap(
      (status) =>
        [
          [
            status,
            'etcdserver: rpc not supported for learner',
            'FailedPrecondition',
            'unsent',
            true,
          ],
          [status, 'etcdserver: not capable', 'Unavailable', 'unsent', true],
          [status, 'etcdserver: not leader', 'NoLeader', 'unsent', true],
        ] as const,
    ),
    [GrpcStatus.UNKNOWN, 'etcdserver: too many requests', 'Unavailable', 'unsent', true],
    [GrpcStatus.UNKNOWN, 'not a primary lessor', 'NoLeader', 'unsent', true],
    [GrpcStatus.UNKNOWN, 'raft proposal dropped', 'Unavailable', 'unsent', true],
    // This error can occur after the proposal.
    [GrpcStatus.UNAVAILABLE, 'etcdserver: server stopped', 'Unavailable', 'unknown', true],
    [
      GrpcStatus.UNKNOWN,
      'etcdserver: re-configuration failed due to not enough started members',
      'FailedPrecondition',
      'refused',
      false,
    ],
    [GrpcStatus.DATA_LOSS, 'etcdserver: corrupt cluster', 'FailedPrecondition', 'refused', false],
    // Defragment, HashKV and Snapshot return this form in 3.4 and 3.5.
    [GrpcStatus.UNKNOWN, 'auth: permission denied', 'PermissionDenied', 'refused', false],
    [GrpcStatus.INVALID_ARGUMENT, 'etcdserver: request is too large', 'TooLarge', 'refused', false],
    [
      GrpcStatus.OUT_OF_RANGE,
      'etcdserver: mvcc: required revision has been compacted',
      'Compacted',
      'refused',
      false,
    ],
    [
      GrpcStatus.OUT_OF_RANGE,
      'etcdserver: mvcc: required revision is a future revision',
      'InvalidArgument',
      'refused',
      false,
    ],
    [GrpcStatus.NOT_FOUND, 'etcdserver: requested lease not found', 'NotFound', 'refused', false],
    [
      GrpcStatus.FAILED_PRECONDITION,
      'etcdserver: lease already exists',
      'AlreadyExists',
      'refused',
      false,
    ],
    [
      GrpcStatus.PERMISSION_DENIED,
      'etcdserver: permission denied',
      'PermissionDenied',
      'refused',
      false,
    ],
    [
      GrpcStatus.INVALID_ARGUMENT,
      'etcdserver: user name is empty',
      'Unauthenticated',
      'refused',
      false,
    ],
    [
      GrpcStatus.INVALID_ARGUMENT,
      'etcdserver: invalid auth management',
      'FailedPrecondition',
      'refused',
      false,
    ],
    [GrpcStatus.UNIMPLEMENTED, 'unknown service', 'Unsupported', 'refused', false],
    [GrpcStatus.CANCELLED, 'Cancelled on client', 'Cancelled', 'unknown', false],
    [GrpcStatus.UNKNOWN, 'who knows', 'Internal', 'unknown', false],
  ] as const)('classifies status %i with "%s"', (code, details, expected, outcome, elsewhere) => {
    const error = toRemoteError(serviceError(code, details), context);
    expect([error.code, error.outcome, error.elsewhere]).toEqual([expected, outcome, elsewhere]);
    expect(error.message).not.toMatch(/^etcdserver|Last error/);
  });

  it.each([
    ['user name is empty', /no user was logged in/, /^Log in with/],
    ['lease already exists', /^this lease already exists/, /another ID/],
  ])('explains "%s" and gives the next step', (details, message, hint) => {
    const rejection = serviceError(GrpcStatus.FAILED_PRECONDITION, `etcdserver: ${details}`);
    const error = toRemoteError(rejection, context);
    expect(error.message).toMatch(message);
    expect(error.hint).toMatch(hint);
  });

  it('omits the timestamp that grpc-js adds to a connection error', () => {
    const details =
      'No connection established. Last error: Session closed (2026-12-26T04:55:50.398Z)';
    const error = toRemoteError(serviceError(GrpcStatus.UNAVAILABLE, details), context);
    expect(error.message).toBe('cannot connect to 10.0.0.1:2379: Session closed');
  });

  it('names the endpoint and suggests checking the node when a connection is refused', () => {
    const error = toRemoteError(serviceError(GrpcStatus.UNAVAILABLE, REFUSED), context);
    expect(error.message).toBe('cannot connect to 10.0.0.1:2379: connection refused');
    expect(error.hint).toContain('Check that the node is running');
  });

  it('points to the Storage view when the quota is reached', () => {
    const details = 'etcdserver: mvcc: database space exceeded';
    const error = toRemoteError(serviceError(GrpcStatus.RESOURCE_EXHAUSTED, details), context);
    expect(error.hint).toContain('Storage view');
  });

  it('reports that a defragmentation on a full disk changed nothing', () => {
    const details = 'write /data/member/snap/db.tmp.3529409769: no space left on device';
    const error = toRemoteError(serviceError(GrpcStatus.UNKNOWN, details), context);
    expect(error.outcome).toBe('refused');
    expect(error.message).toContain('10.0.0.1:2379 was not defragmented');
    expect(error.message).toContain(' member/snap/db.tmp.3529409769 ');
  });

  it('reports that a write without a response may have been applied', () => {
    const lost = toRemoteError(serviceError(GrpcStatus.UNAVAILABLE, 'Connection dropped'), context);
    expect(withUnknownOutcome(lost).message).toMatch(/may or may not have been applied$/);
    expect(withUnknownOutcome(lost).code).toBe('Unavailable');
  });

  it('reports that a write with an oversized response was applied', () => {
    const details = 'Received message larger than max (5 vs 4)';
    const lost = toRemoteError(serviceError(GrpcStatus.RESOURCE_EXHAUSTED, details), context);
    expect(lost.aftermath).toBe('applied');
    expect(withUnknownOutcome(lost).message).toMatch(/too large: .*; the write was applied$/);
  });

  it('maps a non-gRPC error to Internal', () => {
    expect(toRemoteError(new TypeError('x'), context)).toMatchObject({
      code: 'Internal',
      message: 'x',
    });
  });
});
