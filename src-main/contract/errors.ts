import type { MessageRef } from '#base/message.ts';

/** The error codes that the main process sends to clients. Clients should test the code, never the message. */
export const CONTRACT_ERROR_CODES = [
  'InvalidArgument',
  'NotFound',
  'AlreadyExists',
  'Conflict',
  'FailedPrecondition',
  'Unavailable',
  'NoLeader',
  'NoSpace',
  'Compacted',
  'TooLarge',
  'PermissionDenied',
  /** The cluster is guarded. Repeat the call with the cluster's name as `confirm`. */
  'Unconfirmed',
  /** A replay of the history could exhaust etcd's memory. Only a request whose `ifExpensive` is `refuse` or `copy` fails with it. */
  'Expensive',
  'Unauthenticated',
  'Timeout',
  'Cancelled',
  'PortInUse',
  'DataDir',
  'Unsupported',
  'Internal',
] as const;
export type ContractErrorCode = (typeof CONTRACT_ERROR_CODES)[number];

/** What became of a write that failed. A write with the outcome 'unknown' may also be partly applied. */
export type WriteOutcome = 'notApplied' | 'applied' | 'unknown';

/** An error as clients receive it: what failed and, if known, the next step. */
export interface ContractError {
  code: ContractErrorCode;
  message: string;
  hint?: string;
  /**
   * Never derive it from `code`. It is absent for reads, and if a change to
   * local processes or files was rejected with a message that describes their state.
   */
  outcome?: WriteOutcome;
  /** Ids and parameters for translation. They are absent for text from elsewhere, such as etcd's own errors. */
  messageRef?: MessageRef;
  hintRef?: MessageRef;
}
