/** Masks the parts of an outcome that differ between two runs of the same build, or are meant for people. */
import type { Outcome } from './outcome.ts';

/** Fields that depend on the time, the ports or the machine. Only their type is recorded. */
const TYPE_ONLY = [
  /Ms$|^(pid|port|token|expiration|startTime|uptime|ttl|TTL|\w+RequestCnt)$/,
  /^(cluster_id|member_id|ID|memberId|clusterIdHex|etcdClusterId)$/,
  /^(raft_term|raftTerm|term|(raft|raftApplied|commit|applied|last|survivor)Index)$/,
  /^(bytes|(max|total|free|overhead|before|after)Bytes|dbSize\w*|blob|remaining_bytes|hash|sha256)$/,
  /^(commit|applied|progress|memstats|file_descriptor_limit)$/,
];
/** `raftdeck nodes` prints the status immediately, so these fields may not have settled yet. */
const WHILE_STARTING = /^(health|leader|upCount|term|revision|role|version|error|examined)$/;
/** The commands that print a diagnosis. */
const DIAGNOSES = /^(\w+=\S+ )*raftdeck (doctor|status|clusters|nodes) /;
/** The checks that can run depend on the number of samples, and the texts of findings, steps and notes are for people. */
const IN_DIAGNOSIS = /^(checks|skipped|title|summary|consequence|advice|text|warning|notes)$/;
/** Rates are null until the cluster has been observed for some time, and an old etcd stores no version. */
const MAY_BE_NULL = /^(observedMs|writesPerMinute|etcdVersion)$/;
/** Member, cluster and lease IDs, in decimal or hexadecimal. */
const ID = /^[0-9a-f]{11,20}$/;

export function withoutVolatile<T extends Outcome>(line: string, outcome: T): T {
  const mayBeStarting = line.startsWith('raftdeck nodes ');
  // The errors and warnings of a backup are for people.
  const isBackup = line.startsWith('raftdeck backup ');
  const text = JSON.stringify(outcome, (name, value) => {
    if (MAY_BE_NULL.test(name) || (mayBeStarting && WHILE_STARTING.test(name))) return '<any>';
    if (value === null || (typeof value === 'string' && /^<\w+>$/.test(value))) return value;
    if (DIAGNOSES.test(line) && IN_DIAGNOSIS.test(name)) return `<${typeof value}>`;
    if (isBackup && name === 'message') return '<string>';
    if (isBackup && name === 'warnings') return value.map(() => '<string>');
    if (TYPE_ONLY.some((names) => names.test(name))) return `<${typeof value}>`;
    if (typeof value === 'string' && value.startsWith('# Kubernetes objects')) {
      return value.replace(/^(#.*)?\n/gm, '');
    }
    // Members are listed by their random IDs.
    if (name === 'members' && Array.isArray(value)) {
      return value.toSorted((a, b) => String(a.peerURLs).localeCompare(String(b.peerURLs)));
    }
    return typeof value === 'string' && ID.test(value) ? '<id>' : value;
  });
  return JSON.parse(
    text
      .replace(/[0-9a-f]{8}-\d{8}T[\d.]+Z/g, '<id>-<time>')
      .replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, '<time>')
      .replace(/\br-[0-9a-f]{12}\b/g, '<id>')
      .replace(/<masked \w+>/g, '<masked>')
      .replace(/token=[\w-]+/g, 'token=<token>'),
  );
}
