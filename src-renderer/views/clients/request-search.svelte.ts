import type { RequestFilter } from '#contract/clients/clients.ts';
import { typedBytes } from '#lib/bytes.ts';
import type { ViewParams } from '#lib/view.ts';

/** Each selects the methods whose name starts with it. */
export const METHODS = [
  'Range',
  'Put',
  'DeleteRange',
  'Txn',
  'Watch',
  'Lease',
  'Lock',
  'Campaign',
  'Compact',
  'Auth',
  'Member',
];
export const DURATIONS_MS = [1, 10, 100, 1_000];
export const MAX_PREFIX_CHARS = 4_096;

/** The selected client and the fields that filter its requests. */
export class RequestSearch {
  client = $state<string>();
  prefix = $state('');
  method = $state('');
  minMs = $state('');
  onlyFailures = $state(false);
  withOwn = $state(false);

  readonly filter = $derived<RequestFilter>({
    client: this.client,
    prefix: typedBytes(this.prefix),
    method: this.method,
    onlyFailures: this.onlyFailures,
    minDurationMs: Number(this.minMs),
    withOwn: this.withOwn,
  });

  get isFiltered(): boolean {
    return [this.client, this.prefix, this.method, this.minMs, this.onlyFailures].some(Boolean);
  }

  get params(): ViewParams {
    return {
      client: this.client ?? '',
      search: this.prefix,
      method: this.method,
      minMs: this.minMs,
      failures: this.onlyFailures ? '1' : '',
      own: this.withOwn ? '1' : '',
    };
  }

  go({ client, search = '', method = '', minMs = '', failures, own }: ViewParams): void {
    this.client = client;
    this.prefix = search.slice(0, MAX_PREFIX_CHARS);
    this.method = METHODS.includes(method) ? method : '';
    this.minMs = DURATIONS_MS.includes(Number(minMs)) ? minMs : '';
    this.onlyFailures = failures === '1';
    this.withOwn = own === '1';
  }
}
