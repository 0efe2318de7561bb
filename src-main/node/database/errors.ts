/* Classifies the errors of the driver and the server. */
import pg from 'pg';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { databaseMessage } from '#messages/database.ts';
import { shardingMessage } from '#messages/sharding.ts';
import { isNodeError, nodeError } from '../errors.ts';

/** The server was reached but must not be used at present. Callers retry, as for a server that is down. */
export class RefusedConnection extends Error {
  readonly reason: Text;
  readonly advice: Text;

  constructor(reason: Text, advice: Text) {
    super(`${reason}; ${advice}`);
    this.reason = reason;
    this.advice = advice;
  }
}

/** The connection string does not match the server. A running node retries, but a starting node exits permanently. */
export class Misconfigured extends RefusedConnection {}

/** Returns the SQLSTATE, or an empty string for an error that did not come from the server. */
function stateOf(error: unknown): string {
  return error instanceof pg.DatabaseError ? (error.code ?? '') : '';
}

/**
 * Connection errors, cancellations and shutdowns, a server that is read-only or full of connections, timeouts, and the codes
 * with which distributed engines report an ambiguous commit or a failure of one of their servers.
 */
const LOST = /^(?:08...|57...|25006|25P0[34]|53300|40003|58000|XX000)$/;

/**
 * Returns true if the connection broke or its server no longer accepts writes. The outcome of a statement that was in
 * flight is then unknown.
 */
export function isLost(error: unknown): boolean {
  if (error instanceof CodedError) return false;
  if (error instanceof RefusedConnection) return true;
  const state = stateOf(error);
  return state === '' ? isOfConnection(error) : LOST.test(state);
}

/** Local disk errors have a `code` too, as does AbortError, but they are not connection errors. */
const OF_DISK = /^(?:ENOSPC|EDQUOT|EROFS|EIO)$/;

function isOfConnection(error: unknown): boolean {
  if (!(error instanceof Error) || error.name === 'AbortError') return false;
  const { code, syscall } = error as NodeJS.ErrnoException;
  if (syscall === 'open' || OF_DISK.test(String(code))) return false;
  return 'code' in error || /connection|timeout|not queryable|client/i.test(error.message);
}

/** Returns true for a serialization failure, deadlock or lock timeout. The statement had no effect. */
export function isConflict(error: unknown): boolean {
  return ['40001', '40P01', '55P03'].includes(stateOf(error));
}

/** Returns true if connecting failed for a reason that another host of the same database may not have. */
export function isUnreachable(error: unknown): boolean {
  if (error instanceof RefusedConnection) return !(error instanceof Misconfigured);
  if (error instanceof pg.DatabaseError) return stateOf(error).startsWith('57');
  if (error instanceof CodedError) return false;
  // System errors, such as ECONNREFUSED or EAI_AGAIN. The codes of TLS errors have another form.
  const code = systemErrorCode(error);
  return code === undefined ? isOfConnection(error) : /^E(?:[A-Z]+|AI_\w+)$/.test(code);
}

export function isTooManyConnections(error: unknown): boolean {
  return stateOf(error) === '53300';
}

export function isCancelled(error: unknown): boolean {
  return stateOf(error) === '57014';
}

/** Returns true if a statement failed only because an earlier one in its transaction had failed. */
export function isFollowUp(error: unknown): boolean {
  return stateOf(error) === '25P02';
}

/** Advice by SQLSTATE or system error code. */
const ADVICE: Readonly<Record<string, Text>> = {
  '3D000': databaseMessage('createDatabase'),
  '28000': databaseMessage('createUser'),
  '28P01': databaseMessage('correctPassword'),
  '42501': databaseMessage('grantCreate'),
  ECONNREFUSED: databaseMessage('startDatabase'),
  '53300': databaseMessage('allowConnections'),
  // A prepared statement already exists, or does not exist.
  '42P05': databaseMessage('useSessionMode'),
  '26000': databaseMessage('useSessionMode'),
  CERT_HAS_EXPIRED: databaseMessage('renewCertificate'),
  ENOENT: databaseMessage('startDatabase'),
  ENOTFOUND: databaseMessage('startDatabase'),
  ETIMEDOUT: databaseMessage('startDatabase'),
};

/** Returns Misconfigured if a Citus worker has rejected the coordinator's login, and otherwise the error itself. */
export function explainWorkerLogin<T>(error: T): T | Misconfigured {
  const text = errorMessage(error);
  return stateOf(error) === '08006' && /fe_sendauth|password authentication failed/.test(text)
    ? new Misconfigured(text, shardingMessage('addWorkerPassword'))
    : error;
}

/** Returns the cause of a startup error and, where known, the fix. */
function diagnose(error: Error): { cause: Text; advice: Text | undefined } {
  if (error instanceof RefusedConnection) return { cause: error.reason, advice: error.advice };
  if (/no encryption$|SSL off$/.test(error.message))
    return { cause: error.message, advice: databaseMessage('useTls') };
  const isUnknownCa = /self-signed|unable to (get|verify)/i.test(error.message);
  const advice = isUnknownCa
    ? databaseMessage('addRootCert')
    : ADVICE[systemErrorCode(error) ?? ''];
  return { cause: error.message, advice };
}

/** Explains why a node cannot start. The result is a CodedError if the user must act, so a restart would not help. */
export function unusable(error: unknown): unknown {
  if (!(error instanceof Error) || (error instanceof CodedError && !isNodeError(error)))
    return error;
  const { cause, advice } = diagnose(explainWorkerLogin(error));
  if (advice === undefined) {
    return new Error(String(databaseMessage('unusable', { cause })), { cause: error });
  }
  const message = databaseMessage('unusableWithAdvice', { cause, advice });
  const isExpired = systemErrorCode(error) === 'CERT_HAS_EXPIRED';
  return isUnreachable(error) || isTooManyConnections(error) || isExpired
    ? new Error(String(message), { cause: error })
    : new CodedError('DatabaseUnusable', message, { cause: error });
}

/** Maps an error that is neither a conflict nor a lost connection to the error for the client. */
export function refusalOf(error: unknown): unknown {
  // Disk full, or out of memory on the server.
  return ['53100', '53200'].includes(stateOf(error))
    ? nodeError('NoSpace', errorMessage(error))
    : error;
}
