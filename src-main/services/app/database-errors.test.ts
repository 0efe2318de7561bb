import { expect, test } from 'vitest';
import { remoteMessage } from '#messages/remote.ts';
import { failure } from '../shared/errors.ts';
import { asDatabaseError } from './database-errors.ts';

test('errors name the database instead of the leader, and keep the outcome of a write', () => {
  const cause = 'n1: request timed out';
  const errors = [
    failure('NoLeader', remoteMessage('noLeader'), remoteMessage('noLeaderHint')),
    failure('Timeout', cause, remoteMessage('serverTimeoutHint')),
    failure('Timeout', remoteMessage('writeMaybeApplied', { cause }), 'Check first.'),
  ].map(asDatabaseError);
  const hint = 'The database may be down or overloaded.';
  expect(errors).toMatchObject([
    { code: 'NoLeader', message: 'the database is unreachable', hint },
    { code: 'Timeout', message: cause, hint },
    { message: `${cause}; the write may or may not have been applied`, hint: 'Check first.' },
  ]);
  const other = failure('NotFound', remoteMessage('noLeader'));
  expect(asDatabaseError(other)).toBe(other);
});
