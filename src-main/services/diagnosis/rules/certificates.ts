/** Rules about the certificates that a new connection meets. */
import { isDeepStrictEqual } from 'node:util';
import { hasTlsScheme } from '#contract/clusters/address.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { isResponding, notExamined } from './members.ts';
import type { Certificate, MemberObservations, Observations } from './observations.ts';
import { failed, PASSED, type Rule, skipped, type Verdict } from './verdict.ts';

type Member = MemberObservations;

const DAY_MS = 24 * 3_600_000;
const MAX_WARNING_MS = 30 * DAY_MS;
/** Tools that renew short-lived certificates do so after a half or two thirds of the lifetime. */
const WARNING_SHARE = 0.2;

/** Returns for how long before its expiry a certificate is reported. */
function warningMs({ issuedUnixMs, expiresUnixMs }: Certificate): number {
  return Math.min(MAX_WARNING_MS, WARNING_SHARE * Math.max(0, expiresUnixMs - issuedUnixMs));
}

export function isExpiring(certificate: Certificate, unixMs: number): boolean {
  return certificate.expiresUnixMs - unixMs <= warningMs(certificate);
}

function usesTls({ url, advertisedUrls }: Member): boolean {
  return (url === '' ? advertisedUrls : [url]).some(hasTlsScheme);
}

export const certificateExpiry: Rule = (seen) => {
  const ofPeers = seen.members.flatMap((member) => peerVerdicts(seen, member));
  if (!seen.members.some(usesTls))
    return [skipped(null, diagnosisMessage('gap.noTls')), ...ofPeers];
  const verdicts = seen.members.map((member) => {
    const own = serverCertificate(member);
    if (own !== undefined) return expiry(seen, member, own, member.url);
    return isResponding(member)
      ? skipped(member.name, diagnosisMessage('gap.handshake'))
      : notExamined(member);
  });
  return [...verdicts, ...chainVerdicts(seen), ...ofPeers];
};

function serverCertificate({ certificates }: Member): Certificate | undefined {
  return certificates?.find(({ role }) => role === 'server');
}

/** Judges the CAs and this app's own certificate. A CA that only some members present is reported for those. */
function chainVerdicts(seen: Observations): Verdict[] {
  const keyOf = (certificate: Certificate) => JSON.stringify(certificate);
  const all = seen.members.flatMap(({ certificates }) => certificates ?? []);
  const distinct = new Map(
    all.filter(({ role }) => role !== 'server').map((one) => [keyOf(one), one]),
  );
  const read = seen.members.filter(serverCertificate);
  return [...distinct].flatMap(([key, certificate]) => {
    const presenters = read.filter(({ certificates }) => certificates?.map(keyOf).includes(key));
    const isShared = certificate.role === 'client' || presenters.length === read.length;
    if (isShared) return [expiry(seen, null, certificate, null)];
    return presenters.map((member) => expiry(seen, member, certificate, member.url));
  });
}

function peerVerdicts(seen: Observations, member: Member): Verdict[] {
  const { name, peerUrls, peerCertificate, certificates, flags } = member;
  const url = peerUrls.find(hasTlsScheme);
  if (url === undefined) return [];
  // The verdict on its server certificate already reports a member that has no address.
  if (peerCertificate === 'unread' && member.url === '')
    return usesTls(member) ? [] : [notExamined(member)];
  if (peerCertificate === 'unread')
    return [skipped(name, diagnosisMessage('gap.peerCertificates'))];
  if (peerCertificate === 'notRoutable')
    return [skipped(name, diagnosisMessage('gap.peerLoopback'))];
  if (peerCertificate === null) return [skipped(name, diagnosisMessage('gap.peerPort'))];
  const { authorities = [], lacksRoot } = peerCertificate;
  const own = authorities.filter((one) => !certificates?.some((it) => isDeepStrictEqual(it, one)));
  const hasClientCertificate = flags !== 'unread' && flags?.hasPeerClientCertificate;
  return [
    ...[peerCertificate, ...own].map((one) => expiry(seen, member, one, url)),
    ...(lacksRoot ? [skipped(name, diagnosisMessage('gap.peerAuthority'))] : []),
    ...(hasClientCertificate ? [skipped(name, diagnosisMessage('gap.peerClient'))] : []),
  ];
}

function expiry(
  { unixMs }: Observations,
  member: Member | null,
  certificate: Certificate,
  url: string | null,
): Verdict {
  if (!isExpiring(certificate, unixMs)) return PASSED;
  const { role, subject, expiresUnixMs } = certificate;
  const isExpired = expiresUnixMs <= unixMs;
  const days = Math.trunc((expiresUnixMs - unixMs) / DAY_MS);
  const threshold = Math.ceil(warningMs(certificate) / DAY_MS);
  const params = {
    certificate: diagnosisMessage(`certificate.${role}`, { subject }),
    date: `${new Date(expiresUnixMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`,
    days,
    threshold,
  };
  const expires =
    warningMs(certificate) < MAX_WARNING_MS ? 'evidence.expiresShortLived' : 'evidence.expires';
  return failed('certificate-expiry', {
    severity: isExpired ? 'critical' : 'warning',
    member: member?.name ?? null,
    measured: days,
    threshold,
    unit: 'days',
    title: diagnosisMessage(isExpired ? 'title.expired' : 'title.certificate-expiry'),
    summary: diagnosisMessage(isExpired ? 'evidence.expired' : expires, params),
    ...(role === 'peer' && { consequence: diagnosisMessage('consequence.peerCertificate') }),
    facts: { kind: 'certificate', role, subject, url: url || null },
  });
}

export const wrongCertificate: Rule = (seen) => {
  if (!seen.members.some(usesTls)) return [];
  // If no member's certificate is accepted, the connection's own CA or server name is as likely to be wrong.
  const isAnyAccepted = seen.members.some(
    (member) => isResponding(member) && serverCertificate(member),
  );
  return seen.members.map((member) => {
    const { name, url, rejectedCertificate: rejected } = member;
    if (member.reach === 'unseen') return notExamined(member);
    if (rejected === null) {
      if (serverCertificate(member) !== undefined) return PASSED;
      return isResponding(member)
        ? skipped(name, diagnosisMessage('gap.handshake'))
        : notExamined(member);
    }
    if (!isAnyAccepted) return skipped(name, diagnosisMessage('gap.allRejected'));
    const { reason, subject, detail } = rejected;
    return failed('wrong-certificate', {
      severity: 'warning',
      member: name,
      measured: 1,
      threshold: 0,
      unit: 'count',
      summary: diagnosisMessage(`evidence.rejected.${reason}`, { subject, detail, url }),
      facts: { kind: 'certificate', role: 'server', subject, url },
    });
  });
};
