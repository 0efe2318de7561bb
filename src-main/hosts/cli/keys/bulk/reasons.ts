/** Explains connection failures whose TLS error is unhelpful, and names the flag that fixes them. */

import { CodedError } from '#base/errors.ts';
import type { AccessInput, EndpointProblem, EndpointTest } from '#contract/clusters/profiles.ts';
import { productOf } from '#contract/clusters/store-address.ts';
import { CallError, type ContractClient } from '#hosts/control/client.ts';
import { ExplainedDenial } from '../denial-hint.ts';

const REASONS: Partial<Record<EndpointProblem, [message: string, hint: string]>> = {
  tlsExpected: ['requires TLS', 'use an https:// address'],
  plainExpected: ['does not use TLS', 'use an http:// address'],
  untrusted: [
    'has a certificate that is not trusted',
    'pass the CA certificate that signed it: --cacert FILE',
  ],
  wrongName: [
    'has a certificate for another name',
    'use an address that the certificate lists, or save the connection with --server-name NAME',
  ],
  expired: ['has an expired certificate', "renew the server's certificate"],
  notYetValid: ['has a certificate that is not valid yet', 'check the clocks of both machines'],
  certificateDemanded: [
    'requires a client certificate',
    'pass a certificate and its key: --cert FILE --key FILE',
  ],
  certificateRefused: [
    'rejected the client certificate',
    'it must be valid and signed by a CA that the server trusts',
  ],
};

/** Returns the fix for a failed test of an endpoint, if a flag provides it. */
export function flagHint(problem: EndpointProblem | null): string | undefined {
  return problem === null ? undefined : REASONS[problem]?.[1];
}

/** Describes a failed test of an endpoint, if its cause is a TLS setting. */
export function tlsMistakeOf({
  endpoint,
  problem,
  error,
}: EndpointTest): { message: string; hint: string } | undefined {
  const reason = problem === null ? undefined : REASONS[problem];
  if (reason === undefined) return undefined;
  const [cause, hint] = reason;
  return { message: `${endpoint.replace(/^https?:\/\//, '')} ${cause}: ${error}`, hint };
}

/** Returns a more specific error if a probe of the endpoints finds one, and otherwise `error`. */
export async function reasonOf(
  error: unknown,
  address: AccessInput,
  client: ContractClient,
): Promise<unknown> {
  if (!(error instanceof CodedError) || error instanceof ExplainedDenial) return error;
  // The app has named what the role forbids.
  if (error instanceof CallError && error.messageId?.startsWith('users.')) return error;
  // The hints below name etcd's flags and schemes, and the drivers have their own.
  if (address.endpoints.some(productOf)) return error;
  const hint = hintFor(error, address);
  if (hint !== null) return new CodedError(error.code, error.message, { cause: error, hint });
  if (error.code !== 'Unavailable') return error;
  const tests = await client.call('clusters.testEndpoints', address).catch(() => []);
  const mistake = tests.map(tlsMistakeOf).find(Boolean);
  if (mistake === undefined) return error;
  return new CodedError(error.code, mistake.message, { cause: error, hint: mistake.hint });
}

/** Returns a hint for errors whose fix on the command line differs from the fix in the app. */
function hintFor({ code, message }: CodedError, { tls, user }: AccessInput): string | null {
  if (code === 'Unauthenticated') {
    return 'pass a valid user in --user, or in ETCDCTL_USER and ETCDCTL_PASSWORD unless a variable names another cluster';
  }
  if (code === 'FailedPrecondition' && /passphrase/.test(message)) {
    return 'set RAFTDECK_KEY_PASSPHRASE';
  }
  if (code !== 'PermissionDenied' || user !== undefined || tls?.cert === undefined) return null;
  return 'etcd uses the common name of the client certificate as the user; grant that user a role, or log in with --user';
}
