/** Picks the lines of a Kubernetes object's YAML that are worth a summary. */

/** The fields that the API server, controllers and kubectl maintain, with the indentation of their level. */
const STATUS = /^status:/;
const BOOKKEEPING =
  /^ {2}(generation|resourceVersion|uid|creationTimestamp|managedFields):|^ {4}(deployment\.kubernetes\.io\/|deprecated\.daemonset\.|kubectl\.kubernetes\.io\/last-applied|endpoints\.kubernetes\.io\/last-change)/;
const IDENTITY = /^(apiVersion|kind|metadata):/;
const NOTABLE = /^(replicas|image|schedule|clusterIP|holderIdentity|reason|message): /;
const SCALAR = /^[^:]+: (?![|>{[]|null$)/;

/** Splits an object into the fields that users set, its status, and bookkeeping. */
export function partsByRelevance(yaml: string): string[] {
  const [status, rest] = extract(yaml.split('\n'), STATUS);
  const [identity, content] = extract(rest, IDENTITY);
  const [bookkeeping, metadata] = extract(identity, BOOKKEEPING);
  // The heading appears with the first annotation, which may be bookkeeping.
  const named = metadata.filter((line) => line !== '  annotations:');
  return [content, named, status, bookkeeping].map((lines) => lines.join('\n'));
}

/** Returns a few fields that describe an object beyond its kind and name, which its key already shows. */
export function notableFields(yaml: string): string {
  const [content = ''] = partsByRelevance(yaml);
  const lines = content.split('\n').map((line) => line.replace(/^[ -]+/, ''));
  const fields = lines.filter((line) => SCALAR.test(line));
  const notable = fields.filter((line) => NOTABLE.test(line));
  return (notable.length > 0 ? notable : fields).join(', ');
}

/** Returns the matching fields with their nested lines, and the other lines. */
function extract(lines: readonly string[], field: RegExp): [string[], string[]] {
  const matching: string[] = [];
  const others: string[] = [];
  let fieldIndent: number | null = null;
  for (const line of lines) {
    const indent = line.search(/[^ -]/);
    const isNested: boolean = fieldIndent !== null && (indent < 0 || indent > fieldIndent);
    if (!isNested) fieldIndent = field.test(line) ? indent : null;
    (fieldIndent === null ? others : matching).push(line);
  }
  return [matching, others];
}
