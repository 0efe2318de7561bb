import type { Duplex } from 'node:stream';
import type { Disposable } from '#base/disposable.ts';
import { CodedError } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import { tunnelMessage } from '#messages/tunnels.ts';
import { failure } from '../failure.ts';

/** The tunnel works, but nothing accepts connections at the address behind it. */
export class PortUnreachable extends CodedError<ContractErrorCode> {
  constructor(message: Text, hint: Text) {
    super('Unavailable', message, { hint });
  }
}

/** Returns the error for a unix socket behind a tunnel that carries only TCP. */
export function socketNeedsSsh(path: string): Error {
  const message = tunnelMessage('socketNeedsSsh', { path });
  const hint = tunnelMessage('socketNeedsSshHint');
  return failure('InvalidArgument', message, hint);
}

/** Reaches members that are not routable from this machine, through SSH, a proxy or Kubernetes. */
export interface Tunnel extends Disposable {
  /** Set if one local socket already leads to every member, so that nothing has to be forwarded. */
  readonly socketPath?: string;
  /**
   * Connects to a host and port of the cluster's network. Throws an error with a hint, or fails the stream with it.
   * `signal` reports that the caller no longer waits.
   */
  open(host: string, port: number, signal?: AbortSignal): Promise<Duplex>;
  /** Like `open`, for the absolute path of a unix socket. Absent if the tunnel carries only TCP. */
  openSocket?(path: string, signal?: AbortSignal): Promise<Duplex>;
  /** Allows one attempt of a login that has been rejected. */
  allowRetry?(): void;
  /**
   * Fetches what connections need in advance, such as certificates from Secrets. Pass true if the previous result was
   * unusable.
   */
  prepare?(wasUnusable?: boolean): Promise<void>;
}
