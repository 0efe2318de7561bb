import { expect, it } from 'vitest';
import { tlsErrorKind } from './tls-errors.ts';

it.each([
  ['certificateAlert', 'tlsv1 alert unknown ca', 'TLSV1_ALERT_UNKNOWN_CA'],
  ['certificateAlert', 'sslv3 alert bad certificate', 'SSLV3_ALERT_BAD_CERTIFICATE'],
  ['certificateAlert', 'tlsv13 alert certificate required', 'TLSV1_ALERT_CERTIFICATE_REQUIRED'],
  ['otherAlert', 'tlsv1 alert protocol version', 'TLSV1_ALERT_PROTOCOL_VERSION'],
  ['notTls', 'wrong version number', 'WRONG_VERSION_NUMBER'],
  ['wrongPassphrase', 'mac verify failure', 'INCORRECT_PASSWORD'],
  ['keyUsage', 'key usage bit incorrect', 'KEY_USAGE_BIT_INCORRECT'],
  [null, 'read ECONNRESET', 'socket hang up'],
])('classifies %s in the spelling of OpenSSL and BoringSSL', (kind, openSsl, boringSsl) => {
  const errors = [
    { message: openSsl },
    { message: boringSsl },
    { code: `ERR_SSL_${boringSsl}`, message: '' },
  ];
  expect(errors.map(tlsErrorKind)).toEqual([kind, kind, kind]);
});
