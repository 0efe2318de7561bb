/** Narrows a broad cause to the reason that its line states. */
import type { CauseId, ReasonId } from '#contract/startup/verdict.ts';
import { anyOf } from './rule.ts';

/** The first match counts. A pattern only sees lines that already have the cause, so it can be short. */
export const REASONS: Partial<Record<CauseId, [ReasonId, RegExp][]>> = {
  'discovery-unusable': [
    ['discovery-waiting', /waiting for (?:\d+ )?more/],
    [
      'discovery-registered',
      /has previously registered|member has been registered|could not find va\w+ cluster conf|found duplicate id/,
    ],
    ['discovery-duplicate-name', /duplicated? name/],
    ['discovery-full', /cluster (?:is )?full/],
    ['discovery-token-unknown', /size key|token not found/],
    ['discovery-srv', /\bSRV\b|dns lookup errors|from DNS for/],
    [
      'discovery-unreachable',
      /too many retries|error connecting to|connection to \S+ timed out|connect(?:ing to)? discovery service/,
    ],
  ],
  'join-refused': [
    ['learner-pending', /too many learner/],
    [
      'voters-unreachable',
      /unhealthy cluster|not enough started|not (?:been )?(?:fully )?connected|(?:cluster|is) not healthy/,
    ],
  ],
  'initial-cluster': [
    ['peer-url-differs', /but missing from|must include|do not match in|different advertised| != /],
    ['name-unlisted', /couldn't find local name/],
  ],
  'name-unresolved': [['dns-unreachable', /lookup \S+ on \S+ (?:dial|read|write) (?:udp|tcp) /]],
  'launch-failed': [
    ['executable-format', /exec format error|cannot execute binary file/],
    ['service-user', /at step (?:USER|GROUP)|status=21[67]\//],
    ['working-directory', /at step CHDIR|status=200\//],
    ['environment-file', /Failed to load environment files/],
    [
      'program-missing',
      /executable file not found|command not found|(?:at step EXEC spawning|locate executable) \S+ No such file|bin\/etcd"?: (?:no such file|not found)/,
    ],
    [
      'mount-failed',
      /mount source path|invalid mount config|MountVolume|Mounts denied|PersistentVolumeClaims/,
    ],
  ],
  'permission-denied': [
    ['port-permission', /listen tcp\S* \S+ bind: /],
    ['data-mode', /without desired file perm/],
    ['certificate-permission', /open \S+\.(?:crt|pem|key|cert|cer): /],
    ['data-permission', /data dir|member[/\\](?:wal|snap)|(?:member|snapshot|WAL) directory/],
  ],
  'flag-invalid': [
    ['bootstrap-conflict', /multiple discovery or bootstrap/],
    ['listen-host-name', /expected IP in URL for binding/],
    ['advertise-missing', /advertise-client-urls is required/],
    [
      'url-malformed',
      /URL (?:scheme must be|address does not have|must not contain)|missing port in address|too many colons/,
    ],
    ['stray-argument', /is not a valid flag/],
    ['config-syntax', /converting YAML to JSON|yaml: line \d/],
  ],
  'certificate-file': [
    ['certificate-missing', /no such file|system cannot find/],
    ['key-mismatch', /does not match public key/],
    ['certificate-unset', /KeyFile and CertFile|key\/cert .* must be provided/],
  ],
  'certificate-expired': [
    ['certificate-not-yet-valid', /current time \S+ is before/],
    ['certificate-past-expiry', /current time \S+ is after/],
  ],
  'certificate-not-allowed': [
    ['client-certificate-absent', /didn't provide a cert/],
    ['certificate-revoked', /serial \w+ revoked/],
    ['certificate-name-refused', /authentication failed/],
  ],
  'version-change': [
    ['downgrade', /invalid downgrade|cannot be downgraded|cannot downgrade storage/],
    ['newer-entry', /not implemented/],
  ],
  'server-mismatch': [
    ['server-settings', /configuration value mismatch/],
    ['server-files', /newer than datastore/],
  ],
  'restore-failed': [
    ['snapshot-missing', /path does not exist|no snapshot|no etcd restore path/],
    ['snapshot-hash', /missing hash|expected sha256/],
  ],
  'peers-unreachable': [
    ['peer-refuses', /(?:connection|actively) refused/],
    ['peer-no-route', /no route to host|(?:network|host) is (?:unreachable|down)/],
    ['peer-silent', /dial tcp \S+ (?:\w+: )?(?:i\/o timeout|connection timed out)/],
  ],
  'data-lost': [
    ['already-bootstrapped', /already been boot/],
    ['entries-lost', /tocommit|raft log corrupted/],
    ['files-deleted', /no such file/],
  ],
  'member-list-mismatch': [
    ['member-count', /count is unequal/],
    ['peer-url-unlisted', /unmatched member|no match found|no member with the peer/],
  ],
  'wal-damaged': [
    ['wal-checksum', /crc mismatch/],
    ['wal-missing', /wal: file (?:not found|sequence)/],
  ],
  'tls-mismatch': [
    [
      'tls-required',
      /rejected connection|handshake error from|HTTP request to an HTTPS|malformed HTTP/,
    ],
    [
      'tls-unexpected',
      /gave HTTP response|bogus greeting|(?:health check|prober|Get |handshake failed).{0,300}(?:first record|oversized)/,
    ],
  ],
  'data-dir-unusable': [
    ['data-dir-occupied', /to be empty|DirAvailable|" (?:not empty|exists)/],
    ['wal-mount-point', /(?:unlinkat|rename) .{0,300}resource busy/],
  ],
  'data-locked': [['lock-held', /already locked|has locked|temporarily unavailable/]],
  'stopped-by-signal': [['probe-failed', /failed \w+ probe/]],
};

export function findReason(cause: CauseId, message: string): ReasonId | null {
  return REASONS[cause]?.find(([, pattern]) => anyOf(pattern).test(message))?.[0] ?? null;
}
