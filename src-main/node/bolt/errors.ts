import { CodedError } from '#base/errors.ts';

/** The errors of reading a bbolt file. */
export const BOLT_ERROR_CODES = [
  /** The file is truncated, corrupt or not a bbolt database. Discard anything already read from it. */
  'BoltInvalid',
  /** The file has no bucket of that name. */
  'BoltNoBucket',
] as const;
export type BoltErrorCode = (typeof BOLT_ERROR_CODES)[number];

export function boltInvalid(path: string, what: string): CodedError<BoltErrorCode> {
  return new CodedError('BoltInvalid', `${path} is invalid: ${what}`, {
    hint: 'Take the snapshot again, or copy the file again.',
  });
}

export function noBucket(path: string, name: string): CodedError<BoltErrorCode> {
  return new CodedError('BoltNoBucket', `${path} has no bucket "${name}"`, {
    hint: 'It is a bbolt database, but not an etcd one.',
  });
}
