/**
 * Lists the members of a cluster and their advertised addresses. The cluster's own member list is authoritative even
 * for a local cluster, because another client may have added a voter.
 */

import { idToHex } from '#base/bytes.ts';
import { advertisedUrl } from '#common/clusters/client-host.ts';
import { shownName } from '#common/escapes.ts';
import { readAddress } from '#contract/clusters/address.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClientHost } from '#contract/clusters/client-host.ts';
import type { Member } from '#proto/etcd/rpc.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { type Endpoint, isLoopback, parseEndpoint } from '#remote/endpoint.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import type { NodeSnapshot } from '#supervisor/node-state.ts';

export interface MemberAddress {
  /** Unique among the members. */
  name: string;
  /** Hex; null where only an address is known. */
  memberId: string | null;
  /** The ID of a local node according to the member list. It identifies the node while the node is down. */
  listedId?: string;
  /** The URL of a local process, or the URLs that the member advertises. A different member may respond there. */
  urls: string[];
  peerUrl: string | null;
  isLearner: boolean;
  /** The member was added, but has never joined. */
  isUnstarted?: boolean;
  process: NodeSnapshot | null;
}

export interface MemberSource {
  /** Returns the cached list. */
  current(): MemberAddress[];
  /** Reloads the list, and keeps the cached one if that fails. */
  refresh(): Promise<void>;
  /** Clears the cache. Call it when the connection settings change. */
  reset(): void;
}

const LIST_TIMEOUT_MS = 3_000;
/** The number of ID digits appended to a name that several members share. */
const ID_DIGITS = 4;

/**
 * `addresses` are the peer addresses as host:port. Nodes on a database have none, so their client addresses are used.
 */
interface Listed {
  member: Member;
  addresses: string[];
}

/** The nodes that Raftdeck runs, and any other members that were added to their cluster. */
export class LocalMembers implements MemberSource {
  readonly #supervisor: ClusterSupervisor;
  readonly #etcd: EtcdConnection;
  #listed: readonly Listed[] = [];

  constructor(supervisor: ClusterSupervisor, etcd: EtcdConnection) {
    this.#supervisor = supervisor;
    this.#etcd = etcd;
  }

  current(): MemberAddress[] {
    const { nodes } = this.#supervisor.snapshot();
    // The only member of a cluster may have moved to another port without a membership update.
    const isAlone = nodes.length === 1 && this.#listed.length === 1;
    const matches = (one: Listed, node: NodeSnapshot): boolean =>
      isSame(one, node) || (isAlone && !hasNoPeers(one.member) && one.member.name === node.name);
    const others = this.#listed.filter((one) => !nodes.some((node) => matches(one, node)));
    const isOnDatabase = can(
      { kind: 'local', engine: this.#supervisor.definition.engine.kind },
      'database',
    );
    const own = nodes.map((process): MemberAddress => {
      const listed = this.#listed.find((one) => matches(one, process))?.member;
      const { name, clientUrl } = process;
      const peerUrl = isOnDatabase ? null : process.peerUrl;
      // A node that has not been added yet cannot vote.
      const isLearner = listed?.isLearner ?? (this.#listed.length > 0 && !isOnDatabase);
      const known = listed === undefined ? {} : { listedId: idToHex(listed.ID) };
      return { name, memberId: null, ...known, urls: [clientUrl], peerUrl, isLearner, process };
    });
    const taken = new Set(nodes.map(({ name }) => name));
    const added = toAddresses(
      others.map(({ member }) => member),
      () => true,
    ).map((member) =>
      taken.has(member.name) ? { ...member, name: `${member.name}-${member.memberId}` } : member,
    );
    return [...own, ...added];
  }

  async refresh(): Promise<void> {
    const isStopped = this.#supervisor.snapshot().nodes.every(({ pid }) => pid === null);
    const list = isStopped ? null : await listOf(this.#etcd);
    if (list === null) return;
    const { nodes, definition } = this.#supervisor.snapshot();
    const own = nodes.map(({ clientUrl }) => clientUrl);
    this.#listed = onLoopback(list, own, definition.clientHost).map((member) => {
      const urls = hasNoPeers(member) ? member.clientURLs : member.peerURLs;
      return { member, addresses: urls.flatMap(endpointOf).map(({ address }) => address) };
    });
  }

  reset(): void {
    this.#listed = [];
  }
}

/**
 * Replaces the URLs that the nodes at `ownUrls` advertise for containers. This machine may be unable to resolve them,
 * and the nodes serve Raftdeck's own RPCs only on 127.0.0.1.
 */
function onLoopback(
  members: readonly Member[],
  ownUrls: readonly string[],
  host: ClientHost | undefined,
): Member[] {
  const local = new Map(ownUrls.map((url) => [advertisedUrl(host, url), url]));
  return members.map((member) => ({
    ...member,
    clientURLs: member.clientURLs.map((url) => local.get(url) ?? url),
  }));
}

/** Raft members always have peer URLs, and nodes on a database never do. */
function hasNoPeers({ peerURLs }: Member): boolean {
  return peerURLs.length === 0;
}

/** Ignores the scheme, because TLS may have been enabled or disabled since the list was read. */
function isSame({ member, addresses }: Listed, node: NodeSnapshot): boolean {
  const url = hasNoPeers(member) ? node.clientUrl : node.peerUrl;
  return addresses.includes(url.slice(url.indexOf('//') + 2));
}

/** The members that MemberList returns or, until it responds, the endpoints that the user entered. */
export class RemoteMembers implements MemberSource {
  readonly #etcd: EtcdConnection;
  readonly #given: () => readonly string[];
  readonly #clientHost: ClientHost | undefined;
  #listed: MemberAddress[] | null = null;
  /** Incremented by `reset`, because responses to earlier requests may come from another cluster. */
  #generation = 0;

  /** `clientHost` is that of a test cluster. */
  constructor(etcd: EtcdConnection, endpoints: () => readonly string[], clientHost?: ClientHost) {
    this.#clientHost = clientHost;
    this.#etcd = etcd;
    this.#given = endpoints;
  }

  reset(): void {
    this.#listed = null;
    this.#generation += 1;
  }

  current(): MemberAddress[] {
    return this.#listed ?? this.#given().map((endpoint) => addressOnly(parseEndpoint(endpoint)));
  }

  async refresh(): Promise<void> {
    const generation = this.#generation;
    const list = await listOf(this.#etcd);
    if (list === null || generation !== this.#generation) return;
    const given = this.#given().map(parseEndpoint);
    const members = onLoopback(list, this.#given(), this.#clientHost);
    const listed = toAddresses(members, (url) => isUsable(url, given));
    this.#listed = list.every(hasNoPeers)
      ? byName([...listed, ...this.#missed(listed, given)])
      : listed;
  }

  /**
   * Nodes on a database leave the list when they exit. A node whose address the user entered is still shown as missing.
   */
  #missed(listed: readonly MemberAddress[], given: readonly Endpoint[]): MemberAddress[] {
    return given
      .filter(({ url }) => !listed.some(({ urls }) => urls.includes(url)))
      .map((endpoint) => {
        const before = this.#listed?.find(({ urls }) => urls.includes(endpoint.url));
        return before ?? addressOnly(endpoint);
      });
  }
}

function addressOnly({ url, address }: Endpoint): MemberAddress {
  const unknown = { memberId: null, peerUrl: null, isLearner: false, process: null };
  return { name: address, urls: [url], ...unknown };
}

/** Returns false for the response of a gRPC proxy, which lists only itself. */
export function isMemberList(members: readonly Member[]): boolean {
  return members.length > 0 && members.every(({ ID }) => ID !== 0n);
}

/** Returns null if no member list is available. */
async function listOf(etcd: EtcdConnection): Promise<readonly Member[] | null> {
  try {
    const { members } = await etcd.memberList({ timeoutMs: LIST_TIMEOUT_MS });
    return isMemberList(members) ? members : null;
  } catch {
    return null;
  }
}

function toAddresses(
  members: readonly Member[],
  isUsable: (url: Endpoint) => boolean,
): MemberAddress[] {
  const names = uniqueNames(members);
  const addresses = members.map((member, i) => ({
    name: names[i] ?? '',
    memberId: idToHex(member.ID),
    urls: member.clientURLs
      .flatMap(endpointOf)
      .filter(isUsable)
      .map(({ url }) => url),
    peerUrl: member.peerURLs[0] ?? null,
    isLearner: member.isLearner,
    isUnstarted: member.name === '',
    process: null,
  }));
  return byName(addresses);
}

function byName(addresses: MemberAddress[]): MemberAddress[] {
  return addresses.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/**
 * Returns a unique display name for each member, without invisible characters. Members that were started without --name
 * are all called "default", and a member that has never run has no name.
 */
export function uniqueNames(listed: readonly Pick<Member, 'ID' | 'name'>[]): string[] {
  const members = listed.map(({ ID, name }) => ({ ID, name: shownName(name) }));
  return members.map(({ ID, name }) => {
    const id = idToHex(ID);
    if (name === '') return id;
    const others = members.filter((other) => other.ID !== ID && other.name === name);
    if (others.length === 0) return name;
    const short = id.slice(0, ID_DIGITS);
    const isClear = others.every((other) => !idToHex(other.ID).startsWith(short));
    return `${name}-${isClear ? short : id}`;
  });
}

/** Ignores an advertised unix socket, because the same path on this machine may belong to any program. */
function endpointOf(text: string): Endpoint[] {
  return readAddress(text) === null ? [] : [parseEndpoint(text)];
}

/**
 * Rejects plain-text URLs in a TLS cluster, which would expose the auth token, and a remote member's "localhost", which
 * is not this machine.
 */
function isUsable(url: Endpoint, given: readonly Endpoint[]): boolean {
  if (!url.secure && given.every(({ secure }) => secure)) return false;
  return !isLoopback(url) || given.some(isLoopback);
}
