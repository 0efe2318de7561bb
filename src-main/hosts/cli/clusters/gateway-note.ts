import { flagValue } from '#common/clusters/node-flags.ts';
import type { Output } from '../output/output.ts';

interface Settings {
  engine?: { kind: string } | undefined;
  clientHost?: unknown;
  flags?: readonly string[] | undefined;
}

/** Reports that an etcd binary runs without its JSON gateway, because its HTTP clients get only a 404. */
export function noteMissingGateway(
  { engine, clientHost, flags = [] }: Settings,
  output: Output,
): void {
  if (engine?.kind !== 'binary' || flagValue(flags, 'enable-grpc-gateway') !== undefined) return;
  output.err("Note: etcd's JSON gateway is off, because web pages could reach it.\n");
  // On an opened address, that flag is refused.
  if (clientHost !== undefined) return;
  output.err('hint: for clients such as Patroni, add --node-flag enable-grpc-gateway=true\n');
}
