/** Sends requests as other clients do, and reads them from the recorder. */
import { execFile } from 'node:child_process';
import { onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { reasonText } from '#common/clients/wording.ts';
import type { RequestFilter } from '#contract/clients/clients.ts';
import type { RequestRow } from '#contract/clients/rows.ts';
import { programPath } from '#test/support/programs/find.ts';
import type { TestClient } from '../../testing/client.ts';

export function etcdctl(endpoint: string, ...args: string[]): Promise<string> {
  const all = [`--endpoints=${endpoint}`, '--command-timeout=30s', '--dial-timeout=30s', ...args];
  return new Promise((resolve) => {
    execFile(programPath('etcdctl'), all, (_, out, err) => resolve(out + err));
  });
}

export function post(
  url: string,
  body: object,
  headers: Record<string, string> = {},
): Promise<string> {
  const init = { method: 'POST', body: JSON.stringify(body), headers };
  return fetch(url, init).then((response) => response.text());
}

/** Resolves once the nodes record. `where` waits for a row, and for the final name of its client. */
export async function record(client: TestClient, clusterId: string, filter: RequestFilter = {}) {
  const input = { clusterId, filter, record: true, withMessages: true };
  const stream = client.open('clients.requests', input);
  onTestFinished(() => void stream.close());
  const { nodes } = await until('the recording', () => stream.items[0]);
  // On a busy machine a name arrives after its row, and only in a stream like the view's.
  const names = client.open('clients.requests', { clusterId, filter, newest: 5_000 });
  onTestFinished(() => void names.close());
  const rows = (): RequestRow[] => {
    const later = names.items.flatMap(({ rows, renamed = [] }) => [
      ...rows,
      ...renamed.flatMap(({ row }) => row ?? []),
    ]);
    const clients = new Map(later.map(({ seq, client }) => [seq, client]));
    const all = stream.items
      .flatMap((batch) => batch.rows)
      .map((row) =>
        row.client?.isProvisional ? { ...row, client: clients.get(row.seq) ?? row.client } : row,
      );
    const pending = all.findIndex(({ client }) => client?.isProvisional);
    return pending === -1 ? all : all.slice(0, pending);
  };
  const where = (holds: (row: RequestRow) => boolean) =>
    until(`${holds}`, () => rows().find(holds));
  return { nodes, rows, where, items: stream.items };
}

export const reasons = (row: RequestRow) => row.reasons.map((reason) => reasonText(reason).text);
