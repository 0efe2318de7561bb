/** The intended differences from etcd under faults. docs/reference/node.md gives their reasons to users. */
import type { FaultName, Outcomes } from './trial.ts';

interface Difference {
  /** Default: all faults. */
  faults?: FaultName[];
  names: string[];
  /** The outcome on our node. */
  ours: string;
}

const LOST_LEADER: FaultName[] = ['killed leader', 'frozen leader'];
const atFirst = (...calls: string[]) => calls.map((call) => `${call}, at first`);

const DIFFERENCES: readonly Difference[] = [
  // A member that believes in a leader first checks that authentication has not been enabled.
  { names: atFirst('list of leases', 'hash', 'snapshot'), ours: 'waits: ok' },
  // A leader that is cut off must not renew a lease that its successor revokes.
  {
    faults: ['isolated leader'],
    names: atFirst('lease renewal', 'time to live'),
    ours: 'waits: 14',
  },
  // These calls first wait for a quorum, so they reach the next leader. etcd sends them to the lost one.
  {
    faults: LOST_LEADER,
    names: atFirst('alarms', 'authentication status', 'list of users'),
    ours: 'waits: ok',
  },
  { faults: LOST_LEADER, names: atFirst('compaction'), ours: 'waits: 11' },
  { faults: ['frozen leader'], names: atFirst('lease renewal', 'time to live'), ours: 'waits: ok' },
  {
    faults: ['frozen leader'],
    names: ['open keep-alive stream', 'open keep-alive stream that requires a leader'],
    ours: 'stays open',
  },
  // etcd fails only the oldest of the reads that wait during an election, and any read can be the oldest.
  {
    faults: LOST_LEADER,
    names: atFirst('streamed range', 'read-only transaction', 'range that requires a leader'),
    ours: 'waits: 14',
  },
];

/** Returns the outcomes that our node must have, given those of etcd. */
export function expectedOutcomes(fault: FaultName, etcd: Outcomes): Outcomes {
  const entries = DIFFERENCES.filter(({ faults }) => faults?.includes(fault) ?? true).flatMap(
    ({ names, ours }) => names.map((name) => [name, ours]),
  );
  return { ...etcd, ...Object.fromEntries(entries) };
}
