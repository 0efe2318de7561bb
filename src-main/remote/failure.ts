import { CodedError } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import type { ContractErrorCode } from '#contract/errors.ts';

/** Creates an error whose code, message and hint reach the contract's clients unchanged. */
export function failure(
  code: ContractErrorCode,
  message: Text,
  hint?: Text,
): CodedError<ContractErrorCode> {
  return new CodedError(code, message, { hint });
}
