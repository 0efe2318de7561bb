/** Formats the events of `raftdeck keys watch`. */
import { structuredPatch } from 'diff';
import { utf8Decode } from '#common/escapes.ts';
import { toLeaseFields } from '#common/leases/deleted-leases.ts';
import { plainSummaryOf } from '#common/values/summary.ts';
import type { DeletedKeyLease } from '#contract/leases/ended.ts';
import { formatLeaseId } from '#contract/leases/lease-id.ts';
import type { DecodedValue } from '#contract/values/decoded.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { asText } from '#services/keys/files/as-text.ts';
import { jsonLine, type Output } from '../output/output.ts';
import type { Target } from '../target/cluster.ts';
import { summaryText } from './changes/lines.ts';
import { decodedJson, decoderFor, notesOf } from './decode.ts';
import type { DecodeFlags } from './decode-options.ts';
import { type EscapeOptions, formatBytes, valueLine } from './escaping.ts';
import { rowJson } from './read.ts';
import type { WatchLeases } from './watch-leases.ts';

/** The cost of a diff grows quadratically, so texts that differ more are shown as one replacement. */
const MAX_EDITS = 1_500;

export interface EventFlags extends DecodeFlags, EscapeOptions {
  diff?: true;
  prevKv?: boolean;
  json?: true;
}

/** A value as it is stored, and its decoded form if it has one. */
interface Version {
  value: Uint8Array;
  decoded: DecodedValue | null;
}

/** Returns a function that prints events, and resolves with false once the reader has gone. */
export async function eventPrinter(
  target: Target,
  flags: EventFlags,
  output: Output,
  leases: WatchLeases | null,
): Promise<(events: readonly WatchEventView[]) => Promise<boolean>> {
  const decode = flags.decode === undefined ? null : await decoderFor(target, flags);
  const notes = new Set(['']);
  const versionOf = async (key: Uint8Array, value: Uint8Array | null): Promise<Version | null> => {
    if (value === null) return null;
    const [decoded = null] = (await decode?.([{ key, value }])) ?? [];
    const note = notesOf([decoded]);
    if (!notes.has(note)) output.err(note);
    notes.add(note);
    return { value, decoded };
  };
  return async (events) => {
    const parts: Buffer[] = [];
    let json = '';
    for (const event of events) {
      const { key, value } = event;
      const prevValue = flags.diff || flags.prevKv ? event.prevValue : null;
      const before = decode === null ? undecoded(prevValue) : await versionOf(key, prevValue);
      const after = decode === null ? undecoded(value) : await versionOf(key, value);
      const lease = event.type === 'delete' ? await leases?.leaseOf(event) : null;
      if (flags.json) json += toJson(event, before, after, lease, flags);
      else parts.push(...toLines(event, before, after, flags));
    }
    return output.write(json || Buffer.concat(parts));
  };
}

function undecoded(value: Uint8Array | null): Version | null {
  return value && { value, decoded: null };
}

function toLines(
  event: WatchEventView,
  before: Version | null,
  after: Version | null,
  flags: EventFlags,
): Buffer[] {
  const [type, key] = [event.type.toUpperCase(), formatBytes(event.key, flags)];
  if (flags.diff) {
    const lease = event.prevLease ? `, had lease ${formatLeaseId(event.prevLease)}` : '';
    const head = `${type} ${key} (revision ${event.modRevision}${lease})${fieldsOf(event, before, after)}\n`;
    return [Buffer.from(head + diffOf(event, before, after))];
  }
  const entry = (version: Version | null) => [
    Buffer.from(`${key}\n`),
    version?.decoded
      ? Buffer.from(`${textOf(version).trimEnd()}\n`)
      : valueLine(version?.value ?? new Uint8Array(), flags),
  ];
  return [Buffer.from(`${type}\n`), ...(before === null ? [] : entry(before)), ...entry(after)];
}

function toJson(
  event: WatchEventView,
  before: Version | null,
  after: Version | null,
  lease: DeletedKeyLease | null | undefined,
  { diff }: EventFlags,
): string {
  const fields = (version: Version | null) =>
    version && (version.decoded ? decodedJson(version.decoded) : asText('value', version.value));
  const { type, key, modRevision } = event;
  const row = after === null ? { ...asText('key', key), modRevision } : rowJson(event);
  return jsonLine({
    type,
    ...row,
    ...fields(after),
    ...toLeaseFields(lease),
    previous: fields(before) ?? undefined,
    diff: diff && diffOf(event, before, after),
  });
}

/** Names the changed fields, which reordered lines do not reveal. A script gets only the lines, whose format is released. */
function fieldsOf({ key }: WatchEventView, before: Version | null, after: Version | null): string {
  if (!process.stdout.isTTY || before === null || after === null) return '';
  const values = { before: Buffer.from(textOf(before)), after: Buffer.from(textOf(after)) };
  const summary = plainSummaryOf(key, values);
  return summary.lines > 0 || summary.isReformatted ? `: ${summaryText(summary)}` : '';
}

/** Returns the hunks of a unified diff. */
function diffOf(event: WatchEventView, before: Version | null, after: Version | null): string {
  if (before === null && event.version !== 1) return '(the previous value has been compacted)\n';
  const [old = '', now = ''] = [before, after].map((one) =>
    one ? `${textOf(one).replace(/\n$/, '')}\n` : '',
  );
  const patch = structuredPatch('', '', old, now, '', '', { context: 3, maxEditLength: MAX_EDITS });
  if (patch === undefined) return old.replace(/^(?=.*\n)/gm, '-') + now.replace(/^(?=.*\n)/gm, '+');
  if (patch.hunks.length === 0) return '(no visible change)\n';
  return patch.hunks.map(({ lines }) => `${lines.join('\n')}\n`).join('…\n');
}

/** A value that was recognized but not decoded stays hidden, because it may hold secrets. */
function textOf({ value, decoded }: Version): string {
  if (decoded !== null) return decoded.text ?? `(${decoded.title}: cannot be decoded)`;
  return utf8Decode(value) ?? formatBytes(value, { escapes: true });
}
