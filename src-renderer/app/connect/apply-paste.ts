// Fills the connection form from pasted text.
import { hasTlsScheme, readSocket } from '#contract/clusters/address.ts';
import type { ConnectionFields } from './connection-fields.svelte.ts';
import type { Field } from './paste/settings.ts';
import { type Pasted, readPasted } from './paste.ts';
import { PEM_PARTS } from './tls-fields.svelte.ts';

/**
 * Replaces everything that the previous paste filled in with the new settings. Fields that neither text mentions keep
 * what was typed. A user is replaced together with its password, and a certificate with its key.
 */
export function applyPaste(fields: ConnectionFields, previous: Pasted, found: Pasted): void {
  const { tunnel, tls, login } = fields;
  const both = [previous, found];
  const covers = (...names: readonly Field[]) => both.some((one) => mentions(one, names));
  if (covers('user', 'password')) {
    login.user = found.user ?? '';
    login.password = found.password ?? '';
  }
  if (covers('ca')) tls.ca.text = found.ca ?? '';
  if (covers('cert', 'key', 'passphrase')) {
    tls.cert.text = found.cert ?? '';
    tls.key.text = found.key ?? '';
    tls.passphrase = found.passphrase ?? '';
  }
  if (covers('timeout')) fields.timeout = found.timeout ?? '';
  if (covers('sshHost')) {
    tunnel.kind = mentions(found, ['sshHost']) ? 'ssh' : 'direct';
    tunnel.sshHost = found.sshHost ?? '';
  }
  tls.skipVerify = found.skipVerify ?? false;
  if (both.some(needsTls)) {
    fields.transport = needsTls(found) || tls.hasCertificates ? 'tls' : 'plain';
  }
  const addresses = found.addresses.join(', ') || (found.domain ?? '');
  fields.setAddresses(covers('addresses', 'domain') ? addresses : fields.addresses);
  // As in etcdctl, certificates also apply to a unix: socket.
  if (needsTls(found) && found.addresses.some(readSocket)) fields.setTransport('tls');
}

/** Takes only the certificates and the key from a text. */
export function pasteCertificates(fields: ConnectionFields, text: string): void {
  const { tls } = fields;
  const found = readPasted(text);
  for (const part of PEM_PARTS) tls[part].text = found[part] ?? tls[part].text;
  if (tls.hasCertificates) fields.transport = 'tls';
}

function mentions(found: Pasted, fields: readonly Field[]): boolean {
  const has = (field: Field) =>
    field === 'addresses' ? found.addresses.length > 0 : found[field] !== undefined;
  return fields.some((field) => has(field) || found.unreadable?.includes(field));
}

function needsTls(found: Pasted): boolean {
  const hasScheme = found.addresses.some(hasTlsScheme);
  return hasScheme || found.skipVerify === true || mentions(found, PEM_PARTS);
}
