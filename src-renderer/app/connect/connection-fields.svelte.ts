import type { ContractClient } from '#api/client.ts';
import { withTls } from '#contract/clusters/address.ts';
import type { KubeEtcd } from '#contract/clusters/kubernetes.ts';
import type { AccessInput, ProfileView } from '#contract/clusters/profiles.ts';
import { readSecretFile } from '#contract/clusters/secret-file.ts';
import { productOf, readStoreAddress, withStoreTls } from '#contract/clusters/store-address.ts';
import {
  MAX_KEEP_ALIVE_SECONDS,
  MAX_TIMEOUT_SECONDS,
  MIN_KEEP_ALIVE_SECONDS,
} from '#lib/limits.ts';
import { addressProblem, isLoopback, splitAddresses } from './addresses.ts';
import { LoginFields } from './login-fields.svelte.ts';
import { metricsProblem } from './metrics-addresses.ts';
import { PEM_PARTS, TlsFields, withSuggestion } from './tls-fields.svelte.ts';
import { TunnelFields } from './tunnel-fields.svelte.ts';

export type Transport = 'plain' | 'tls';

/** The scheme of a socket, but not the host in "unix:2379". */
const SOCKET_SCHEME = /(?<=^|[\s,;])(unixs?):(?!\d+(?:[\s,;]|$))/gi;

/** The settings in the connection form: their validation, and their conversion to and from the contract. */
export class ConnectionFields {
  addresses = $state('');
  transport = $state<Transport>('plain');
  /** In seconds, like `keepAlive`. Empty uses the default. */
  timeout = $state('');
  keepAlive = $state('');
  metrics = $state('');
  readonly tunnel: TunnelFields;
  readonly tls = new TlsFields();
  readonly product = $derived(productOf(this.addresses));
  readonly login = new LoginFields(() => this.product === 'consul');
  /** Resolves when the credentials of the selected Kubernetes etcd have been filled in. */
  credentialsLoaded: Promise<void> | null = null;

  readonly addressProblem = $derived(addressProblem(this.addresses));
  readonly metricsProblem = $derived(
    this.product === undefined ? metricsProblem(this.metrics) : null,
  );
  readonly timeoutProblem = $derived(!isSeconds(this.timeout, 1, MAX_TIMEOUT_SECONDS));
  readonly keepAliveProblem = $derived(
    !isSeconds(this.keepAlive, MIN_KEEP_ALIVE_SECONDS, MAX_KEEP_ALIVE_SECONDS),
  );

  constructor(client: Pick<ContractClient, 'call'>) {
    this.tunnel = new TunnelFields(client);
  }

  get isInvalid(): boolean {
    return (
      this.addressProblem !== null ||
      this.metricsProblem !== null ||
      this.tunnel.isInvalid ||
      this.tls.serverNameProblem ||
      this.timeoutProblem ||
      this.keepAliveProblem
    );
  }

  /** Not part of `input`, because the connection test does not use them. */
  get metricsEndpoints(): string[] {
    return this.product === undefined ? splitAddresses(this.metrics) : [];
  }

  /** True if the password would cross a network unencrypted. */
  get exposesPassword(): boolean {
    const { kind } = this.tunnel;
    if (!this.login.hasUser || this.transport === 'tls' || kind === 'kubernetes') return false;
    return !(kind === 'direct' && splitAddresses(this.addresses).every(isLoopback));
  }

  /** Sets the addresses. A scheme in them selects the transport. */
  setAddresses(addresses: string): void {
    this.addresses = addresses;
    const [socket] = addresses.matchAll(SOCKET_SCHEME);
    const scheme = (/(https?):\/\//i.exec(addresses) ?? socket)?.[1];
    if (scheme !== undefined) this.transport = /s$/i.test(scheme) ? 'tls' : 'plain';
    const store = readStoreAddress(addresses);
    if (store !== null) this.transport = store.isSecure ? 'tls' : 'plain';
  }

  /** Sets the transport, and rewrites the schemes in the addresses to match. */
  setTransport(transport: Transport): void {
    this.transport = transport;
    const scheme = transport === 'tls' ? 'https://' : 'http://';
    this.addresses = withStoreTls(
      this.addresses
        .replace(/https?:\/\//gi, scheme)
        .replace(SOCKET_SCHEME, transport === 'tls' ? 'unixs:' : 'unix:'),
      transport === 'tls',
    );
  }

  selectEtcd(etcd: KubeEtcd): void {
    this.setAddresses(etcd.endpoints.join(', '));
    this.credentialsLoaded = this.#loadCredentials(etcd);
  }

  load(view: ProfileView): void {
    this.setAddresses(view.endpoints.join(', '));
    if (view.tls !== null) this.transport = 'tls';
    this.tunnel.load(view.via);
    this.tls.load(view.tls);
    this.login.load(view);
    this.timeout = String(view.timeoutSeconds ?? '');
    this.keepAlive = String(view.keepAliveSeconds ?? '');
    this.metrics = view.metricsEndpoints.join(', ');
  }

  input(): AccessInput {
    const isTls = this.transport === 'tls';
    const withScheme = (text: string) => withStoreTls(isTls ? withTls(text) : text, isTls);
    return {
      endpoints: [...new Set(splitAddresses(this.addresses).map(withScheme))],
      ...(isTls ? { tls: this.tls.input() } : {}),
      ...this.login.input(),
      ...this.tunnel.input(),
      ...(this.timeout.trim() === '' ? {} : { timeoutSeconds: Number(this.timeout) }),
      ...(this.keepAlive.trim() === '' ? {} : { keepAliveSeconds: Number(this.keepAlive) }),
    };
  }

  async #loadCredentials(etcd: KubeEtcd): Promise<void> {
    const found = await this.tunnel.kube.choose(etcd);
    if (found === null) return;
    const { tls, login } = this;
    for (const part of PEM_PARTS) tls[part].text = withSuggestion(tls[part].text, found[part]);
    if (login.user !== '' && readSecretFile(login.password) === null) return;
    login.user = found.login?.user ?? '';
    login.password = withSuggestion(login.password, found.login?.password ?? null);
  }
}

function isSeconds(text: string, min: number, max: number): boolean {
  const value = text.trim();
  return value === '' || (/^\d+$/.test(value) && Number(value) >= min && Number(value) <= max);
}
