// Validates and suggests the addresses at which members serve /metrics apart from their client port.
import { readAddress } from '#contract/clusters/address.ts';
import type { Via } from '#contract/clusters/profiles.ts';
import { productOf } from '#contract/clusters/store-address.ts';
import { type AddressProblem, addressProblem, splitAddresses } from './addresses.ts';

/** The port that kubeadm, k3s and RKE2 give to etcd's --listen-metrics-urls. */
export const METRICS_PORT = 2381;

/** The port is required, because a default would make Raftdeck probe a port that the user did not give. */
const METRICS_ADDRESS = /^(?:https?:\/\/)?(?:\[[^\]]+\]|[^/:]+):\d+(?:\/(?:metrics\/?)?)?$/i;

export type MetricsProblem = AddressProblem | { key: 'errMetrics'; address: string };

/** Returns null for an empty text, because the addresses are optional. */
export function metricsProblem(text: string): MetricsProblem | null {
  const addresses = splitAddresses(text);
  if (addresses.length === 0) return null;
  const wrong = addresses.find((address) => !METRICS_ADDRESS.test(address));
  return wrong === undefined ? addressProblem(text) : { key: 'errMetrics', address: wrong };
}

/** Returns the usual metrics addresses of the members at `addresses`. */
export function suggestedMetrics(addresses: string, route: 'direct' | Via['kind']): string[] {
  if (productOf(addresses) !== undefined) return [];
  // By default the port is open only on the node's loopback interface. A Kubernetes tunnel always connects to that
  // interface, and uses the host only to select the pod.
  if (route === 'ssh') return [`127.0.0.1:${METRICS_PORT}`];
  const known = splitAddresses(addresses).flatMap((text) => readAddress(text)?.address ?? []);
  return [...new Set(known.map((address) => address.replace(/\d+$/, String(METRICS_PORT))))];
}
