import type { WatchEventView } from '../../../src-main/contract/watch/watch.ts';
import { toBase64, utf8Decode } from '../../lib/bytes.ts';
import { gapOf } from './gap.ts';

/** The number of events to serialize before yielding to the event loop. */
const SLICE = 500;

type Bytes = { [name: string]: string };

/** Returns a text field for valid UTF-8, and otherwise a base64 field with the suffix `Base64`. */
function bytesField(name: string, bytes: Uint8Array | null): Bytes {
  if (bytes === null) return {};
  const text = utf8Decode(bytes);
  return text === null ? { [`${name}Base64`]: toBase64(bytes) } : { [name]: text };
}

/** Serializes one event as a line of JSON, without the line break. */
export function jsonLine(event: WatchEventView): string {
  const gap = gapOf(event);
  if (gap !== null) return JSON.stringify({ type: 'gap', from: gap.from, to: gap.to });
  const { type, modRevision, createRevision, version, lease, receivedAtMs } = event;
  return JSON.stringify({
    type,
    ...bytesField('key', event.key),
    ...bytesField('value', event.value),
    ...bytesField('prevValue', event.prevValue),
    modRevision,
    ...(type === 'put' ? { createRevision, version } : {}),
    ...(lease === null ? {} : { lease }),
    receivedAt: new Date(receivedAtMs).toISOString(),
  });
}

/** Serializes events as JSON Lines and counts them. Yields between slices to keep the UI responsive. */
export async function exportJsonLines(
  events: Iterable<WatchEventView>,
  pause: () => Promise<void>,
): Promise<{ blob: Blob; count: number }> {
  const parts: string[] = [];
  let lines = '';
  let count = 0;
  for (const event of events) {
    lines += `${jsonLine(event)}\n`;
    if (gapOf(event) !== null) continue;
    count++;
    if (count % SLICE !== 0) continue;
    parts.push(lines);
    lines = '';
    await pause();
  }
  return { blob: new Blob([...parts, lines], { type: 'application/x-ndjson' }), count };
}

/** Builds a file name from the watch target, using only letters, digits, dots and dashes. */
export function exportName(target: string, nowMs: number): string {
  const name = target.replace(/[^A-Za-z0-9.-]+/g, '-').replace(/^-+|-+$/g, '');
  const time = new Date(nowMs).toISOString().slice(0, 19).replaceAll(':', '-');
  return `watch-${name === '' ? 'all' : name.slice(0, 60)}-${time}.jsonl`;
}

/** Downloads the events as a JSON Lines file. */
export async function saveEvents(
  events: Iterable<WatchEventView>,
  target: string,
  nowMs: number,
): Promise<{ name: string; count: number }> {
  const name = exportName(target, nowMs);
  const { blob, count } = await exportJsonLines(
    events,
    () => new Promise((resolve) => setTimeout(resolve)),
  );
  const url = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  // The browser reads the Blob asynchronously, so the URL must stay valid for a while.
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
  return { name, count };
}
