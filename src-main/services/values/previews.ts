import { PREVIEW_LENGTH, type ValuePreview } from '#contract/values/preview.ts';
import { isObject, type Json } from '../kubernetes-codec/json.ts';
import type { Unprinted } from './kubernetes-value.ts';

/** The key and the label already give these parts of a Kubernetes object. */
const OMITTED = new Set(['apiVersion', 'kind', 'metadata']);

/** Returns the one-line preview of a masked value, or null if its stored bytes make the better preview. */
export function previewOf({ format, label, data, isMasked }: Unprinted): ValuePreview | null {
  if (format === 'encrypted') return { kind: 'encrypted', label, text: '' };
  if (isMasked) {
    const names = isObject(data) && isObject(data.data) ? Object.keys(data.data) : [];
    return { kind: 'masked', label, text: names.join(', ').slice(0, PREVIEW_LENGTH) };
  }
  if (data === undefined) return null;
  if (format === 'protobuf') {
    const name = label.slice(label.lastIndexOf('.') + 1);
    return { kind: 'decoded', label: name, text: JSON.stringify(data).slice(0, PREVIEW_LENGTH) };
  }
  const entries = Object.entries(data ?? {}).filter(([name]) => !OMITTED.has(name));
  return { kind: 'decoded', label, text: flowEntries(entries).slice(0, PREVIEW_LENGTH) };
}

/** Prints entries in the style of one-line YAML, and stops when the preview is full. */
function flowEntries(entries: readonly [string, Json][]): string {
  let text = '';
  for (const [name, value] of entries) {
    if (text.length >= PREVIEW_LENGTH) break;
    text += `${text === '' ? '' : ', '}${name}: ${flow(value)}`;
  }
  return text;
}

function flow(value: Json): string {
  if (Array.isArray(value))
    return `[${value
      .slice(0, PREVIEW_LENGTH / 2)
      .map(flow)
      .join(', ')}]`;
  if (isObject(value)) return `{${flowEntries(Object.entries(value))}}`;
  return String(value).slice(0, PREVIEW_LENGTH).replace(/\s+/g, ' ');
}
