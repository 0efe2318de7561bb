/** Names the step at which ssh failed: reaching the host, its key, the login, forwarding, or the port behind it. */
import type { CodedError } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { remoteMessage } from '#messages/remote.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { isSocketPath } from '../endpoint.ts';
import { failure } from '../failure.ts';
import { LoginRejected } from '../retry-policy.ts';
import { PortUnreachable } from '../tunnels/tunnel.ts';

/** The output of -v. */
const VERBOSE = /^(debug\d|OpenSSH_|Authenticated |Transferred:|Bytes per second).*$/gm;
/** Lines that only follow from an earlier line, or that are no errors. */
const NOISE =
  /^Warning: Permanently added|UNKNOWN port 65535|^kex_exchange_identification|^stdio forwarding failed|^Connection to .* closed/;
/** The connection to the SSH host itself ended before the login, directly or behind a jump host. */
const HOST_UNREACHABLE =
  /Could not resolve hostname|connect to host|UNKNOWN port 65535|kex_exchange_identification|banner exchange/;
const LOGIN_REJECTED = /Permission denied|Too many authentication failures/;

/** `output` is what ssh and its master process have printed since the connection was requested. */
export function sshFailure(output: string, host: string, address: string): CodedError {
  const log = output.replace(VERBOSE, '');
  const lines = log.split('\n').map((line) => line.trim());
  const last = lines.filter((line) => line !== '' && !NOISE.test(line)).at(-1);
  const cause = last ?? lines.find((line) => line !== '') ?? remoteMessage('closed');
  const terminalHint = tunnelMessage('sshFailedHint', { host });
  if (/ENOENT/.test(log))
    return failed(tunnelMessage('sshMissing'), tunnelMessage('sshMissingHint'));
  if (/Host key verification failed/.test(log)) {
    const isChanged = /IDENTIFICATION HAS CHANGED/.test(log);
    const hint = isChanged ? tunnelMessage('sshHostKeyChangedHint') : terminalHint;
    return rejected(
      tunnelMessage(isChanged ? 'sshHostKeyChanged' : 'sshHostKeyUnknown', { host }),
      hint,
    );
  }
  if (LOGIN_REJECTED.test(log)) {
    return rejected(tunnelMessage('sshLoginFailed', { host, cause }), terminalHint);
  }
  if (HOST_UNREACHABLE.test(log)) {
    return failed(tunnelMessage('sshHostUnreachable', { host, cause }), terminalHint);
  }
  // sshd gives the same reason for a missing socket and for one that the user may not open or forward.
  if (isSocketPath(address) && (last === undefined || /open failed|refused by peer/.test(log))) {
    const message = tunnelMessage('sshForwardFailed', { host, address });
    return new PortUnreachable(message, tunnelMessage('sshSocketFailedHint'));
  }
  if (/administratively prohibited/.test(log)) {
    const hint = tunnelMessage('sshForwardForbiddenHint');
    return failed(tunnelMessage('sshForwardForbidden', { host, address }), hint);
  }
  if (/connect failed/.test(log)) {
    const message = tunnelMessage('sshForwardFailed', { host, address });
    return new PortUnreachable(message, tunnelMessage('sshForwardFailedHint'));
  }
  // The user's own master process does not pass on the reason.
  if (/refused by peer|open failed|forwarding failed/i.test(log)) {
    const message = tunnelMessage('sshForwardFailed', { host, address });
    return failed(message, tunnelMessage('sshForwardUnknownHint'));
  }
  return failed(tunnelMessage('sshFailed', { host, cause }), terminalHint);
}

function rejected(message: Text, hint: Text): CodedError {
  return new LoginRejected('Unavailable', message, { hint });
}

function failed(message: Text, hint: Text): CodedError {
  return failure('Unavailable', message, hint);
}
