/* Connects to one address and logs in, with and without TLS in the order that `sslmode` gives. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import pg from 'pg';
import { systemErrorCode } from '#base/errors.ts';
import { connectTls } from '#base/tls-client.ts';
import { databaseMessage } from '#messages/database.ts';
import { isUnreachable, Misconfigured, RefusedConnection } from '../errors.ts';
import { Client } from './client.ts';
import { isExposed, readPassword } from './files.ts';
import type { ConnectionSettings } from './settings.ts';
import { requireTlsFiles, tlsOptions } from './tls.ts';

/** Applies to each address unless `connect_timeout` is set. libpq would wait indefinitely, and never try the next host. */
const CONNECT_TIMEOUT_MS = 5_000;
const MAX_TIMER_MS = 2 ** 31 - 1;
const SSL_REQUEST = Buffer.from([0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f]);

export interface Endpoint {
  /** The name to look for in the certificate and in the password file. */
  name: string;
  port: number;
  address: { path: string } | { host: string; port: number };
}

type Encryption = 'none' | 'offered' | 'required';

const ATTEMPTS: Readonly<Record<string, readonly Encryption[]>> = {
  disable: ['none'],
  allow: ['none', 'required'],
  prefer: ['offered', 'none'],
};

export async function logIn(settings: ConnectionSettings, endpoint: Endpoint): Promise<Client> {
  const mode = 'path' in endpoint.address ? 'disable' : settings.sslmode;
  if (mode !== 'disable') requireTlsFiles(settings);
  const errors: unknown[] = [];
  for (const encryption of ATTEMPTS[mode] ?? ['required']) {
    const attempt = new Attempt(settings, endpoint);
    try {
      return await attempt.run(encryption);
    } catch (error) {
      errors.push(error);
      if (!attempt.mayDependOnEncryption(encryption, error)) break;
    }
  }
  // pg_hba.conf often allows only one of the attempts, and then the error of that one is the cause.
  const isFromServer = (error: unknown) => error instanceof pg.DatabaseError;
  const causes = errors.filter((error) => !(isFromServer(error) && /pg_hba/.test(error.message)));
  throw causes.find(isFromServer) ?? causes[0] ?? errors[0];
}

class Attempt {
  readonly #settings: ConnectionSettings;
  readonly #endpoint: Endpoint;
  #socket: Socket;
  #client: Client | undefined;
  #usesTls = false;

  constructor(settings: ConnectionSettings, endpoint: Endpoint) {
    this.#settings = settings;
    this.#endpoint = endpoint;
    this.#socket = connect({
      ...endpoint.address,
      noDelay: true,
      keepAlive: Number(settings.keepalives ?? 1) !== 0,
      keepAliveInitialDelay: Math.max(0, Number(settings.keepalives_idle ?? 0)) * 1_000,
    }).on('error', () => {});
  }

  async run(encryption: Encryption): Promise<Client> {
    const givenMs = Math.min(Number(this.#settings.connect_timeout) * 1_000, MAX_TIMER_MS);
    const timer = setTimeout(
      () => this.#socket.destroy(networkError('ETIMEDOUT', 'the connection timed out')),
      givenMs > 0 ? givenMs : CONNECT_TIMEOUT_MS,
    );
    try {
      await once(this.#socket, 'connect');
      if (encryption !== 'none') await this.#encrypt(encryption);
      this.#client = new Client(this.#socket, this.#settings, () => this.#password());
      await this.#client.connect();
      return this.#client;
    } catch (error) {
      this.#socket.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Returns true if the handshake failed or the server rejected the login, so that the other kind of connection may work. */
  mayDependOnEncryption(encryption: Encryption, error: unknown): boolean {
    if (encryption === 'offered' && !this.#usesTls) return false;
    if (this.#client === undefined) {
      // A server that could not be verified must not get the password in plain text.
      if (this.#settings.sslrootcert) return false;
      return this.#usesTls && systemErrorCode(error) !== 'ETIMEDOUT';
    }
    if (isUnreachable(error)) return false;
    return !this.#client.isAuthenticated && error instanceof pg.DatabaseError;
  }

  async #encrypt(encryption: Encryption): Promise<void> {
    if (this.#settings.sslnegotiation !== 'direct' && !(await this.#offersTls())) {
      if (encryption === 'offered') return;
      throw new Misconfigured(databaseMessage('noTls'), databaseMessage('enableTls'));
    }
    this.#usesTls = true;
    const { name } = this.#endpoint;
    const options = { ...tlsOptions(this.#settings, name), socket: this.#socket };
    const sendsName = (this.#settings.sslsni ?? '1').startsWith('1');
    this.#socket = connectTls(name, options, { sendsName }).on('error', () => {});
    await once(this.#socket, 'secureConnect');
  }

  async #offersTls(): Promise<boolean> {
    const socket = this.#socket;
    socket.write(SSL_REQUEST);
    const response = await new Promise<string>((resolve, reject) => {
      socket.once('data', (bytes) => resolve(bytes.toString('latin1')));
      socket.once('error', reject);
      socket.once('close', () => reject(networkError('ECONNRESET', 'the connection was closed')));
    });
    // Anything more than one byte is unauthenticated, so it is neither used nor shown.
    if (response === 'S' || response === 'N') return response === 'S';
    throw new RefusedConnection(databaseMessage('notPostgres'), databaseMessage('startDatabase'));
  }

  #password(): string {
    const { password, passfile: file, dbname, user } = this.#settings;
    const { name, port } = this.#endpoint;
    const found = password || readPassword(file, [name, String(port), dbname, user]);
    if (found) return found;
    throw new Misconfigured(
      databaseMessage('passwordRequired'),
      isExposed(file)
        ? databaseMessage('protectPassfile', { file })
        : databaseMessage('addPassword'),
    );
  }
}

function networkError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}
