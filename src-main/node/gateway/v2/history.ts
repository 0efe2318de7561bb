import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { Event_EventType as EventType, type KeyValue } from '#proto/etcd/kv.ts';
import { RangeRequest } from '#proto/etcd/rpc.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { WatchEvent } from '../../mvcc/types.ts';
import { V2Error } from './errors.ts';
import {
  ALL,
  eventOf,
  fileKey,
  LAST_CHANGE,
  nodeOf,
  pathOf,
  ROOT_DIR,
  replacedFile,
  type V2Event,
} from './layout.ts';
import { atIndex } from './store.ts';

/** As in etcd. */
const MAX_EVENTS = 1000;
/** Limits the total size of the history when values are large. */
const MAX_CHARACTERS = 32 * 1024 * 1024;

interface HistoryEntry {
  index: number;
  /** The path of the affected node. */
  key: string;
  /** The JSON line that is sent to waiters. */
  line: string;
  /** The paths of all nodes that the change removed. */
  removed: ReadonlySet<string | undefined>;
  /** The path of the removed directory, if any. */
  removedDir: string | undefined;
}

export interface Waiter {
  readonly path: string;
  readonly recursive: boolean;
  /** Receives an event as JSON. Returns false if the waiter wants no more. */
  take(line: string): boolean;
  /** Called when the waiter is finished, or may have missed events. */
  end(): void;
}

/** The recent v2 events, and the clients that wait for new ones. */
export class V2History {
  readonly #state: StateMachine;
  readonly #logger: Logger;
  readonly #waiters = new Map<Waiter, number>();
  #events: HistoryEntry[] = [];
  #characters = 0;
  /** The history is complete from this index on. */
  #firstIndex = 0;

  constructor(state: StateMachine, logger: Logger) {
    this.#state = state;
    this.#logger = logger;
    this.#follow(this.#start());
  }

  get waiterCount(): number {
    return this.#waiters.size;
  }

  /** Returns the index to watch from; 0 selects the next one. Throws V2Error if that history has been cleared. */
  since(waitIndex: number): number {
    const { revision } = this.#state;
    const since = waitIndex || revision + 1;
    if (since >= this.#firstIndex) return since;
    const reason = `the requested history has been cleared [${this.#firstIndex}/${since}]`;
    throw new V2Error('HistoryCleared', reason, revision);
  }

  /** Delivers past and future events from that index on, until the waiter is finished or leaves. */
  wait(waiter: Waiter, since: number): void {
    for (const happened of this.#events) {
      if (happened.index < since || !concerned(happened, waiter)) continue;
      if (waiter.take(happened.line)) continue;
      waiter.end();
      return;
    }
    this.#waiters.set(waiter, since);
  }

  leave(waiter: Waiter): void {
    this.#waiters.delete(waiter);
  }

  /** Ends all waiters. */
  end(): void {
    const waiters = [...this.#waiters.keys()];
    this.#waiters.clear();
    for (const waiter of waiters) waiter.end();
  }

  #follow(startRevision: number): void {
    const spec = { ...ALL, startRevision, noPut: false, noDelete: false, prevKv: true };
    this.#state.hub.watch(spec, {
      deliver: ({ events }) => {
        try {
          for (const happened of happenings(events)) this.#add(happened);
        } catch (error) {
          // Any client can write invalid data to these keys, and an exception during apply would crash every member.
          this.#logger.error('failed to deliver a v2 event', {
            error: errorMessage(error),
          });
        }
        return true;
      },
      // This member fell so far behind that it received a snapshot without the history.
      compacted: () => {
        this.#events = [];
        this.#characters = 0;
        this.#firstIndex = this.#state.revision + 1;
        this.end();
        this.#follow(this.#firstIndex);
      },
    });
  }

  #add(happened: HistoryEntry): void {
    this.#events.push(happened);
    this.#characters += happened.line.length;
    while (this.#events.length > MAX_EVENTS || this.#characters > MAX_CHARACTERS) {
      const { index, line } = this.#events.shift() as HistoryEntry;
      this.#characters -= line.length;
      this.#firstIndex = index + 1;
    }
    for (const [waiter, since] of [...this.#waiters]) {
      if (happened.index < since || !concerns(happened, waiter)) continue;
      if (waiter.take(happened.line)) continue;
      this.#waiters.delete(waiter);
      waiter.end();
    }
  }

  /** Returns the revision of the oldest change that fits in the history and is not compacted. */
  #start(): number {
    const { revision, compactRevision } = this.#state;
    const key = Buffer.from(LAST_CHANGE);
    let first = revision + 1;
    for (let count = 0; count < MAX_EVENTS; count++) {
      const before = RangeRequest.fromPartial({ key, revision: first - 1 });
      const last = this.#state.range(before).kvs[0];
      if (last === undefined) return first;
      if (last.modRevision <= compactRevision) {
        this.#firstIndex = last.modRevision + 1;
        return first;
      }
      first = last.modRevision;
    }
    this.#firstIndex = first;
    return first;
  }
}

/**
 * Like `concerns`, for past events (event_history.go). It also matches hidden nodes, and waiters inside a removed
 * directory.
 */
function concerned(happened: HistoryEntry, waiter: Waiter): boolean {
  const { key, removedDir } = happened;
  const { path, recursive } = waiter;
  if (removedDir !== undefined && path.startsWith(`${removedDir}/`)) return true;
  return (
    concerns(happened, waiter) || (recursive && key.startsWith(path === '/' ? path : `${path}/`))
  );
}

/** Returns true if a live event matches a waiter, by etcd's rules (server/etcdserver/api/v2store/watcher_hub.go). */
function concerns({ key, removed }: HistoryEntry, { path, recursive }: Waiter): boolean {
  if (key === path || removed.has(path)) return true;
  const top = path === '/' ? '' : path;
  // A hidden node is visible only to waiters that name it.
  return recursive && key.startsWith(`${top}/`) && !key.includes('/_', top.length);
}

/** Converts the v3 events of one or more revisions to v2 events. */
function happenings(events: readonly WatchEvent[]): HistoryEntry[] {
  const revisions = Map.groupBy(events, ({ kv }) => kv?.modRevision ?? 0);
  return [...revisions].flatMap(([index, changes]) => eventsOf(index, changes));
}

function eventsOf(index: number, changes: readonly WatchEvent[]): HistoryEntry[] {
  const keys = new Map(changes.map((change) => [change.kv?.key.toString() ?? '', change]));
  const record = eventOf(keys.get(LAST_CHANGE)?.kv);
  if (record === undefined) return [...keys].flatMap((entry) => byOthers(index, ...entry));
  const { node, refresh } = record;
  if (refresh) return [];
  const { key = '' } = node;
  const file = keys.get(fileKey(key));
  const isWritten = file?.type === EventType.PUT;
  const old = replacedFile(key, (name) => keys.get(name)?.prevKv, Date.now());
  const event = {
    ...record,
    node: { key, ...(isWritten && valueIn(file.kv)), ...node },
    prevNode: record.prevNode === undefined ? old : { value: old?.value, ...record.prevNode },
  };
  const removed = changes
    .filter(({ type }) => type === EventType.DELETE)
    .map(({ kv }) => pathOf(kv?.key.toString() ?? ''));
  return [happened(index, event, new Set(removed))];
}

function happened(index: number, event: V2Event, removed: HistoryEntry['removed']): HistoryEntry {
  const { action, node, prevNode } = atIndex(event, index);
  const line = `${JSON.stringify({ action, node, prevNode })}\n`;
  const { key = '' } = node;
  const isRemoved = (action === 'delete' || action === 'expire') && prevNode?.dir === true;
  return { index, key, line, removed, removedDir: isRemoved ? key : undefined };
}

const valueIn = (kv: KeyValue | undefined) => kv && { value: kv.value.toString() };

/** Converts a change that a v3 client, such as the app, made directly to a v2 key. */
function byOthers(index: number, key: string, { type, kv, prevKv }: WatchEvent): HistoryEntry[] {
  const path = pathOf(key);
  if (path === undefined || path === ROOT_DIR) return [];
  const dir = key.endsWith('/');
  const nodeAt = (version: KeyValue) => nodeOf(path, dir, version, {}, 0);
  const prevNode = prevKv && nodeAt(prevKv);
  const isWritten = type === EventType.PUT && kv !== undefined;
  const node = isWritten
    ? nodeAt(kv)
    : { key: path, dir: dir || undefined, createdIndex: prevNode?.createdIndex };
  const event = { action: isWritten ? 'set' : 'delete', node, prevNode };
  return [happened(index, event, new Set())];
}
