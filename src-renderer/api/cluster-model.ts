import type { ContractClient } from './client.ts';

/** The base of the models whose calls and streams all go to one cluster. */
export abstract class ClusterModel<Client = ContractClient> {
  readonly client: Client;
  readonly clusterId: string;

  constructor(client: Client, clusterId: string) {
    this.client = client;
    this.clusterId = clusterId;
  }
}
