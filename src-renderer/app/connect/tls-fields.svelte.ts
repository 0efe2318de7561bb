import type { AccessInput, PemInput, PemView, ProfileView } from '#contract/clusters/profiles.ts';
import {
  readSecretFile,
  type SecretFile,
  writeSecretFile,
} from '#contract/clusters/secret-file.ts';

export const PEM_PARTS = ['ca', 'cert', 'key'] as const;
/** Matches PEM text and base64-encoded files. Any other value is a path. */
const IS_CONTENT = /-----BEGIN |^\s*(LS0tLS1CRUdJTi|MII)[A-Za-z0-9+/\s]{100}/;
const SERVER_NAME = /^[A-Za-z0-9._:-]{1,253}$/;

/** A certificate or key, given as a path, a Kubernetes Secret or its content. */
export class PemField {
  text = $state('');
  /** True if the saved connection has pasted content, which the renderer never receives. */
  isStored = $state(false);
  readonly isGiven = $derived(this.isStored || this.text.trim() !== '');
  /** True if the content itself is stored, rather than a reference to it. */
  readonly isSecret = $derived(this.isStored || IS_CONTENT.test(this.text));

  load(view: PemView | null): void {
    this.isStored = view?.kind === 'kept';
    this.text = view?.kind === 'file' ? view.path : '';
    if (view?.kind === 'secret') this.text = writeSecretFile(view);
  }

  forget(): void {
    this.isStored = false;
  }

  /** Loads a file's content. A binary file such as PKCS#12 is encoded as base64. */
  async read(file: Blob): Promise<void> {
    const bytes = new Uint8Array(await file.arrayBuffer());
    const text = new TextDecoder().decode(bytes);
    this.text = text.includes('-----BEGIN ') ? text : bytes.toBase64();
  }

  input(): PemInput | undefined {
    const text = this.text.trim();
    if (text === '') return this.isStored ? { kind: 'kept' } : undefined;
    const file = readSecretFile(text);
    if (file !== null) return { kind: 'secret', ...file };
    return IS_CONTENT.test(text) ? { kind: 'pem', pem: this.text } : { kind: 'file', path: text };
  }
}

/** Returns a field's text after a Kubernetes Secret was suggested for it. A typed value is kept. */
export function withSuggestion(text: string, file: SecretFile | null): string {
  if (text !== '' && readSecretFile(text) === null) return text;
  return file === null ? '' : writeSecretFile(file);
}

/** The certificates and TLS options of the connection form. */
export class TlsFields {
  readonly ca = new PemField();
  readonly cert = new PemField();
  readonly key = new PemField();
  passphrase = $state('');
  /** True if an empty `passphrase` keeps the saved passphrase. */
  keepsPassphrase = $state(false);
  serverName = $state('');
  skipVerify = $state(false);

  readonly hasCertificates = $derived(PEM_PARTS.some((part) => this[part].isGiven));
  readonly hasSecrets = $derived(PEM_PARTS.some((part) => this[part].isSecret));
  readonly serverNameProblem = $derived(
    this.serverName.trim() !== '' && !SERVER_NAME.test(this.serverName.trim()),
  );

  load(tls: ProfileView['tls']): void {
    for (const part of PEM_PARTS) this[part].load(tls?.[part] ?? null);
    this.keepsPassphrase = tls?.hasPassphrase ?? false;
    this.serverName = tls?.serverName ?? '';
    this.skipVerify = tls?.skipVerify ?? false;
  }

  input(): NonNullable<AccessInput['tls']> {
    const serverName = this.serverName.trim();
    const isStored = this.passphrase === '' && this.keepsPassphrase;
    return {
      ca: this.ca.input(),
      cert: this.cert.input(),
      key: this.key.input(),
      skipVerify: this.skipVerify,
      ...(isStored ? {} : { passphrase: this.passphrase }),
      ...(serverName === '' ? {} : { serverName }),
    };
  }
}
