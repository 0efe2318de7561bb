import type { ContractClient } from '#api/client.ts';
import type { AccessInput, Via } from '#contract/clusters/profiles.ts';
import { KubeChoice } from './kube-choice.svelte.ts';

/** The contract's rule: a leading dash would make ssh read the host as an option. */
const SSH_HOST = /^[^-\s]\S{0,255}$/;

/** The connection form's choice of a direct connection, SSH, a proxy or Kubernetes. */
export class TunnelFields {
  kind = $state<'direct' | Via['kind']>('direct');
  proxy = $state('');
  sshHost = $state('');
  readonly kube: KubeChoice;

  constructor(client: Pick<ContractClient, 'call'>) {
    this.kube = new KubeChoice(client);
  }

  get isInvalid(): boolean {
    if (this.kind === 'proxy') return this.proxy.trim() === '';
    if (this.kind === 'ssh') return !SSH_HOST.test(this.sshHost.trim());
    return this.kind === 'kubernetes' && this.kube.chosen === null;
  }

  load(via: Via | null): void {
    this.kind = via?.kind ?? 'direct';
    this.proxy = via?.kind === 'proxy' ? via.url : '';
    this.sshHost = via?.kind === 'ssh' ? via.host : '';
    if (via?.kind === 'kubernetes') this.kube.load(via);
  }

  input(): Pick<AccessInput, 'via'> {
    if (this.kind === 'proxy') return { via: { kind: 'proxy', url: this.proxy.trim() } };
    if (this.kind === 'ssh') return { via: { kind: 'ssh', host: this.sshHost.trim() } };
    const via = this.kind === 'kubernetes' ? this.kube.via() : null;
    return via === null ? {} : { via };
  }
}
