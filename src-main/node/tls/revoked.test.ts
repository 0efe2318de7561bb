// @module-tag integration
import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { makeCertificate } from '#certificates/certificate.ts';
import { revokedSerials } from '#certificates/revocation-list.ts';
import { revocationList } from '#certificates/testing/revocation-list.ts';
import { serialOf } from './admission.ts';

const authority = makeCertificate({ commonName: 'authority', isAuthority: true, days: 1 });

test('serial numbers are found in PEM and DER, in one list or several', () => {
  const pem = revocationList(authority, [Buffer.of(1), Buffer.of(0, 0x80)]);
  const der = Buffer.from(pem.replace(/-----[^-]+-----|\n/g, ''), 'base64');
  expect(revokedSerials(Buffer.from(pem))).toEqual(new Set(['1', '80']));
  expect(revokedSerials(der)).toEqual(new Set(['1', '80']));
  const more = revocationList(authority, [Buffer.of(0xf6)]);
  expect(revokedSerials(Buffer.from(pem + more))).toEqual(new Set(['1', '80', '-a']));
  expect(revokedSerials(Buffer.from(revocationList(authority, [])))).toEqual(new Set());
});

test('a certificate’s serial number matches its entry', () => {
  const { certPem, serial } = authority;
  const list = revokedSerials(Buffer.from(revocationList(authority, [serial])));
  expect(list.has(serialOf(new X509Certificate(certPem)))).toBe(true);
  const texts = ['-0A', '0', '0102'].map((serialNumber) =>
    serialOf({ serialNumber } as X509Certificate),
  );
  expect(texts).toEqual(['-a', '0', '102']);
});

test('a list may have thousands of entries', () => {
  const serials = Array.from({ length: 5_000 }, (_, i) => Buffer.of(1, i >> 8, i & 0xff));
  expect(revokedSerials(Buffer.from(revocationList(authority, serials))).size).toBe(5_000);
});

test('a file that is not a revocation list is rejected', () => {
  const files = ['', 'nonsense', authority.certPem, '\x30\x03\x30\x01\x30', '\x30\x85\x01'];
  for (const file of files) expect(() => revokedSerials(Buffer.from(file, 'latin1'))).toThrow();
});
