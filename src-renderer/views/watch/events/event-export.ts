import {
  type LookUpLeases,
  readEventLeases,
  toLeaseFields,
} from '#common/leases/deleted-leases.ts';
import { exposesSecrets } from '#common/values/sensitive.ts';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import type { DeletedKeyLease } from '#contract/leases/ended.ts';
import type { DecodedValue } from '#contract/values/decoded.ts';
import type { WatchEventView } from '#contract/watch/watch.ts';
import { utf8Decode } from '#lib/bytes.ts';
import { fileName, saveBlob } from '#lib/save-file.ts';
import { gapOf } from './gap.ts';

/** The number of events to serialize before yielding to the event loop. */
const SLICE = 500;
/** A key may be longer than a file name. */
const MAX_TARGET_CHARS = 60;

type Bytes = { [name: string]: string };
type Events = Iterable<WatchEventView> | AsyncIterable<WatchEventView>;
type Decoder = Pick<DecoderClient, 'decodeAll'>;

/** Returns a text field for valid UTF-8, and otherwise a base64 field with the suffix `Base64`. */
function bytesField(name: string, bytes: Uint8Array | null): Bytes {
  if (bytes === null) return {};
  const text = utf8Decode(bytes);
  return text === null ? { [`${name}Base64`]: bytes.toBase64() } : { [name]: text };
}

/** Returns the fields of a value: its bytes unless they expose secret data, and its decoded, masked text. */
function valueFields(
  name: string,
  key: Uint8Array,
  value: Uint8Array | null,
  decoded: DecodedValue | null | undefined,
): Record<string, string | boolean> {
  if (value === null) return {};
  const exposes = exposesSecrets({ key, value }, decoded);
  return {
    ...(exposes ? { [`${name}Masked`]: true } : bytesField(name, value)),
    ...(decoded?.text != null && { [`${name}Decoded`]: decoded.text }),
  };
}

/** Serializes one event as a line of JSON, without the line break. `decoded` has its value and previous value. */
export function jsonLine(
  event: WatchEventView,
  decoded: readonly (DecodedValue | null)[] = [],
  deletedLease?: DeletedKeyLease | null,
): string {
  const gap = gapOf(event);
  if (gap !== null) return JSON.stringify({ type: 'gap', from: gap.from, to: gap.to });
  const { type, modRevision, createRevision, version, lease, receivedAtMs } = event;
  return JSON.stringify({
    type,
    ...bytesField('key', event.key),
    ...valueFields('value', event.key, event.value, decoded[0]),
    ...valueFields('prevValue', event.key, event.prevValue, decoded[1]),
    modRevision,
    ...(type === 'put' ? { createRevision, version } : {}),
    ...(lease === null ? {} : { lease }),
    ...toLeaseFields(deletedLease),
    receivedAt: new Date(receivedAtMs).toISOString(),
  });
}

/** Serializes events as JSON Lines and counts them. Yields between slices to keep the UI responsive. */
export async function exportJsonLines(
  events: Events,
  decoder: Decoder,
  lookUp: LookUpLeases,
  pause: () => Promise<void>,
): Promise<{ blob: Blob; count: number }> {
  const parts: string[] = [];
  let slice: WatchEventView[] = [];
  let count = 0;
  for await (const event of events) {
    slice.push(event);
    if (gapOf(event) !== null || ++count % SLICE !== 0) continue;
    parts.push(await jsonLines(slice, decoder, lookUp));
    slice = [];
    await pause();
  }
  parts.push(await jsonLines(slice, decoder, lookUp));
  return { blob: new Blob(parts, { type: 'application/x-ndjson' }), count };
}

async function jsonLines(
  events: readonly WatchEventView[],
  decoder: Decoder,
  lookUp: LookUpLeases,
): Promise<string> {
  const leases = await readEventLeases(events, lookUp);
  const none = new Uint8Array();
  const decoded = await decoder.decodeAll(
    events.flatMap(({ key, value, prevValue, modRevision }) => [
      { key, value: value ?? none, modRevision },
      { key, value: prevValue ?? none },
    ]),
  );
  return events
    .map((event, i) => `${jsonLine(event, decoded.slice(2 * i, 2 * i + 2), leases.get(event))}\n`)
    .join('');
}

/** Downloads the events as a JSON Lines file. */
export async function saveEvents(
  events: Events,
  decoder: Decoder,
  lookUp: LookUpLeases,
  target: string,
  nowMs: number,
): Promise<{ name: string; count: number }> {
  const label = /[A-Za-z0-9.]/.test(target) ? target.slice(0, MAX_TARGET_CHARS) : 'all';
  const name = fileName(['watch', label], 'jsonl', nowMs);
  const { blob, count } = await exportJsonLines(
    events,
    decoder,
    lookUp,
    () => new Promise((resolve) => setTimeout(resolve)),
  );
  saveBlob(name, blob);
  return { name, count };
}
