/** Implements `raftdeck requests`. */

import { settlesWithin } from '#base/clock.ts';
import { scoped } from '#base/disposable.ts';
import { CodedError } from '#base/errors.ts';
import { V2_EXPIRY_METHOD } from '#base/request-record.ts';
import {
  clientText,
  effectText,
  moreEffectsText,
  reasonText,
  resultText,
  spanText,
} from '#common/clients/wording.ts';
import { displayText } from '#common/escapes.ts';
import { formatSize } from '#common/sizes.ts';
import type { RecordingState, RequestRow } from '#contract/clients/rows.ts';
import { clientsMessage } from '#messages/clients.ts';
import { HTTP_ROUTES } from '#proto/etcd/http.ts';
import { failure } from '#remote/failure.ts';
import { requestJsonLine } from '#services/clients/json-lines.ts';
import { matchesMethod } from '#services/clients/request-log.ts';
import { type EscapeOptions, parseArgument } from './keys/escaping.ts';
import { EXIT_OK, type Output } from './output/output.ts';
import { Shutdown } from './shutdown.ts';
import { type ClusterFlags, type Target, withCluster } from './target/cluster.ts';

/** Waiting does not solve these problems. */
const PERMANENT = ['Unsupported', 'PermissionDenied', 'Unauthenticated'];
/** After a signal, the command waits this long for the requests that the nodes have not reported yet. */
const LAST_REQUESTS_MS = 3_000;
const METHODS = [
  ...HTTP_ROUTES.map(([, path]) => path.slice(path.lastIndexOf('/') + 1)),
  ...['RangeStream', 'LeaseExpired', V2_EXPIRY_METHOD, 'HealthCheck', 'HealthWatch'],
  ...['GET', 'PUT', 'POST', 'DELETE'].map((verb) => `${verb} /v2/keys`),
];

export interface RequestsFlags extends ClusterFlags, EscapeOptions {
  prefix?: string;
  method?: string;
  client?: string[];
  excludeClient?: string[];
  excludeMethod?: string[];
  effects?: true;
  errors?: true;
  slowerThan?: number;
  own?: true;
  messages?: true;
  json?: true;
}

/** Runs until a signal arrives or the reader closes the pipe. */
export async function printRequests(flags: RequestsFlags, output: Output): Promise<number> {
  const prefix = flags.prefix === undefined ? undefined : parseArgument(flags.prefix, flags);
  for (const method of [flags.method ?? [], flags.excludeMethod ?? []].flat()) {
    if (METHODS.some((name) => matchesMethod(name, method))) continue;
    output.err(
      `Warning: no method of etcd starts with "${displayText(method)}". Examples are Range, Put, Txn, Watch and Lease.\n`,
    );
  }
  await withCluster({ ...flags, runsUntilStopped: true }, output, async (target) => {
    using shutdown = scoped(new Shutdown());
    let stopAtMs = Number.POSITIVE_INFINITY;
    const following = follow(target, prefix, flags, output, () => stopAtMs);
    void shutdown.requested.then(async () => {
      stopAtMs = Date.now();
      if (await settlesWithin(LAST_REQUESTS_MS, following)) return;
      output.err(
        'Warning: the last requests may be missing, because they did not arrive in time.\n',
      );
      target.client.close();
    });
    try {
      await following;
    } catch (error) {
      if (!shutdown.isRequested) throw error;
    }
  });
  return EXIT_OK;
}

/** Returns once the requests before `stopAtMs` are printed, or the pipe is closed. */
async function follow(
  { client, clusterId }: Target,
  prefix: Uint8Array | undefined,
  flags: RequestsFlags,
  output: Output,
  stopAtMs: () => number,
): Promise<void> {
  const filter = {
    prefix,
    method: flags.method,
    exceptMethods: flags.excludeMethod,
    clientsLike: flags.client,
    exceptClientsLike: flags.excludeClient,
    onlyFailures: flags.errors,
    minDurationMs: flags.slowerThan,
    withOwn: flags.own,
  };
  const input = { clusterId, filter, record: true, withMessages: flags.messages === true };
  const format = (row: RequestRow): string =>
    flags.json || flags.messages ? requestJsonLine(row) : textLine(row, flags.effects === true);
  let previous: RecordingState | undefined;
  const isStopped = await client.follow('clients.requests', input, async (batch) => {
    reportChanges(previous, batch, output);
    previous = batch;
    if (batch.rows.length > 0 && !(await output.write(batch.rows.map(format).join(''))))
      return true;
    return batch.completeUntilMs > stopAtMs();
  });
  if (!isStopped) throw failure('Unavailable', 'the cluster was removed or the app has exited');
}

/** Throws if no node records and waiting cannot help, because silence would look like an idle cluster. */
function reportChanges(
  previous: RecordingState | undefined,
  { nodes, dropped, interruptions, behindSeconds }: RecordingState,
  output: Output,
): void {
  const working = nodes.filter(({ problem }) => problem === null).length;
  const problems = nodes.flatMap(({ problem }) => problem ?? []);
  const fatal = problems.find(({ code }) => previous === undefined || PERMANENT.includes(code));
  if (working === 0 && fatal) {
    if (previous !== undefined) output.err('Warning: the last requests may be missing.\n');
    throw new CodedError(fatal.code, fatal.message, { hint: fatal.hint });
  }
  if (nodes.length === 0 && previous === undefined) {
    throw failure('Unavailable', 'no node of the cluster is running');
  }
  for (const { name, problem } of nodes) {
    const before = previous?.nodes.find((one) => one.name === name)?.problem;
    if (problem === null && before) output.err(`${displayText(name)} is recording again.\n`);
    if (problem === null || problem.code === before?.code) continue;
    output.err(`Warning: ${problem.message}.${problem.hint ? ` ${problem.hint}` : ''}\n`);
  }
  if (previous === undefined) {
    output.err(`Recording requests on ${working} ${working === 1 ? 'node' : 'nodes'}.\n`);
    return;
  }
  if (nodes.length === 0 && previous.nodes.length > 0) output.err('Warning: no node is running.\n');
  if (dropped > previous.dropped) {
    output.err(`Warning: ${dropped - previous.dropped} requests were dropped by a full buffer.\n`);
  }
  if (behindSeconds !== undefined && previous.behindSeconds === undefined) {
    output.err(`Warning: the recording is ${behindSeconds} s behind.\n`);
  }
  if (behindSeconds === undefined && previous.behindSeconds !== undefined) {
    output.err('The recording is no longer behind.\n');
  }
  if (interruptions > previous.interruptions) {
    output.err(
      'Warning: a node stopped, started or was unreachable, so requests may be missing.\n',
    );
  }
}

/** Formats a request as the documented line of text, in which a lease ID is spelled as in JSON. */
function textLine(row: RequestRow, withEffects: boolean): string {
  const { atMs, span, lease, result, revision, durationMs } = row;
  const time = `${new Date(atMs).toTimeString().slice(0, 8)}.${String(atMs % 1_000).padStart(3, '0')}`;
  const reasons = row.reasons.map((reason) => reasonText(reason).text);
  const fields = [
    time,
    displayText(row.node),
    row.client === null ? '-' : clientText(row.client),
    row.method,
    span === null ? '' : spanText(span),
    row.isProgressRequest ? clientsMessage('progressRequest').text : '',
    lease === null ? '' : `lease ${lease}`,
    result.kind === 'error' ? result.status : String(resultText(result)),
    revision === null ? '' : `rev ${revision}`,
    row.requestBytes + row.responseBytes === 0
      ? ''
      : formatSize(row.requestBytes + row.responseBytes),
    durationMs === null ? '' : `${durationMs.toFixed(1)} ms`,
    result.kind === 'error' && reasons.length === 0 ? displayText(result.message) : '',
    withEffects ? effectsText(row) : '',
    ...reasons,
  ];
  return `${fields.filter((field) => field !== '').join('  ')}\n`;
}

function effectsText({ effects, moreEffects }: RequestRow): string {
  const texts = effects.map((effect) => effectText(effect));
  if (moreEffects !== 0) texts.push(moreEffectsText(moreEffects).text);
  return texts.length === 0 ? '' : `=> ${texts.join(', ')}`;
}
