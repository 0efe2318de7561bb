/** Test fixtures for watches, with manually fed streams and manually drawn frames. */

import type { StreamInput } from '#contract/streams.ts';
import { EventBatch, packEvents } from '#contract/watch/batch.ts';
import type { WatchEventView, WatchItem } from '#contract/watch/watch.ts';
import { memoryStorage } from '#lib/text-storage.ts';
import { FakeClient, type OpenedStream } from '#testing/fake-client.ts';
import type { EventLog } from '../events/event-log.ts';
import type { Notifier } from '../notifications/notice-rules.svelte.ts';
import { savedRules } from '../saved-watches.ts';
import { WatchBoard } from '../watch-board.svelte.ts';
import { WatchSession } from '../watch-session.svelte.ts';
import type { WatchTarget } from '../watch-target.ts';

export const utf8 = (text: string) => new TextEncoder().encode(text);

export function target(prefix: string, change: Partial<WatchTarget> = {}): WatchTarget {
  const none = new Uint8Array();
  const base = { scope: 'prefix', rangeEnd: none, startRevision: 0, only: null } as const;
  return { ...base, key: utf8(prefix), ...change };
}

export function event(
  modRevision: number,
  change: Partial<WatchEventView> & { name?: string } = {},
): WatchEventView {
  const { name = `k${modRevision}`, ...rest } = change;
  return {
    type: 'put',
    key: utf8(name),
    value: rest.type === 'delete' ? null : utf8('v'),
    prevValue: null,
    modRevision,
    createRevision: modRevision,
    version: 1,
    lease: null,
    receivedAtMs: 0,
    ...rest,
  };
}

export function batchOf(...list: WatchEventView[]): EventBatch {
  return new EventBatch(packEvents(list));
}

export function batch(...list: WatchEventView[]): WatchItem {
  return { kind: 'batch', count: list.length, bytes: packEvents(list) };
}

/** Returns a batch whose last revision has no further events. */
export function completeBatch(...list: WatchEventView[]): WatchItem {
  return { kind: 'batch', count: list.length, bytes: packEvents(list), isComplete: true };
}

/** Returns a batch with one event per revision. */
export function events(from: number, to: number): WatchItem {
  const list: WatchEventView[] = [];
  for (let revision = from; revision <= to; revision++) list.push(event(revision));
  return batch(...list);
}

export const opened = { kind: 'opened', revision: 10, node: 'n1' } satisfies WatchItem;

export class Bench {
  readonly fake = new FakeClient();
  frames: (() => void)[] = [];
  nowMs = 1_000;

  readonly #options = {
    client: this.fake.client,
    clusterId: 'c1',
    schedule: (run: () => void) => {
      this.frames.push(run);
      return () => {
        this.frames = this.frames.filter((frame) => frame !== run);
      };
    },
    nowMs: () => this.nowMs,
  };

  /** The streams that were opened, oldest first. */
  get opened(): readonly OpenedStream[] {
    return this.fake.streams;
  }

  /** The start revision of the latest stream. */
  get startRevision(): number | undefined {
    return (this.fake.lastStream('watch.open').input as StreamInput<'watch.open'>).startRevision;
  }

  session(startRevision = 0, log?: EventLog): WatchSession {
    return new WatchSession({
      ...this.#options,
      id: 1,
      target: target('/', { startRevision }),
      log,
    });
  }

  board(notifier?: Notifier): WatchBoard {
    return new WatchBoard({
      ...this.#options,
      savedRules: savedRules(memoryStorage(), 'c1'),
      notifier,
    });
  }

  send(...items: WatchItem[]): void {
    this.opened.at(-1)?.push(...items);
  }

  draw(): void {
    const frames = this.frames;
    this.frames = [];
    for (const frame of frames) frame();
  }
}
