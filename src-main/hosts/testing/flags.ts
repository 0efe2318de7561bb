/** Combines the user's node flags with those that a temporary cluster sets itself. */
import { CodedError } from '#base/errors.ts';
import { leasePauseFile } from '#base/lease-pause.ts';
import { advertisedUrl } from '#common/clusters/client-host.ts';
import { failuresMessage } from '#messages/failures.ts';
import { allRefusals, flagsByReason } from '#messages/setup.ts';
import { listenUrls, protectionFlags } from '#supervisor/client-host.ts';
import type { ClusterOptions } from './api.d.ts';
import type { TemporaryNode } from './node.ts';

type Reason =
  `flag${'Port' | 'Own' | 'Tls' | 'PeerTls' | 'Shared' | 'Seed' | 'Managed' | 'Unknown'}`;

/** No cluster can start with these flags. */
const OWN = /^(experimental-(lease-pause-file|control-dir)|help|h|version)$/;
/** The cluster gives each node its own value. */
const IDENTITY = /^(name|data-dir|(listen|initial-advertise)-peer-urls|config-file)$/;
const CLIENT_TLS =
  /^((cert|key|trusted-ca|client-crl)-file|client-cert-(auth|allowed-.*)|auto-tls)$/;
const PEER_TLS = /^peer-(.*-file|client-cert-auth|cert-allowed-.*|auto-tls)$/;
/** Every node would get the same address. */
const PER_NODE = /^listen-(client-http|metrics)-urls$/;
/** The flags that take no value, among those that this file checks. */
const SWITCHES = /(auto-tls|client-cert-auth|force-new-cluster|fault-lab|^help|^h|^version)$/;

function clientFlags({ endpoint, clientHost }: TemporaryNode): string[] {
  const flags = ['--listen-client-urls', listenUrls(clientHost, endpoint)];
  if (clientHost === undefined) return flags;
  const advertised = ['--advertise-client-urls', advertisedUrl(clientHost, endpoint)];
  return [...flags, ...advertised, ...protectionFlags(clientHost, 'own')];
}

/** The user's flags. The node parses them completely; this class finds those that concern the cluster. */
export class NodeFlags {
  readonly #args: readonly string[];
  /** As in the node, the last occurrence wins. */
  readonly #values = new Map<string, string>();

  /**
   * Throws InvalidArgument for the flags that cannot work in this cluster. No node starts then, so the error also names
   * those that are not `isKnown`.
   */
  constructor(options: ClusterOptions, isKnown: (name: string) => boolean = () => true) {
    this.#args = options.flags ?? [];
    for (const [i, arg] of this.#args.entries()) {
      const [, name, value] = /^--?([a-z][a-z\d-]*)(?:=(.*))?$/s.exec(arg) ?? [];
      if (name === undefined) continue;
      this.#values.set(name, value ?? (SWITCHES.test(name) ? 'true' : (this.#args[i + 1] ?? '')));
    }
    const refused = new Map<string, Reason>();
    for (const name of this.#values.keys()) {
      const reason = this.#objection(name, options);
      if (reason !== undefined) refused.set(name, reason);
    }
    if (refused.size === 0) return;
    for (const name of this.#values.keys()) {
      if (!refused.has(name) && !isKnown(name)) refused.set(name, 'flagUnknown');
    }
    const refusals = flagsByReason([...refused]).map(({ reason, ...flags }) =>
      failuresMessage(reason, flags),
    );
    throw new CodedError('InvalidArgument', allRefusals(refusals));
  }

  /** Returns true if the flag is given, with a value other than empty or false. */
  isSet(name: string): boolean {
    const value = this.#values.get(name) ?? '';
    return SWITCHES.test(name) ? /^(1|t|true)$/i.test(value) : value !== '';
  }

  /** Returns all flags of a node. `defaults` yield to the user's flags, and `final` ones override them. */
  of(node: TemporaryNode, folder: string, defaults: string[], final: string[]): string[] {
    // A file, because a full pipe would block the node while its owner is at a breakpoint. The list cannot escape commas.
    const log = node.logFile.includes(',') ? 'stderr' : node.logFile;
    return [
      ...['--name', node.name, '--data-dir', node.dataDir],
      ...clientFlags(node),
      ...['--listen-peer-urls', node.peerUrl],
      ...['--experimental-lease-pause-file', leasePauseFile(folder)],
      ...['--experimental-fault-lab', '--unsafe-no-fsync'],
      ...['--log-outputs', [this.#values.get('log-outputs') ?? [], log].flat().join()],
      ...defaults,
      ...this.#withoutLogOutputs(),
      ...final,
    ];
  }

  #withoutLogOutputs(): string[] {
    const isName = (arg = '') => /^--?log-outputs$/.test(arg);
    return this.#args.filter((arg, i) => !isName(arg.split('=')[0]) && !isName(this.#args[i - 1]));
  }

  #objection(name: string, { nodes = 1, tls, seed }: ClusterOptions): Reason | undefined {
    const isSet = this.isSet(name);
    if (name === 'listen-client-urls') return 'flagPort';
    if (OWN.test(name)) return 'flagOwn';
    if (name === 'experimental-fault-lab') return isSet ? undefined : 'flagManaged';
    if (IDENTITY.test(name)) return nodes > 1 ? 'flagOwn' : 'flagManaged';
    if (name === 'initial-cluster') return 'flagManaged';
    if (!isSet) return undefined;
    if (name === 'initial-cluster-state' && this.#values.get(name) !== 'new') return 'flagManaged';
    if (name === 'force-new-cluster' || name === 'database-url') return 'flagManaged';
    if (name === 'advertise-client-urls' && nodes > 1) return 'flagManaged';
    if (name === 'experimental-restore-from' && seed !== undefined) return 'flagSeed';
    if (PER_NODE.test(name) && nodes > 1) return 'flagShared';
    if (PEER_TLS.test(name)) return 'flagPeerTls';
    const hasOtherHttps = [...this.#values].some(
      ([other, value]) => other.startsWith('listen-') && value.includes('https://'),
    );
    return CLIENT_TLS.test(name) && tls !== true && !hasOtherHttps ? 'flagTls' : undefined;
  }
}
