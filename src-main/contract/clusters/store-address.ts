/**
 * Parses the address of a ZooKeeper ensemble or a Consul agent, identically in the renderer and the services:
 *
 *     zookeeper://host:2181,host:2181/chroot
 *     consul://host:8500?dc=datacenter
 *
 * With "+tls" after the scheme, the connection uses TLS.
 */
import { readAddress } from './address.ts';

export type StoreProduct = 'zookeeper' | 'consul';

export const PRODUCT_NAMES: Readonly<Record<StoreProduct, string>> = {
  zookeeper: 'ZooKeeper',
  consul: 'Consul',
};

/** A Consul token is stored as the password of this user, so that it is protected like any other password. */
export const TOKEN_USER = 'token';

export interface StoreAddress {
  product: StoreProduct;
  /** The canonical form. */
  url: string;
  /** host:port of each server. */
  servers: string[];
  isSecure: boolean;
  /** ZooKeeper only; empty for none. */
  chroot: string;
  /** Consul only. */
  datacenter: string | undefined;
}

const DEFAULT_PORTS: Readonly<Record<StoreProduct, number>> = { zookeeper: 2181, consul: 8500 };
const MAX_SERVERS = 32;
const SCHEME = /^(zookeeper|zk|consul)(\+tls)?:\/\//i;
const REST = /^([^/?#@]+)(\/[^?#]*)?(?:\?dc=([\w-]+))?$/;
const CHROOT = /^(?:\/(?!\.\.?(?:\/|$))[^/\p{Cc}]+)*$/u;

/** Returns the product that the scheme names, even if the rest is invalid. Returns undefined for etcd. */
export function productOf(text: string): StoreProduct | undefined {
  const name = SCHEME.exec(text.trim())?.[1]?.toLowerCase();
  if (name === undefined) return undefined;
  return name === 'consul' ? 'consul' : 'zookeeper';
}

/** Returns null if the text is not a valid ZooKeeper or Consul address. */
export function readStoreAddress(text: string): StoreAddress | null {
  const product = productOf(text);
  if (product === undefined) return null;
  const [scheme = '', , tls] = SCHEME.exec(text.trim()) ?? [];
  // The scheme may be repeated before each server, as in a list of etcd endpoints.
  const rest = text.trim().slice(scheme.length).replace(/,\s+/g, ',').replaceAll(`,${scheme}`, ',');
  const [, hosts, path = '', datacenter] = REST.exec(rest) ?? [];
  if (hosts === undefined) return null;
  const found = hosts.split(',').map((host) => readAddress(host, DEFAULT_PORTS[product])?.address);
  const servers = [...new Set(found)].filter((server) => server !== undefined);
  const chroot = path.replace(/\/$/, '');
  if (found.includes(undefined) || servers.length > MAX_SERVERS) return null;
  if (product === 'consul' ? chroot !== '' : datacenter !== undefined || !CHROOT.test(chroot)) {
    return null;
  }
  const isSecure = tls !== undefined;
  const query = datacenter === undefined ? '' : `?dc=${datacenter}`;
  const url = `${product}${isSecure ? '+tls' : ''}://${servers.join(',')}${chroot}${query}`;
  return { product, url, servers, isSecure, chroot, datacenter };
}

/** Adds "+tls" to the scheme, or removes it. Text without a ZooKeeper or Consul scheme is unchanged. */
export function withStoreTls(text: string, isSecure: boolean): string {
  return text.replace(/\b(zookeeper|zk|consul)(\+tls)?:\/\//gi, `$1${isSecure ? '+tls' : ''}://`);
}
