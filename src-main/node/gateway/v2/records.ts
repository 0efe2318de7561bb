/** Reports the changes and waits of the v2 API to the request recorder. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { V2_EXPIRY_METHOD } from '#base/request-record.ts';
import { Notes } from '#proto/raftdeck/recorder.ts';
import { lostWrites } from '../../apply/findings.ts';
import type { MvccRange } from '../../mvcc/types.ts';
import { effectOf, keptKey, lossNotes } from '../../requests/notes.ts';
import { httpCaller, THE_NODE } from '../../requests/recorder.ts';
import { fileKey, pathOf, ROOT_DIR, rangeUnder } from './layout.ts';
import type { V2Read } from './request.ts';
import type { V2Backend, V2Result } from './store.ts';
import { readKey } from './tree.ts';

/** What a request did, by its response. It is recorded when the response closes. */
export const v2Notes = new WeakMap<ServerResponse, Partial<Notes>>();

export function noteChange(
  { requests }: V2Backend,
  response: ServerResponse,
  result: V2Result,
): void {
  if (requests?.isOn) v2Notes.set(response, changeNotes(result));
}

/** Notes the change if an injected failure has replaced its response with this error. */
export function noteLoss(response: ServerResponse, error: unknown): void {
  const lost = lostWrites.get(error as object);
  if (lost === undefined) return;
  const changes = lost.changes.flatMap(({ type, range }) => {
    const path = pathOf(Buffer.from(range.key).toString());
    if (path === undefined) return [];
    return { type, range: range.end === undefined ? only(path) : below(path) };
  });
  v2Notes.set(response, lossNotes({ ...lost, changes }));
}

export function recordExpiry({ requests }: V2Backend, result: V2Result): void {
  if (!requests?.isOn) return;
  const key = keptKey(Buffer.from(result.event.node.key ?? ''));
  const notes = Notes.create({ ...changeNotes(result), key });
  requests.exchanged(V2_EXPIRY_METHOD, THE_NODE, { notes });
}

/** Lists a wait among the watches of its client until its response closes. `events` returns the number sent. */
export function listWait(
  { requests, state }: V2Backend,
  { path, recursive, waitIndex }: V2Read,
  request: IncomingMessage,
  response: ServerResponse,
  events: () => number,
): void {
  // A client may have left while its request was checked, and the response then never closes again.
  if (requests === undefined || request.socket.destroyed) return;
  const rangeOf = (name: string): MvccRange =>
    recursive && readKey(state, fileKey(path)) === undefined ? below(name) : only(name);
  const watches = () => {
    const options = { startRevision: waitIndex, noPut: false, noDelete: false, prevKv: false };
    return [{ spec: { ...rangeOf(fileKey(path)), ...options }, events: events() }];
  };
  const { watchStreams } = requests.clients;
  watchStreams.set(response, { caller: httpCaller(request), watches });
  response.once('close', () => watchStreams.delete(response));
  if (!requests.isOn) return;
  const effects = [effectOf('watch', recursive ? below(path) : only(path))];
  v2Notes.set(response, { effects, effectCount: 1 });
}

function changeNotes({ event: { action, node, refresh }, index }: V2Result): Partial<Notes> {
  const { key: path = ROOT_DIR, dir } = node;
  const isRemoved = action === 'delete' || action === 'compareAndDelete' || action === 'expire';
  const effect = isRemoved
    ? effectOf('delete', dir ? below(path) : only(path))
    : effectOf('put', only(dir ? `${path}/` : path));
  return { effects: [effect], effectCount: 1, revision: index, isRefresh: refresh === true };
}

function only(name: string): MvccRange {
  return { key: Buffer.from(name), end: undefined };
}

function below(name: string): MvccRange {
  return rangeUnder(name.endsWith('/') ? name : `${name}/`);
}
