import type { PlantedBug } from './types.ts';

const STALE = [
  'linearizable: stale read',
  'linearizable: search',
  'linearizable: response',
  'revisions: client',
];

/** Linearizable reads. */
export const READ_BUGS: readonly PlantedBug[] = [
  {
    name: 'read-without-readindex',
    breaks: 'A linearizable read is served from local state',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/api/local-reads.ts',
        find: '    if (!request.serializable) await this.#passBarrier();\n    else if',
        replace: '    if',
      },
    ],
  },
  {
    name: 'stale-read-after-pause',
    breaks: 'A paused or partitioned leader serves reads without confirming its leadership',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/raft/replication.ts',
        find: '  core.reads.start(core.log.commit);\n  confirmReads(core);\n',
        replace: `  core.reads.start(core.log.commit);
  for (const round of core.reads.confirm(core.reads.newest)) {
    for (const read of round.reads) core.respondToRead(read.from, read.context, round.index);
  }
`,
      },
    ],
  },
  {
    name: 'readindex-before-commit-in-term',
    breaks: 'A new leader serves reads before it has committed an entry of its term (thesis 6.4)',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/raft/replication.ts',
        find: "core.role === 'leader' && core.reads.canStart && core.committedInTerm;",
        replace: "core.role === 'leader' && core.reads.canStart;",
      },
    ],
  },
  {
    name: 'read-shortcut-without-quorum',
    breaks:
      'A forwarded read skips the heartbeat round although the follower and the leader are no quorum',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/raft/thrift.ts',
        find: 'return isQuorum(core, (id) => id === from);',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'read-shortcut-before-commit-in-term',
    breaks: 'A new leader confirms a forwarded read before it has committed an entry of its term',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/raft/thrift.ts',
        find: ' || !core.committedInTerm',
        replace: '',
      },
    ],
  },
  {
    name: 'read-shortcut-at-followers-index',
    breaks: 'A forwarded read waits only for the entries that its follower has acknowledged',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/raft/node.ts',
        find: 'read.context, core.log.commit);',
        replace: 'read.context, core.progress.get(read.from)?.match ?? 0);',
      },
    ],
  },
  {
    name: 'read-before-applied-index',
    breaks: 'A read does not wait until its index is applied',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/server/group/reads.ts',
        find: '} else if (index <= applied) {',
        replace: '} else if (index <= applied + 1000) {',
      },
    ],
  },
  {
    name: 'late-read-response-accepted',
    breaks: 'The response to an abandoned read round is accepted for the next round',
    violates: STALE,
    edits: [
      {
        file: 'src-main/node/server/group/reads.ts',
        find: 'if (round === undefined || round.context !== context) return;',
        replace: 'if (round === undefined) return;',
      },
    ],
  },
];
