import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import pg from 'pg';
import { errorMessage } from '#base/errors.ts';
import { databaseMessage } from '#messages/database.ts';
import { readMessages } from '../binary.ts';
import { isFollowUp, Misconfigured } from '../errors.ts';
import type { ConnectionSettings } from './settings.ts';

/** The server's requests, by the names that `require_auth` gives their methods. */
const METHODS: Readonly<Record<string, string>> = {
  authenticationCleartextPassword: 'password',
  authenticationMD5Password: 'md5',
  authenticationSASL: 'scram-sha-256',
};

interface ServerMessage {
  name: string;
  mechanisms?: readonly string[];
}

/** The driver's client, on a socket that is already connected and, if need be, encrypted. */
export class Client extends pg.Client {
  /** The server's latest error that was not merely the result of an earlier one. */
  rootCause: unknown;
  isAuthenticated = false;
  /** True once the connection has failed or closed. */
  isBroken = false;
  readonly #settings: ConnectionSettings;
  readonly #socket: Socket;
  /** The method that the client has completed. SCRAM is complete only when the server has proved that it knows the password. */
  #method = 'none';

  constructor(socket: Socket, settings: ConnectionSettings, password: () => string) {
    // The driver would take from the environment whatever is left out.
    super({
      stream: () => socket,
      ssl: false,
      sslnegotiation: 'postgres',
      user: settings.user,
      password,
      enableChannelBinding: socket instanceof TLSSocket && settings.channel_binding !== 'disable',
      // Independent statements share a round trip.
      pipeline: true,
    } as pg.ClientConfig);
    this.#settings = settings;
    this.#socket = socket;
    Object.assign(this.connection, { connect: () => this.#attach(), _connecting: true });
    // An unhandled error event would crash the process. A pending query receives the error as well.
    this.on('error', () => {
      this.isBroken = true;
    });
  }

  /** The driver sends these in the startup message. */
  getStartupConf(): Record<string, string> {
    const { user, dbname: database, application_name, options } = this.#settings;
    return { user, database, application_name, ...(options && { options }) };
  }

  #attach(): void {
    const { connection } = this;
    const socket = this.#socket;
    socket.on('error', (error) => connection.emit('error', error));
    socket.on('close', () => connection.emit('end'));
    socket.once('data', (first: Buffer) => {
      readMessages(socket, (message) => this.#receive(message));
      try {
        socket.emit('data', first);
      } catch (error) {
        // The parser throws for an authentication method that it does not know, such as GSSAPI.
        this.#refuse(new Misconfigured(errorMessage(error), databaseMessage('usePasswordLogin')));
      }
    });
    process.nextTick(() => connection.emit('connect'));
  }

  #receive(message: ServerMessage): void {
    if (!this.isAuthenticated) {
      if (this.#socket.destroyed) return;
      const refusal = this.#checkLogin(message);
      if (refusal !== undefined) {
        this.#refuse(refusal);
        return;
      }
    }
    if (message.name === 'error' && !isFollowUp(message)) this.rootCause = message;
    this.connection.emit(message.name === 'error' ? 'errorMessage' : message.name, message);
  }

  /** Enforces `require_auth` and `channel_binding` before a password is sent, and again before the login counts. */
  #checkLogin({ name, mechanisms }: ServerMessage): Error | undefined {
    if (name === 'authenticationSASLFinal' && this.#method === 'started')
      this.#method = 'scram-sha-256';
    const isEnd = name === 'authenticationOk' || name === 'readyForQuery';
    const method = isEnd ? this.#method.replace('started', 'none') : METHODS[name];
    if (method === undefined) return undefined;
    const { require_auth: rule, channel_binding } = this.#settings;
    const isNegated = rule?.startsWith('!');
    if (rule && rule.split(',').includes(isNegated ? `!${method}` : method) === isNegated) {
      return new Misconfigured(
        databaseMessage('methodNotAllowed', { method }),
        databaseMessage('changeMethod'),
      );
    }
    const isBound = isEnd
      ? method === 'scram-sha-256'
      : this.#socket instanceof TLSSocket && mechanisms?.includes('SCRAM-SHA-256-PLUS');
    if (channel_binding === 'require' && !isBound) {
      return new Misconfigured(
        databaseMessage('noChannelBinding'),
        databaseMessage('enableChannelBinding'),
      );
    }
    this.#method = name === 'authenticationSASL' ? 'started' : method;
    this.isAuthenticated = isEnd;
    return undefined;
  }

  #refuse(error: Error): void {
    this.connection.emit('error', error);
    this.#socket.destroy();
  }
}
