/* Classifies the errors of the driver and the server. */
import pg from 'pg';
import { CodedError, errorMessage } from '../../base/errors.ts';
import { isNodeError, nodeError } from '../errors.ts';

/** The server was reached but must not be used at present. Callers retry, as for a server that is down. */
export class RefusedConnection extends Error {
  constructor(reason: string, remedy: string) {
    super(`${reason}; ${remedy}`);
  }
}

/** The database's own code; empty for an error of the connection. */
function stateOf(error: unknown): string {
  return error instanceof pg.DatabaseError ? (error.code ?? '') : '';
}

/**
 * Connection errors, cancellations and shutdowns, a server that is read-only or full of connections, timeouts, and the codes
 * with which distributed engines report an ambiguous commit or a failure of one of their servers.
 */
const LOST = /^(?:08...|57...|25006|25P0[34]|53300|40003|58000|XX000)$/;

/**
 * Whether the connection broke, or its server no longer serves writes. Nobody knows then whether a statement that was
 * under way has been done.
 */
export function isLost(error: unknown): boolean {
  if (error instanceof CodedError) return false;
  if (error instanceof RefusedConnection) return true;
  const state = stateOf(error);
  return state === '' ? isOfConnection(error) : LOST.test(state);
}

/** Errors of the disk have codes, too, and so has the end of a client's wish. */
const OF_DISK = /^(?:ENOSPC|EDQUOT|EROFS|EIO)$/;

function isOfConnection(error: unknown): boolean {
  if (!(error instanceof Error) || error.name === 'AbortError') return false;
  const { code, syscall } = error as NodeJS.ErrnoException;
  if (syscall === 'open' || OF_DISK.test(String(code))) return false;
  return 'code' in error || /connection|timeout|not queryable|client/i.test(error.message);
}

/** Another transaction was in the way, and nothing was done: a deadlock, or what an engine refuses instead of waiting. */
export function isConflict(error: unknown): boolean {
  return ['40001', '40P01', '55P03'].includes(stateOf(error));
}

export function isCancelled(error: unknown): boolean {
  return stateOf(error) === '57014';
}

/** Whether a statement failed only because an earlier one in its transaction had failed. */
export function isFollowUp(error: unknown): boolean {
  return stateOf(error) === '25P02';
}

/** By the code of the database, or of the connection. */
const REMEDIES: Readonly<Record<string, string>> = {
  NO_PASSWORD: 'write the password into its address',
  '3D000': 'make it with createdb',
  '28000': 'make that user, or let it in (pg_hba.conf)',
  '28P01': 'correct the password in the URL',
  '42501': 'the user must own the database, or be allowed to create tables there',
  ECONNREFUSED: 'start the database, or correct its address',
  ERR_TLS_CERT_ALTNAME_INVALID: 'use a name that is in its certificate',
};
const UNKNOWN_AUTHORITY = /self-signed|unable to (get|verify)/i;

/** Why a node cannot start, and what to do. What only people can mend is a CodedError: no restart helps. */
export function unusable(error: unknown): unknown {
  if (!(error instanceof Error) || (error instanceof CodedError && !isNodeError(error)))
    return error;
  const code = 'code' in error ? String(error.code) : '';
  const remedy = UNKNOWN_AUTHORITY.test(error.message)
    ? 'add sslrootcert=FILE to its URL, with the certificate of its authority'
    : // The driver has no code for that.
      REMEDIES[/password must be a/.test(error.message) ? 'NO_PASSWORD' : code];
  const said = remedy === REMEDIES.NO_PASSWORD ? 'it wants a password' : error.message;
  const reason = `the database cannot be used: ${said}`;
  const message = remedy === undefined ? reason : `${reason}; ${remedy}`;
  const mayPass = remedy === undefined || code === 'ECONNREFUSED';
  return mayPass
    ? new Error(message, { cause: error })
    : new CodedError('DatabaseUnusable', message, { cause: error });
}

/** What a client is told of an error that is no conflict and no lost connection. */
export function refusalOf(error: unknown): unknown {
  // Disk full, or out of memory on the server.
  return ['53100', '53200'].includes(stateOf(error))
    ? nodeError('NoSpace', errorMessage(error))
    : error;
}
