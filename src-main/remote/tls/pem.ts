/** Parses certificates and keys leniently, because pasted text is often reformatted. */

export interface PemBlock {
  /** The text after BEGIN, such as "CERTIFICATE" or "EC PRIVATE KEY". */
  label: string;
  text: string;
}

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g;
/** Matches base64-encoded PEM or DER, as stored in a Kubernetes Secret or a kubeconfig. */
const ENCODED = /^\s*(LS0tLS1CRUdJTi|MII)[A-Za-z0-9+/\s]+=*\s*$/;
const LINE_CHARS = 64;

/** Decodes a base64-encoded file. Other input is returned unchanged. */
export function decoded(bytes: Buffer): Buffer {
  const text = bytes.toString('latin1');
  return ENCODED.test(text) ? Buffer.from(text, 'base64') : bytes;
}

/** Returns each block in a form that OpenSSL accepts, repairing lost line breaks, indentation and escaped newlines. */
export function pemBlocks(bytes: Buffer): PemBlock[] {
  const text = bytes.toString('latin1');
  const tidy = text.replaceAll('\\n', '\n').replaceAll('\\r', '');
  return [...tidy.matchAll(BLOCK)].map(([, label = '', body = '']) => ({
    label,
    text: `-----BEGIN ${label}-----\n${tidyBody(body)}\n-----END ${label}-----\n`,
  }));
}

function tidyBody(body: string): string {
  // A legacy encrypted key starts with headers that describe its encryption.
  const head = /^\s*((?:[\w-]+:[^\n]*\n\s*)+)/.exec(body)?.[1] ?? '';
  const data = body.slice(body.indexOf(head) + head.length).replace(/\s+/g, '');
  const lines = data.match(new RegExp(`.{1,${LINE_CHARS}}`, 'g')) ?? [];
  const fields = head.split('\n').map((line) => line.trim());
  return [...(head === '' ? [] : [...fields.filter((line) => line !== ''), '']), ...lines].join(
    '\n',
  );
}
