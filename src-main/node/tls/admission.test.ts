import { X509Certificate } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { makeCertificate } from '#certificates/certificate.ts';

const resolve = vi.fn(() => Promise.reject(new Error('the resolver failed')));

// Loads a fresh module, because other tests share this process.
vi.resetModules();
vi.doMock('node:dns/promises', () => ({ lookup: resolve, reverse: resolve }));
const { addressRefusal } = await import('./admission.ts');
vi.doUnmock('node:dns/promises');
vi.resetModules();

it.each(['localhost', '*.localhost'])(
  'rejects a peer certificate for %s if DNS fails',
  async (host) => {
    resolve.mockClear();
    const certificate = new X509Certificate(makeCertificate({ hosts: [host], days: 1 }).certPem);
    expect(await addressRefusal(certificate, '127.0.0.1')).toContain('is not for 127.0.0.1');
    expect(resolve).toHaveBeenCalledOnce();
  },
);
