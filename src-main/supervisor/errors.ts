import { CodedError } from '#base/errors.ts';
import type { Text } from '#base/message.ts';

/** The codes of the supervisor's CodedErrors. Messages name the file, port, node or pid. */
export type SupervisorErrorCode =
  /** A cluster.json is unreadable. The file is not modified. */
  | 'DefinitionCorrupt'
  /** A cluster.json written by a newer version. */
  | 'DefinitionVersion'
  /** The requested names, ports or timing are invalid. */
  | 'DefinitionInvalid'
  | 'ClusterNotFound'
  | 'ClusterExists'
  | 'ClusterRunning'
  | 'NodeNotFound'
  /** The node has no process to act on. */
  | 'NodeNotRunning'
  /** It is unknown whether a process is the node. */
  | 'NodeStateUnknown'
  | 'DataDirForeign'
  | 'DataDirUnwritable'
  | 'DataDirInUse'
  /** The folder is locked by a command that exits when its work is done. */
  | 'DataDirBusy'
  /** The folder is locked by a process on another host, which cannot be checked. */
  | 'DataDirElsewhere'
  | 'PortInUse'
  | 'NoFreePorts'
  /** This machine does not have the address of the cluster's client host. */
  | 'AddressUnavailable'
  /** The given binary is not etcd, or is too old. */
  | 'EngineUnusable'
  | 'RestoreFailed'
  | 'SpawnFailed'
  | 'StopFailed'
  /** The app is shutting down, so nothing is started. */
  | 'SupervisorEnds'
  | 'Unsupported';

export function supervisorError(
  code: SupervisorErrorCode,
  message: Text,
  options?: { hint?: Text | undefined; cause?: unknown },
): CodedError<SupervisorErrorCode> {
  return new CodedError(code, message, options);
}
