/** Reconciles --initial-cluster with this member's name and peer URLs. */
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { ConfigError } from './errors.ts';
import type { Settings } from './flags.ts';
import { type InitialMember, parseUrl } from './values.ts';

/** etcd's default for --initial-advertise-peer-urls, whatever the member listens on. */
const ETCD_PEER_URL = 'http://localhost:2380';

/** Returns the member's peer URLs and the initial members. Throws ConfigError if they contradict each other. */
export function initialMembers(
  settings: Settings,
  dataDir: string,
): { peerUrls: string[]; initialCluster: InitialMember[] } {
  const { name } = settings;
  const advertised = settings['initial-advertise-peer-urls'];
  const peerUrls = advertised ?? settings['listen-peer-urls'];
  const given = settings['initial-cluster'];
  if (given === undefined) return { peerUrls, initialCluster: [{ name, peerUrls }] };
  const listed = given.find((member) => member.name === name)?.peerUrls;
  if (listed !== undefined && sorted(listed) === sorted(peerUrls)) {
    return { peerUrls, initialCluster: given };
  }
  const candidates = advertised === undefined ? [peerUrls, [ETCD_PEER_URL]] : [peerUrls];
  if (listed !== undefined && candidates.some((urls) => mayBeSame(listed, urls))) {
    return { peerUrls: listed, initialCluster: given };
  }
  if (listed === undefined && isEtcdDefault(given)) {
    return { peerUrls, initialCluster: [{ name, peerUrls }] };
  }
  // As in etcd, the list matters only for the first start. The folder's owner is checked when it is opened.
  if (existsSync(join(dataDir, 'raftdeck-node.json'))) return { peerUrls, initialCluster: given };
  if (listed === undefined) {
    throw new ConfigError(
      `--initial-cluster has no member "${name}"`,
      `Add ${name}=${peerUrls[0]} to it, or correct --name.`,
    );
  }
  throw new ConfigError(
    `--initial-cluster gives "${name}" ${sorted(listed)} but --initial-advertise-peer-urls is ${sorted(peerUrls)}`,
  );
}

function sorted(urls: string[]): string {
  return urls.toSorted().join();
}

/** etcd replaces its default list, which configuration templates repeat, if the member has another name. */
function isEtcdDefault(members: InitialMember[]): boolean {
  return (
    members.map(({ name, peerUrls }) => `${name}=${peerUrls}`).join() === `default=${ETCD_PEER_URL}`
  );
}

/** etcd resolves host names before it compares the URLs. Here a name matches any address, so no lookup delays the start. */
function mayBeSame(a: string[], b: string[]): boolean {
  const matches = (one: string, other: string): boolean => {
    const [x, y] = [parseUrl(one), parseUrl(other)];
    if (x.path !== undefined || y.path !== undefined)
      return x.path === y.path && x.secure === y.secure;
    const isNameAndAddress = (isIP(x.host) === 0) !== (isIP(y.host) === 0);
    return x.port === y.port && x.secure === y.secure && (x.host === y.host || isNameAndAddress);
  };
  return a.length === b.length && a.every((one) => b.some((other) => matches(one, other)));
}
