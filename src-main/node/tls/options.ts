/** A file with the flag that names it, for error messages. */
export interface NamedFile {
  readonly flag: string;
  readonly path: string;
}

export type TlsVersion = 'TLSv1.2' | 'TLSv1.3';

/** The TLS flags for either the client ports or the peer ports. */
export interface TlsOptions {
  readonly cert?: NamedFile | undefined;
  readonly key?: NamedFile | undefined;
  /** Clients must present a certificate from one of these CAs. */
  readonly trustedCa?: NamedFile | undefined;
  readonly revoked?: NamedFile | undefined;
  /** Requires a client certificate. Without `trustedCa`, the system's CAs are used. */
  readonly clientCertAuth: boolean;
  /** If this list is not empty, the other side's certificate must match an entry. */
  readonly allowedCommonNames: readonly string[];
  readonly allowedHostnames: readonly string[];
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  /** The TLS 1.2 cipher suites in OpenSSL's names, or undefined for Node's defaults. */
  readonly ciphers: string | undefined;
  /** If set, a certificate for these hosts is generated on the first start. */
  readonly selfSigned?: SelfSigned | undefined;
}

export interface SelfSigned {
  readonly hosts: readonly string[];
  readonly years: number;
}

/** Returns whether client certificates are required. As in etcd, setting a trusted CA implies that. */
export function requiresCertificates(options: TlsOptions): boolean {
  return options.clientCertAuth || options.trustedCa !== undefined;
}

export interface PeerTlsOptions extends TlsOptions {
  /** The certificate for outgoing connections. The default is the server certificate. */
  readonly ownCert: NamedFile | undefined;
  readonly ownKey: NamedFile | undefined;
  /** Whether a peer's certificate must list the address that the peer connects from. */
  readonly checksAddresses: boolean;
}

/**
 * Returns the name for which an address's certificate must be valid. For a Unix socket, etcd's clients use the file name
 * without a port: `localhost` for unixs://localhost:2379.
 */
export function certifiedName({ host, path }: { host: string; path?: string | undefined }): string {
  if (path === undefined) return host;
  return /(?:^|\/)([\w.-]+)(?::\d+)?$/.exec(path)?.[1] ?? 'localhost';
}
