import type { Duplex } from 'node:stream';
import type { Disposable } from '../base/disposable.ts';

/** Reaches members that are not routable from this machine, through SSH, a proxy or Kubernetes. */
export interface Tunnel extends Disposable {
  /** Set if one local socket already leads to every member, so that nothing has to be forwarded. */
  readonly socketPath?: string;
  /** Connects to a host and port of the cluster's network. Throws an error with a hint. */
  open(host: string, port: number): Promise<Duplex>;
  /**
   * Fetches what connections need in advance, such as certificates from Secrets. Pass true if the previous result was
   * unusable.
   */
  prepare?(wasUnusable?: boolean): Promise<void>;
}
