import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { EndpointTest } from '#contract/clusters/profiles.ts';
import type { ConnectionFields, Transport } from './connection-fields.svelte.ts';
import type { Pasted } from './paste.ts';

const NO_RESPONSE: readonly EndpointTest['problem'][] = [
  'dns',
  'refused',
  'unreachable',
  'timeout',
];
/** Matches a domain name, but not an IP address. */
const DOMAIN = /^[\w-]+(\.[\w-]+)*\.[a-z][\w-]*$/i;

/** Tests the form's settings, and corrects them where it can: by SRV discovery, or by switching the transport. */
export class ConnectionTest {
  results = $state.raw<readonly EndpointTest[]>([]);
  /** Its error means that the test itself could not run. */
  readonly call = new Call();
  /** True if `results` were obtained without TLS verification, even if the form has changed since. */
  wasUnverified = $state(false);
  /** The user that `results` were obtained for without a password, or null. */
  userWithoutPassword = $state<string | null>(null);
  /** Resolves when the latest test has ended. */
  finished: Promise<void> = Promise.resolve();
  /** The settings that `results` belong to, as JSON. */
  #tested = $state('');
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #fields: ConnectionFields;
  readonly #clusterId: string | null;
  readonly #onDiscovered: (domain: string) => void;

  /** `clusterId` is the saved connection that supplies the secrets left unchanged in the form. */
  constructor(
    client: Pick<ContractClient, 'call'>,
    fields: ConnectionFields,
    clusterId: string | null,
    onDiscovered: (domain: string) => void,
  ) {
    this.#client = client;
    this.#fields = fields;
    this.#clusterId = clusterId;
    this.#onDiscovered = onDiscovered;
  }

  /** True if the settings have changed since the test. */
  get isStale(): boolean {
    return this.results.length > 0 && this.#tested !== JSON.stringify(this.#fields.input());
  }

  /** True if at least one member responded with the current settings. */
  get passed(): boolean {
    return !this.isStale && this.results.some(({ ok }) => ok);
  }

  get isRunning(): boolean {
    return this.call.isRunning;
  }

  /** Runs the test. A pasted discovery domain is resolved first. */
  run(pasted: Pasted): Promise<void> {
    this.finished = this.#run(pasted);
    return this.finished;
  }

  async #run(pasted: Pasted): Promise<void> {
    const { ok } = await this.call.read(() => this.#testAndCorrect(pasted));
    if (!ok) this.results = [];
  }

  async #testAndCorrect({ domain, domainName }: Pasted): Promise<void> {
    const fields = this.#fields;
    if (fields.credentialsLoaded !== null) await fields.credentialsLoaded;
    if (fields.addresses === domain) await this.#discover(domain, domainName);
    await this.#test();
    const possibleDomain = this.#possibleDomain();
    if (possibleDomain !== null) {
      await this.#discover(possibleDomain).then(
        () => this.#test(),
        () => {},
      );
    }
    const other = this.#otherTransport();
    if (other !== null) {
      fields.setTransport(other);
      await this.#test();
    }
  }

  async #test(): Promise<void> {
    const clusterId = this.#clusterId;
    const input = this.#fields.input();
    this.results = await this.#client.call('clusters.testEndpoints', {
      ...input,
      ...(clusterId === null ? {} : { clusterId }),
    });
    this.#tested = JSON.stringify(input);
    this.wasUnverified = input.tls?.skipVerify === true;
    this.userWithoutPassword = input.user?.password === '' ? input.user.name : null;
  }

  /** Replaces the addresses with the members in a domain's SRV records. */
  async #discover(domain: string, name?: string): Promise<void> {
    const input = { domain, ...(name === undefined ? {} : { name }) };
    const { endpoints } = await this.#client.call('clusters.discover', input);
    this.#onDiscovered(domain);
    this.#fields.setAddresses(endpoints.join(', '));
  }

  /** Returns the only address if it did not respond and could be a discovery domain. */
  #possibleDomain(): string | null {
    const [result, ...others] = this.results;
    if (result === undefined || others.length > 0 || !NO_RESPONSE.includes(result.problem))
      return null;
    const name = this.#fields.addresses.trim();
    return this.#fields.tunnel.kind === 'direct' && DOMAIN.test(name) ? name : null;
  }

  /** Returns the transport to retry with, if every member expects the other transport. */
  #otherTransport(): Transport | null {
    const allFailedWith = (problem: EndpointTest['problem']) =>
      this.results.length > 0 && this.results.every((result) => result.problem === problem);
    if (allFailedWith('tlsExpected')) return 'tls';
    // Falling back would drop the certificates, or send the password unencrypted.
    const hasCredentials = this.#fields.tls.hasCertificates || this.#fields.login.hasUser;
    return allFailedWith('plainExpected') && !hasCredentials ? 'plain' : null;
  }
}
