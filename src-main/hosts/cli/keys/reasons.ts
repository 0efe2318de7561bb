/** Why an address failed, where a TLS library's own words would not help, and which flag mends it. */
import { CodedError } from '../../../base/errors.ts';
import type { AccessInput, EndpointProblem } from '../../../contract/clusters/profiles.ts';
import type { ContractClient } from '../../control/client.ts';

const REASONS: Partial<Record<EndpointProblem, [message: string, hint: string]>> = {
  tlsExpected: ['speaks TLS', 'write https:// before the address'],
  plainExpected: ['speaks no TLS', 'write http:// before the address'],
  untrusted: [
    'has a certificate that is not trusted',
    'name the certificate of the authority that signed it: --cacert FILE',
  ],
  wrongName: ['has a certificate for another name', 'use an address that it lists'],
  expired: ['has a certificate that has expired', 'have it renewed'],
  notYetValid: ['has a certificate that is not valid yet', 'compare the clocks'],
  certificateDemanded: [
    'wants a client certificate',
    'name one and its key: --cert FILE --key FILE',
  ],
  certificateRefused: [
    'refused the client certificate',
    'it must be valid, and signed by an authority that the server trusts',
  ],
};

/** `error`, or what a look at the addresses found. */
export async function reasonOf(
  error: unknown,
  address: AccessInput,
  client: ContractClient,
): Promise<unknown> {
  if (!(error instanceof CodedError)) return error;
  const hint = hintFor(error, address);
  if (hint !== null) return new CodedError(error.code, error.message, { cause: error, hint });
  if (error.code !== 'Unavailable') return error;
  const tests = await client.call('clusters.testEndpoints', address).catch(() => []);
  for (const { endpoint, problem, error: said } of tests) {
    const [message, hint] = (problem && REASONS[problem]) ?? [];
    if (message === undefined || hint === undefined) continue;
    const place = endpoint.replace(/^https?:\/\//, '');
    return new CodedError(error.code, `${place} ${message}: ${said}`, { cause: error, hint });
  }
  return error;
}

/** Where the command line has another way out than the app. */
function hintFor({ code, message }: CodedError, { tls, user }: AccessInput): string | null {
  if (code === 'Unauthenticated') {
    return 'pass a valid user in --user, or in ETCDCTL_USER and ETCDCTL_PASSWORD';
  }
  if (code === 'FailedPrecondition' && /passphrase/.test(message)) {
    return 'set RAFTDECK_KEY_PASSPHRASE';
  }
  if (code !== 'PermissionDenied' || user !== undefined || tls?.cert === undefined) return null;
  return 'etcd takes the name in the client certificate as the user: give that one a role, or sign in with --user';
}
