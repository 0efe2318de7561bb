// @module-tag integration
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { systemBundle } from '#base/system-bundle.ts';
import { makeCertificate } from '#certificates/certificate.ts';

/** In its own mount namespace, a process can have another file in place of the system's bundle. */
const UNSHARE = ['--map-root-user', '--mount'];
const BUNDLE = systemBundle({});
const canMount =
  spawnSync('unshare', [...UNSHARE, 'mount', '--bind', '/dev/null', BUNDLE ?? '']).status === 0;

/** Connects to its own server before and after it adds that certificate to the bundle, and prints both results. */
const CLIENT = `
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:tls';
import { clientTlsContext } from '${new URL('tls-context.ts', import.meta.url)}';

const { CERT: cert, KEY: key, OWN_BUNDLE } = process.env;
const server = createServer({ cert, key }).listen(0, '127.0.0.1');
await once(server, 'listening');
const attempt = () => {
  const socket = connect(server.address().port, '127.0.0.1', { secureContext: clientTlsContext() });
  return once(socket, 'secureConnect').then(() => 'trusted', () => 'rejected');
};
const before = await attempt();
writeFileSync(OWN_BUNDLE, cert);
console.log(before, await attempt());
process.exit();`;

it.runIf(canMount)(
  "trusts a CA that joins the system's bundle, although SSL_CERT_DIR is set",
  () => {
    const dir = mkdtempSync(join(tmpdir(), 'raftdeck-bundle-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const { certPem: CERT, keyPem: KEY } = makeCertificate({ hosts: ['127.0.0.1'], days: 1 });
    const OWN_BUNDLE = join(dir, 'bundle');
    writeFileSync(OWN_BUNDLE, '');
    const script = 'mount --bind "$OWN_BUNDLE" "$BUNDLE" && "$0" --input-type=module -e "$1"';
    const SSL_CERT_DIR = join(dir, 'none');
    const env = { PATH: process.env.PATH, SSL_CERT_DIR, BUNDLE, OWN_BUNDLE, CERT, KEY };
    const args = [...UNSHARE, 'sh', '-c', script, process.execPath, CLIENT];
    const { stdout, stderr } = spawnSync('unshare', args, { env, encoding: 'utf8' });
    expect(stdout, stderr).toBe('rejected trusted\n');
  },
);
