import type { IncomingMessage, ServerResponse } from 'node:http';
import { idToHex } from '#base/bytes.ts';
import { EventKind, type RaftResponse, Role } from '#proto/raftdeck/inspect.ts';
import type { LatencyHistogram } from '../../metrics/latency-histogram.ts';
import type { PeerTraffic } from '../../peer/traffic.ts';
import { respond } from '../respond.ts';
import type { V2History } from './history.ts';
import { allows, reply } from './reply.ts';
import type { V2Backend, V2Store } from './store.ts';

/** A member's Raft statistics. */
export interface RaftStats {
  inspectRaft(afterEvent: number): RaftResponse;
  /** Heartbeat round-trip times since startup. */
  readonly roundTrips: ReadonlyMap<bigint, LatencyHistogram>;
  /** The number of append messages, including probes. */
  readonly appends: { readonly sent: number; readonly received: number };
}

export interface V2StatsDeps {
  readonly backend: V2Backend;
  readonly figures: RaftStats;
  readonly traffic: PeerTraffic;
  readonly store: V2Store;
  readonly history: V2History;
}

/** Serves `/v2/stats/self`, `/v2/stats/leader` and `/v2/stats/store`. */
export class V2Stats {
  readonly #deps: V2StatsDeps;

  constructor(deps: V2StatsDeps) {
    this.#deps = deps;
  }

  handle(name: string, request: IncomingMessage, response: ServerResponse): void {
    const { store, history } = this.#deps;
    const pages = new Map<string, () => unknown>([
      ['self', () => this.#self()],
      ['leader', () => this.#leader()],
      ['store', () => ({ ...store.counts, watchers: history.waiterCount })],
    ]);
    const page = pages.get(name);
    if (page === undefined) respond(response, 404, '404 page not found\n');
    else if (allows(request.method, ['GET'], response)) {
      const body = page();
      if (body !== undefined) reply(response, 200, body);
      else reply(response, 403, { message: 'not current leader' });
    }
  }

  #self(): unknown {
    const { backend, figures } = this.#deps;
    const { role, leader, startMs, nowMs, events } = figures.inspectRaft(0);
    const { received, sent } = figures.appends;
    const known = events.findLast(({ kind }) => kind === EventKind.LEADER_KNOWN);
    const sinceMs = known?.atMs ?? startMs;
    return {
      name: backend.members().find(({ ID }) => ID === backend.memberId)?.name ?? '',
      id: idToHex(backend.memberId),
      state: role === Role.LEADER ? 'StateLeader' : 'StateFollower',
      startTime: new Date(startMs).toISOString(),
      leaderInfo: {
        leader: leader === 0n ? '' : idToHex(leader),
        uptime: `${(nowMs - sinceMs) / 1000}s`,
        startTime: new Date(sinceMs).toISOString(),
      },
      recvAppendRequestCnt: received,
      sendAppendRequestCnt: sent,
    };
  }

  /** Returns undefined unless this member is the leader. */
  #leader(): unknown {
    const { backend, figures, traffic } = this.#deps;
    const { leader, peers } = figures.inspectRaft(0);
    if (leader !== backend.memberId) return undefined;
    const followers = peers.map(({ id }) => {
      const times = figures.roundTrips.get(id)?.summary();
      const latency = {
        current: times?.newest ?? 0,
        average: times?.average ?? 0,
        standardDeviation: times?.deviation ?? 0,
        minimum: times?.least ?? 0,
        maximum: times?.most ?? 0,
      };
      const fail = traffic.members.get(id)?.lostFrames ?? 0;
      return [idToHex(id), { latency, counts: { fail, success: times?.count ?? 0 } }];
    });
    return { leader: idToHex(leader), followers: Object.fromEntries(followers) };
  }
}
