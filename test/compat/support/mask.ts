/** Fields that differ between any two clusters, as etcdctl and our codecs spell them. */
const VOLATILE = new Set([
  'cluster_id',
  'member_id',
  'raft_term',
  'clusterId',
  'memberId',
  'raftTerm',
  'dbSize',
  'dbSizeInUse',
  'leader',
  'raftIndex',
  'raftAppliedIndex',
  'Endpoint',
]);

/** Fields that hold a revision. They are compared relative to the revision at the start of the case. */
const REVISIONS = new Set([
  'revision',
  'create_revision',
  'mod_revision',
  'createRevision',
  'modRevision',
  'compactRevision',
  'CompactRevision',
  'rev',
]);

/**
 * Converts a response to plain data: bytes become text, ids become decimal strings, volatile fields are masked and
 * revisions become relative.
 */
export function mask(value: unknown, baseRevision: number): unknown {
  if (Buffer.isBuffer(value)) return value.toString('latin1');
  if (typeof value === 'bigint') return value.toString();
  if (Array.isArray(value)) return value.map((item) => mask(item, baseRevision));
  if (typeof value !== 'object' || value === null) return value;
  const masked: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value)) {
    if (field === undefined) continue;
    masked[name] = maskField(name, field, baseRevision);
  }
  return masked;
}

function maskField(name: string, field: unknown, baseRevision: number): unknown {
  if (VOLATILE.has(name)) return '<volatile>';
  if (REVISIONS.has(name) && typeof field === 'number' && field > 0) {
    return `<base${field < baseRevision ? '' : '+'}${field - baseRevision}>`;
  }
  return mask(field, baseRevision);
}
