import type { MessageRef } from '../base/message.ts';

/** The error codes that the main process sends to clients. Programs should test the code, never the message. */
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
  /** The cluster is guarded: the same again with its name as `confirm`. */
  'Unconfirmed',
  'Unauthenticated',
  'Timeout',
  'Cancelled',
  'PortInUse',
  'DataDir',
  'Unsupported',
  'Internal',
] as const;
export type ContractErrorCode = (typeof CONTRACT_ERROR_CODES)[number];

/** How an error crosses: what happened, and what to do where we know it. */
export interface ContractError {
  code: ContractErrorCode;
  message: string;
  hint?: string;
  /** Ids and parameters for translation. They are absent for text from elsewhere, such as etcd's own errors. */
  messageRef?: MessageRef;
  hintRef?: MessageRef;
}
