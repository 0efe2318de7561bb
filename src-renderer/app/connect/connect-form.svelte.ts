import { hasWrongPort, readAddress } from '../../../src-main/contract/clusters/address.ts';
import type { KubeEtcd } from '../../../src-main/contract/clusters/kubernetes.ts';
import type {
  AccessInput,
  EndpointTest,
  PemInput,
  PemView,
  ProfileView,
  Via,
} from '../../../src-main/contract/clusters/profiles.ts';
import {
  readSecretFile,
  type SecretFile,
  writeSecretFile,
} from '../../../src-main/contract/clusters/secret-file.ts';
import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import { type ContractClient, errorText } from '../../api/client.ts';
import { toBase64 } from '../../lib/bytes.ts';
import {
  MAX_ENDPOINTS,
  MAX_KEEP_ALIVE_SECONDS,
  MAX_TIMEOUT_SECONDS,
  MIN_KEEP_ALIVE_SECONDS,
} from '../../lib/limits.ts';
import { freeName, type NameProblem, nameProblem } from '../clusters/add-cluster.svelte.ts';
import { splitAddresses } from './addresses.ts';
import { KubeChoice } from './kube-choice.svelte.ts';
import type { Field } from './paste/settings.ts';
import { type Pasted, readPasted } from './paste.ts';

export type Transport = 'plain' | 'tls';
export type Reach = 'direct' | Via['kind'];
/** What may be changed in the cluster from here. */
export type Changes = 'free' | 'guarded' | 'readOnly';
export type AddressProblem =
  | { key: 'errNone' }
  | { key: 'errAddress' | 'errPort'; address: string }
  | { key: 'errTooMany' };

const SILENT: readonly EndpointTest['problem'][] = ['dns', 'refused', 'unreachable', 'timeout'];
/** Not an address in digits. */
const DOMAIN = /^[\w-]+(\.[\w-]+)*\.[a-z][\w-]*$/i;

/** PEM, or a file in base64; anything else is a path. */
const IS_TEXT = /-----BEGIN |^\s*(LS0tLS1CRUdJTi|MII)[A-Za-z0-9+/\s]{100}/;
const SERVER_NAME = /^[A-Za-z0-9._:-]{1,253}$/;
/** As the contract has it: an option is none. */
const SSH_HOST = /^[^-\s]\S{0,255}$/;
const DEFAULT_PORT = '2379';
const MAX_NAME_CHARS = 64;
const PEM_PARTS = ['ca', 'cert', 'key'] as const;

/** A certificate or a key: the path of a file, or the text itself. */
export class PemField {
  text = $state('');
  /** Something was pasted before: it can be kept without being seen. */
  isKept = $state(false);
  readonly isGiven = $derived(this.isKept || this.text.trim() !== '');
  /** A path is none. */
  readonly isSecret = $derived(this.isKept || IS_TEXT.test(this.text));

  load(view: PemView | null): void {
    this.isKept = view?.kind === 'kept';
    this.text = view?.kind === 'file' ? view.path : '';
    if (view?.kind === 'secret') this.text = writeSecretFile(view);
  }

  /** What somebody typed in stays. */
  suggest(file: SecretFile | null): void {
    this.text = suggested(this.text, file);
  }

  forget(): void {
    this.isKept = false;
  }

  /** What is no text, such as PKCS#12, is taken in base64. */
  async read(file: Blob): Promise<void> {
    const bytes = new Uint8Array(await file.arrayBuffer());
    const text = new TextDecoder().decode(bytes);
    this.text = text.includes('-----BEGIN ') ? text : toBase64(bytes);
  }

  input(): PemInput | undefined {
    const text = this.text.trim();
    if (text === '') return this.isKept ? { kind: 'kept' } : undefined;
    const file = readSecretFile(text);
    if (file !== null) return { kind: 'secret', ...file };
    return IS_TEXT.test(text) ? { kind: 'pem', pem: this.text } : { kind: 'file', path: text };
  }
}

function suggested(text: string, file: SecretFile | null): string {
  if (text !== '' && readSecretFile(text) === null) return text;
  return file === null ? '' : writeSecretFile(file);
}

function mentions(found: Pasted, fields: readonly Field[]): boolean {
  const has = (field: Field) =>
    field === 'addresses' ? found.addresses.length > 0 : found[field] !== undefined;
  return fields.some((field) => has(field) || found.unreadable?.includes(field));
}

function needsTls(found: Pasted): boolean {
  const isHttps = found.addresses.some((address) => /^https:/i.test(address));
  return isHttps || found.skipVerify === true || mentions(found, PEM_PARTS);
}

const isThisMachine = (address: string): boolean =>
  /^(?:http:\/\/)?(?:localhost|127[\d.]+|\[::1\])(?::\d+)?\/?$/i.test(address);

/** How a remote cluster is reached: tried before it is saved. */
export class ConnectForm {
  /** The cluster that is edited; null for a new one. */
  readonly clusterId: string | null;
  /** Of a new one once it is added: a second try must not add another. */
  #savedId: string | null;
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #others: () => readonly ClusterSummary[];

  name = $state('');
  addresses = $state('');
  reach = $state<Reach>('direct');
  proxy = $state('');
  sshHost = $state('');
  readonly kube = new KubeChoice({ call: (name, input) => this.#client.call(name, input) });
  transport = $state<Transport>('plain');
  readonly ca = new PemField();
  readonly cert = new PemField();
  readonly key = new PemField();
  passphrase = $state('');
  keepsPassphrase = $state(false);
  serverName = $state('');
  skipVerify = $state(false);
  user = $state('');
  password = $state('');
  #loadedUser = $state('');
  /** Seconds; empty: the default. */
  timeout = $state('');
  keepAlive = $state('');
  changes = $state<Changes>('free');

  tests = $state.raw<readonly EndpointTest[]>([]);
  /** True if `tests` ran without TLS verification, whatever the form has been changed to since. */
  isTriedUnverified = $state(false);
  trying = $state(false);
  saving = $state(false);
  failure = $state<string | null>(null);
  /** Problems are told after the first try only. */
  touched = $state(false);
  #tried = $state('');
  /** As the cluster has it; empty: it is a new one, or is still read. */
  #loaded = $state('');
  #credentials: Promise<void> | null = null;
  #pasted: Pasted = { addresses: [] };

  readonly suggestedName = $derived(this.#nameOfHost());
  /** A password would cross a network as it is. */
  readonly isPasswordOpen = $derived(
    this.user.trim() !== '' &&
      this.transport === 'plain' &&
      this.reach !== 'kubernetes' &&
      !(this.reach === 'direct' && splitAddresses(this.addresses).every(isThisMachine)),
  );
  readonly addressProblem = $derived(addressProblem(this.addresses));
  readonly viaProblem = $derived(
    (this.reach === 'proxy' && this.proxy.trim() === '') ||
      (this.reach === 'ssh' && !SSH_HOST.test(this.sshHost.trim())) ||
      (this.reach === 'kubernetes' && this.kube.chosen === null),
  );
  readonly serverNameProblem = $derived(
    this.serverName.trim() !== '' && !SERVER_NAME.test(this.serverName.trim()),
  );
  readonly timeoutProblem = $derived(!isSeconds(this.timeout, 1, MAX_TIMEOUT_SECONDS));
  readonly keepAliveProblem = $derived(
    !isSeconds(this.keepAlive, MIN_KEEP_ALIVE_SECONDS, MAX_KEEP_ALIVE_SECONDS),
  );
  readonly #isWrong = $derived(
    this.addressProblem !== null ||
      this.viaProblem ||
      this.serverNameProblem ||
      this.timeoutProblem ||
      this.keepAliveProblem,
  );
  /** What was tried: results of other settings say nothing. */
  readonly isStale = $derived(this.tests.length > 0 && this.#tried !== this.#settings());
  readonly isUnchanged = $derived(this.#loaded !== '' && this.#loaded === this.#all());
  readonly works = $derived(!this.isStale && this.tests.some(({ ok }) => ok));
  /** It is kept for its own user alone. */
  readonly keepsPassword = $derived(
    this.#loadedUser !== '' && this.user.trim() === this.#loadedUser,
  );

  constructor(
    client: Pick<ContractClient, 'call'>,
    clusters: () => readonly ClusterSummary[],
    clusterId: string | null = null,
  ) {
    this.#client = client;
    this.clusterId = clusterId;
    this.#savedId = clusterId;
    this.#others = () => clusters().filter(({ id }) => id !== this.#savedId);
  }

  get nameProblem(): NameProblem | null {
    return nameProblem(this.#finalName(), this.#others());
  }

  load(view: ProfileView): void {
    const { tls, user, via } = view;
    this.name = view.name;
    this.addresses = view.endpoints.join(', ');
    this.reach = via?.kind ?? 'direct';
    this.proxy = via?.kind === 'proxy' ? via.url : '';
    this.sshHost = via?.kind === 'ssh' ? via.host : '';
    if (via?.kind === 'kubernetes') this.kube.load(via);
    this.addressesTyped();
    if (tls !== null) this.transport = 'tls';
    this.ca.load(tls?.ca ?? null);
    this.cert.load(tls?.cert ?? null);
    this.key.load(tls?.key ?? null);
    this.keepsPassphrase = tls?.hasPassphrase ?? false;
    this.serverName = tls?.serverName ?? '';
    this.skipVerify = tls?.skipVerify ?? false;
    this.user = user ?? '';
    this.#loadedUser = view.hasPassword ? (user ?? '') : '';
    this.timeout = String(view.timeoutSeconds ?? '');
    this.keepAlive = String(view.keepAliveSeconds ?? '');
    this.#loaded = this.#all();
  }

  etcdChosen(etcd: KubeEtcd): void {
    this.addresses = etcd.endpoints.join(', ');
    this.addressesTyped();
    this.#credentials = this.#findCredentials(etcd);
  }

  async #findCredentials(etcd: KubeEtcd): Promise<void> {
    const found = await this.kube.choose(etcd);
    if (found === null) return;
    for (const part of PEM_PARTS) this[part].suggest(found[part]);
    if (this.user !== '' && readSecretFile(this.password) === null) return;
    this.user = found.login?.user ?? '';
    this.password = suggested(this.password, found.login?.password ?? null);
  }

  /**
   * Replaces everything that the previous paste filled in with the settings in this text. Fields that neither text
   * mentions keep what was typed. A user comes with its password, and a certificate with its key.
   */
  paste(text: string): Pasted {
    const found = readPasted(text);
    const both = [this.#pasted, found];
    const covers = (...fields: readonly Field[]) => both.some((one) => mentions(one, fields));
    this.#pasted = found;
    if (covers('addresses', 'domain'))
      this.addresses = found.addresses.join(', ') || (found.domain ?? '');
    if (covers('user', 'password')) {
      this.user = found.user ?? '';
      this.password = found.password ?? '';
    }
    if (covers('ca')) this.ca.text = found.ca ?? '';
    if (covers('cert', 'key', 'passphrase')) {
      this.cert.text = found.cert ?? '';
      this.key.text = found.key ?? '';
      this.passphrase = found.passphrase ?? '';
    }
    if (covers('timeout')) this.timeout = found.timeout ?? '';
    if (covers('sshHost')) {
      this.reach = mentions(found, ['sshHost']) ? 'ssh' : 'direct';
      this.sshHost = found.sshHost ?? '';
    }
    this.skipVerify = found.skipVerify ?? false;
    if (both.some(needsTls))
      this.transport = needsTls(found) || this.#hasCertificates() ? 'tls' : 'plain';
    this.addressesTyped();
    return found;
  }

  /** Takes only the certificates and the key from a text. */
  pasteCertificates(text: string): void {
    const found = readPasted(text);
    for (const part of PEM_PARTS) this[part].text = found[part] ?? this[part].text;
    if (this.#hasCertificates()) this.transport = 'tls';
  }

  #hasCertificates(): boolean {
    return PEM_PARTS.some((part) => this[part].isGiven);
  }

  /** A scheme that is written down says which transport is meant. */
  addressesTyped(): void {
    const scheme = /(https?):\/\//i.exec(this.addresses)?.[1]?.toLowerCase();
    if (scheme !== undefined) this.transport = scheme === 'https' ? 'tls' : 'plain';
  }

  /** And the other way round. */
  transportChosen(): void {
    const scheme = this.transport === 'tls' ? 'https://' : 'http://';
    this.addresses = this.addresses.replace(/https?:\/\//gi, scheme);
  }

  /** Whether some member answers. Where the other transport is spoken, that one is tried as well. */
  async try(): Promise<boolean> {
    this.touched = true;
    if (this.trying || this.#isWrong) return false;
    this.trying = true;
    this.failure = null;
    try {
      if (this.#credentials !== null) await this.#credentials;
      const { domain, domainName } = this.#pasted;
      const isMeant = domain !== undefined && this.addresses === domain;
      if (isMeant) await this.#discover(domain, domainName);
      await this.#test();
      const silent = this.#silentDomain();
      if (silent !== null)
        await this.#discover(silent).then(
          () => this.#test(),
          () => {},
        );
      const other = this.#otherTransport();
      if (other !== null) {
        this.transport = other;
        this.transportChosen();
        await this.#test();
      }
    } catch (error) {
      this.tests = [];
      this.failure = errorText(error);
    } finally {
      this.trying = false;
    }
    return this.works;
  }

  /** The cluster, if it works or is wanted as it is; else null, and the form says why. */
  async save(isWanted = false): Promise<ClusterSummary | null> {
    this.touched = true;
    if (this.saving || this.isUnchanged || this.#isWrong || this.nameProblem !== null) return null;
    this.saving = true;
    try {
      if (!isWanted && !this.works && !(await this.try())) return null;
      this.failure = null;
      return await this.#send();
    } catch (error) {
      this.failure = errorText(error);
      return null;
    } finally {
      this.saving = false;
    }
  }

  async #send(): Promise<ClusterSummary> {
    const client = this.#client;
    const input = { name: this.#finalName(), ...this.#input() };
    const saved =
      this.#savedId === null
        ? await client.call('clusters.addRemote', input)
        : await client.call('profiles.edit', { clusterId: this.#savedId, ...input });
    this.#savedId = saved.id;
    if (this.clusterId !== null || this.changes === 'free') return saved;
    const cluster = { clusterId: saved.id };
    if (this.changes === 'guarded') return client.call('clusters.guard', cluster);
    return client.call('clusters.setReadOnly', { ...cluster, readOnly: true });
  }

  async #test(): Promise<void> {
    const { clusterId } = this;
    const input = this.#input();
    this.tests = await this.#client.call('clusters.testEndpoints', {
      ...input,
      ...(clusterId === null ? {} : { clusterId }),
    });
    this.#tried = JSON.stringify(input);
    this.isTriedUnverified = input.tls?.skipVerify === true;
  }

  /** Takes the members that a domain's DNS names. */
  async #discover(domain: string, name?: string): Promise<void> {
    const input = { domain, ...(name === undefined ? {} : { name }) };
    const { endpoints } = await this.#client.call('clusters.discover', input);
    if (this.name.trim() === '') this.name = freeName(domain, this.#others());
    this.addresses = endpoints.join(', ');
    this.addressesTyped();
  }

  /** A name at which nobody answers may be that of a domain. */
  #silentDomain(): string | null {
    const [test, ...others] = this.tests;
    const isSilent = test?.problem != null && SILENT.includes(test.problem) && others.length === 0;
    const name = this.addresses.trim();
    return isSilent && this.reach === 'direct' && DOMAIN.test(name) ? name : null;
  }

  #otherTransport(): Transport | null {
    const wants = (problem: EndpointTest['problem']) =>
      this.tests.length > 0 && this.tests.every((test) => test.problem === problem);
    if (wants('tlsExpected')) return 'tls';
    // Falling back would drop the certificates, or send the password unencrypted.
    const hasCredentials = this.#hasCertificates() || this.user.trim() !== '';
    return wants('plainExpected') && !hasCredentials ? 'plain' : null;
  }

  #all(): string {
    return this.#finalName() + this.#settings();
  }

  #settings(): string {
    return JSON.stringify(this.#input());
  }

  #input(): AccessInput {
    const isTls = this.transport === 'tls';
    const user = this.user.trim();
    const kubernetes = this.reach === 'kubernetes' ? this.kube.via() : null;
    const schemed = (text: string) => (isTls && !text.includes('://') ? `https://${text}` : text);
    return {
      endpoints: [...new Set(splitAddresses(this.addresses).map(schemed))],
      ...(isTls ? { tls: this.#tls() } : {}),
      ...(user === '' ? {} : { user: { name: user, ...this.#password() } }),
      ...(this.reach === 'proxy' ? { via: { kind: 'proxy', url: this.proxy.trim() } } : {}),
      ...(this.reach === 'ssh' ? { via: { kind: 'ssh', host: this.sshHost.trim() } } : {}),
      ...(kubernetes === null ? {} : { via: kubernetes }),
      ...(this.timeout.trim() === '' ? {} : { timeoutSeconds: Number(this.timeout) }),
      ...(this.keepAlive.trim() === '' ? {} : { keepAliveSeconds: Number(this.keepAlive) }),
    };
  }

  #password(): { password?: string } {
    return this.password === '' && this.keepsPassword ? {} : { password: this.password };
  }

  #tls(): NonNullable<AccessInput['tls']> {
    const serverName = this.serverName.trim();
    const isKept = this.passphrase === '' && this.keepsPassphrase;
    return {
      ca: this.ca.input(),
      cert: this.cert.input(),
      key: this.key.input(),
      skipVerify: this.skipVerify,
      ...(isKept ? {} : { passphrase: this.passphrase }),
      ...(serverName === '' ? {} : { serverName }),
    };
  }

  #finalName(): string {
    return this.name.trim() === '' ? this.suggestedName : this.name.trim();
  }

  /** "etcd-1.shop.example" for https://etcd-1.shop.example:2379; with the port for a second cluster there, and on this machine. */
  #nameOfHost(): string {
    if (this.reach === 'kubernetes') return freeName(this.kube.name, this.#others());
    const [first = ''] = splitAddresses(this.addresses);
    const [, host = '', port = ''] = /^(.*):(\d+)$/.exec(readAddress(first)?.address ?? '') ?? [];
    if (host === '') return '';
    const others = this.#others();
    const short = host.slice(0, MAX_NAME_CHARS - 10);
    const isTaken = others.some(({ name }) => name === short);
    // On this machine only the port tells one from the other.
    if (isThisMachine(first)) return freeName(`${short}-${port}`, others);
    return freeName(isTaken && port !== DEFAULT_PORT ? `${short}-${port}` : short, others);
  }
}

export function addressProblem(text: string): AddressProblem | null {
  const addresses = splitAddresses(text);
  if (addresses.length === 0) return { key: 'errNone' };
  if (addresses.length > MAX_ENDPOINTS) return { key: 'errTooMany' };
  const wrong = addresses.find((address) => readAddress(address) === null);
  if (wrong === undefined) return null;
  return { key: hasWrongPort(wrong) ? 'errPort' : 'errAddress', address: wrong };
}

function isSeconds(text: string, min: number, max: number): boolean {
  const value = text.trim();
  return value === '' || (/^\d+$/.test(value) && Number(value) >= min && Number(value) <= max);
}
