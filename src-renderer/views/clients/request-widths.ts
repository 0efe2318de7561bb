/** Estimates the widths of the request list's texts. */
import { lastSegmentStart } from '#lib/text/key-parts.ts';
import { cellsOf, namePx } from '#lib/text/key-width.ts';
import type { ContentWidths } from './request-columns.ts';

/** In characters: the headings, a lease's ID in place of a key, and the folders that a cut key keeps. */
const HEADING_CELLS = 8;
const LEASE_CELLS = 22;
const FOLDER_CELLS = 28;
/** A longer method or result is cut. */
const MAX_TEXT_CELLS = 18;

interface Texts {
  keys: readonly string[];
  methods: readonly string[];
  results: readonly string[];
}

/** Returns widths that fit the texts. They never shrink, so that the columns hold still while requests pass. */
export function widened(before: ContentWidths | null, texts: Texts): ContentWidths {
  const textPx = (all: readonly string[]) =>
    namePx(Math.min(MAX_TEXT_CELLS, Math.max(HEADING_CELLS, ...all.map(cellsOf))));
  const segments = texts.keys.map((key) => cellsOf(key.slice(lastSegmentStart(key))));
  return {
    method: Math.max(before?.method ?? 0, textPx(texts.methods)),
    result: Math.max(before?.result ?? 0, textPx(texts.results)),
    key: Math.max(before?.key ?? 0, namePx(Math.max(LEASE_CELLS, ...texts.keys.map(cellsOf)))),
    cutKey: Math.max(before?.cutKey ?? 0, namePx(FOLDER_CELLS + Math.max(0, ...segments))),
  };
}
