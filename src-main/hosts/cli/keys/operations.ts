/** `raftdeck keys operations`, `cancel`, `undo`, `go-on` and `put-away`: what was done to many keys, and the way back. */
import { CodedError } from '../../../base/errors.ts';
import type { ContractErrorCode } from '../../../contract/errors.ts';
import type { KeyOperation, LeftKey } from '../../../contract/keys/operations.ts';
import { asText } from '../../../services/keys/files/entry.ts';
import { EXIT_OK, type Output } from '../output.ts';
import { table } from '../table.ts';
import { type ClusterFlags, type Place, withCluster } from './cluster.ts';
import { countKeys, outcomeJson, runOperation, type Told, waysOn } from './operation.ts';
import { jsonLine } from './read.ts';
import { type Spelling, showWord } from './spelling.ts';

export interface OperationFlags extends ClusterFlags, Spelling {
  json?: true;
}

const WHY: Readonly<Record<LeftKey['why'], string>> = {
  changed: 'changed by somebody else meanwhile',
  leaseEnded: 'its lease has ended',
  tooLarge: 'too large for the cluster',
};

/** All there are; of one, the keys that it left alone. */
export function listOperations(
  id: string | undefined,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  return withCluster({ ...flags, keeps: true }, output, async (place) => {
    if (id !== undefined) return listLeftAlone(place, id, flags, output);
    const all = await operationsOf(place);
    if (flags.json === true) output.out(all.map((one) => operationLine(one)).join(''));
    else if (all.length === 0) output.err(nothingDone(place));
    else output.out(table([['ID', 'WHAT', 'CHANGED', 'BEGUN', 'STATE'], ...all.map(rowOf(flags))]));
    return EXIT_OK;
  });
}

function nothingDone({ byAddress }: Place): string {
  if (byAddress === undefined) return 'Nothing has been done to many keys here.\n';
  return `Nothing has been done to many keys by way of ${byAddress}. Other addresses have a list of their own.\n`;
}

async function listLeftAlone(
  { client, clusterId }: Place,
  id: string,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  await client.follow('keys.leftAlone', { clusterId, id }, async (keys) => {
    const lines = keys.map(({ key, why }) =>
      flags.json === true
        ? jsonLine({ ...asText('key', key), why })
        : `${showWord(key, flags)}: ${WHY[why]}\n`,
    );
    return !(await output.write(lines.join('')));
  });
  return EXIT_OK;
}

/** The one that runs, between two transactions. It is over when this resolves. */
export function cancelOperation(
  wanted: string | undefined,
  flags: OperationFlags,
  output: Output,
): Promise<number> {
  return withCluster({ ...flags, keeps: true }, output, async (place) => {
    const { client, clusterId, again } = place;
    const running = (await operationsOf(place)).find(({ isRunning }) => isRunning);
    if (running === undefined || running.id !== (wanted ?? running.id)) {
      const message = `${wanted ?? 'an operation on many keys'} does not run`;
      const hint = `raftdeck keys operations${again} shows what does`;
      throw new CodedError<ContractErrorCode>('FailedPrecondition', message, { hint });
    }
    const { id, writesPerKey } = running;
    await client.call('keys.bulkCancel', { clusterId, id });
    output.err(`${id} ends with its transaction.\n`);
    let { progress } = running;
    await client.follow('keys.operations', { clusterId }, (all) => {
      const now = all.find((one) => one.id === id);
      progress = now?.progress ?? progress;
      return now?.isRunning !== true;
    });
    const keys = progress.changed / writesPerKey;
    const words = `${id} has changed ${countKeys(keys)}\n`;
    output.out(flags.json === true ? jsonLine(outcomeJson(progress, keys)) : words);
    output.err(waysOn(progress, again));
    return EXIT_OK;
  });
}

export function undoOperation(id: string, flags: OperationFlags, output: Output): Promise<number> {
  return withCluster({ ...flags, isLong: true, keeps: true }, output, async (place) => {
    const { kind, progress, writesPerKey: places } = await operation(place, id);
    // The app refuses an unreadable operation, which must not look like one that changed nothing.
    const total = kind === 'unreadable' ? {} : { total: progress.changed };
    const told: Told = { ...total, places, done: 'put back', kept: 0 };
    const input = { clusterId: place.clusterId, id };
    return runOperation(place, 'keys.bulkUndo', input, told, flags, output);
  });
}

export function goOn(id: string, flags: OperationFlags, output: Output): Promise<number> {
  return withCluster({ ...flags, isLong: true, keeps: true }, output, async (place) => {
    const { writesPerKey: places } = await operation(place, id);
    const told: Told = { places, done: 'changed', kept: 0 };
    const input = { clusterId: place.clusterId, id };
    return runOperation(place, 'keys.goOn', input, told, flags, output);
  });
}

export function putAway(id: string, flags: OperationFlags, output: Output): Promise<number> {
  return withCluster({ ...flags, keeps: true }, output, async (place) => {
    await operation(place, id);
    await place.client.call('keys.putAway', { clusterId: place.clusterId, id });
    output.out(flags.json === true ? jsonLine({ putAway: id }) : `${id} is put away\n`);
    return EXIT_OK;
  });
}

async function operationsOf({ client, clusterId }: Place): Promise<KeyOperation[]> {
  let all: KeyOperation[] = [];
  await client.follow('keys.operations', { clusterId }, (operations) => {
    all = operations;
    return true;
  });
  return all;
}

/** Throws NotFound. */
async function operation(place: Place, id: string): Promise<KeyOperation> {
  const all = await operationsOf(place);
  const found = all.find((one) => one.id === id);
  if (found !== undefined) return found;
  const { again, byAddress } = place;
  const hint =
    byAddress === undefined
      ? `raftdeck keys operations${again} shows those that there are`
      : `name the --endpoints that it was made with; ${byAddress} has a list of its own`;
  throw new CodedError<ContractErrorCode>('NotFound', `there is no operation ${id}`, { hint });
}

function rowOf(flags: Spelling): (operation: KeyOperation) => string[] {
  return (one) => {
    const { id, kind, undoes, places, placeCount, progress, startedAtMs } = one;
    const [first] = places.map(
      ({ key, isPrefix }) => `${showWord(key, flags)}${isPrefix ? '…' : ''}`,
    );
    const more = placeCount > 1 ? ` and ${placeCount - 1} more` : '';
    const what = [kind, undoes ?? first].filter((part) => part !== undefined).join(' ') + more;
    const begun = new Date(startedAtMs).toISOString().slice(0, 19).replace('T', ' ');
    const changed = String(progress.changed / one.writesPerKey);
    return [id, what, changed, begun, stateOf(one)];
  };
}

function stateOf({ kind, error, isRunning, canGoOn, progress }: KeyOperation): string {
  if (kind === 'unreadable') return error ?? kind;
  if (isRunning) return 'running';
  const state = canGoOn ? 'ended early' : 'done';
  return progress.canUndo ? `${state}, can be undone` : state;
}

function operationLine(one: KeyOperation): string {
  const { id, kind, undoes, startedAtMs, looked, total, isRunning, canGoOn, error } = one;
  const { conflicts, canUndo } = one.progress;
  const changed = one.progress.changed / one.writesPerKey;
  const startedAt = new Date(startedAtMs).toISOString();
  const places = one.places.map(({ key, isPrefix }) => ({ ...asText('key', key), isPrefix }));
  const figures = { looked, total, changed, conflicts };
  const state = { isRunning, canGoOn, canUndo, error };
  return jsonLine({ id, kind, undoes, places, startedAt, ...figures, ...state });
}
