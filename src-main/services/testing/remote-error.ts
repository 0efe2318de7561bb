import type { ContractErrorCode } from '#contract/errors.ts';
import { RemoteError } from '#remote/errors.ts';

/** Returns the error of a request that had no effect. */
export function remoteError(code: ContractErrorCode, message = 'injected failure'): RemoteError {
  const rule = { code, outcome: 'refused', elsewhere: false, endpoint: '' } as const;
  return new RemoteError(rule, message);
}
