/** Finds the client that changed a Kubernetes object, from the `managedFields` of two versions. */

interface Entry {
  manager?: unknown;
  operation?: unknown;
  apiVersion?: unknown;
  subresource?: unknown;
  time?: unknown;
  fieldsV1?: unknown;
}

/**
 * Takes both versions as JSON. The API server advances the time of the writer's entry, and gives it the changed fields.
 * Returns undefined unless exactly one entry shows that: merely owning a field proves nothing about a write.
 */
export function findWriter(beforeJson: string, afterJson: string): string | undefined {
  const [before, after] = [readEntries(beforeJson), readEntries(afterJson)];
  const oldOf = (entry: Entry) => before.find((one) => identityOf(one) === identityOf(entry));
  const writers = after.filter((entry) => {
    const old = oldOf(entry);
    return !old || timeOf(entry) > timeOf(old) || hasMore(entry.fieldsV1, old.fieldsV1);
  });
  const [writer] = writers;
  if (writer === undefined || writers.length > 1) return undefined;
  // An older time means that an earlier version was restored.
  const isRestored =
    before.some((old) => isOlder(writer, old)) ||
    after.some((entry) => isOlder(entry, oldOf(entry) ?? {}));
  return !isRestored && typeof writer.manager === 'string' ? writer.manager : undefined;
}

function readEntries(json: string): Entry[] {
  const entries: unknown = JSON.parse(json).metadata?.managedFields;
  return Array.isArray(entries) ? entries.map(Object) : [];
}

/** As in Kubernetes, a manager has one entry for Apply, but one per API version for Update. */
function identityOf({ manager, operation, apiVersion, subresource }: Entry): string {
  return JSON.stringify([manager, operation, operation === 'Apply' ? '' : apiVersion, subresource]);
}

/** An entry of the scale subresource has no time, and is not older than any other. */
function isOlder(entry: Entry, other: Entry): boolean {
  return timeOf(entry) > 0 && timeOf(entry) < timeOf(other);
}

function timeOf({ time }: Entry): number {
  return (typeof time === 'string' && Date.parse(time)) || 0;
}

/** Returns whether a set of fields has any that `old` lacks. */
function hasMore(fields: unknown, old: unknown): boolean {
  if (typeof fields !== 'object' || fields === null) return false;
  return (
    old === undefined ||
    Object.entries(fields).some(([name, inner]) => hasMore(inner, Object(old)[name]))
  );
}
