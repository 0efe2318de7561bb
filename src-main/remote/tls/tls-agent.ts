import { Agent, type RequestOptions } from 'node:https';
import { connect } from 'node:net';
import type { SecureContext, TLSSocket } from 'node:tls';
import { connectTls } from '#base/tls-client.ts';

/**
 * An HTTPS agent for which a request's `servername` may be an IP address. Set that option if the request has its own Host
 * header, because Node would otherwise verify the certificate against the header.
 */
export class TlsAgent extends Agent {
  override createConnection(
    options: RequestOptions & { secureContext?: SecureContext },
  ): TLSSocket {
    const { port, socketPath, servername, secureContext, rejectUnauthorized = true } = options;
    const host = options.host ?? 'localhost';
    const socket = socketPath
      ? connect(socketPath)
      : connect({ host, port: Number(port), noDelay: true });
    return connectTls(servername || host, { socket, secureContext, rejectUnauthorized });
  }
}
