/** Settles files that fit two formats, of which one is by far the more common. Scripts rely on these choices. */
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import { jsonShape } from '../json-layout.ts';
import { tableShape } from '../read-table.ts';
import type { HeaderVerdict } from '../table-header.ts';
import type { TextFile } from '../text.ts';

const USUAL_TABLE: Partial<Record<HeaderVerdict, ImportFormat>> = {
  'usually header': 'csv',
  'usually entry': 'rows',
};

/** Returns the format to use among those that fit and give different keys, or null if the user must choose. */
export function usualFormat(file: TextFile, formats: readonly ImportFormat[]): ImportFormat | null {
  switch (formats.slice(0, 2).join(' or ')) {
    case 'jsonl or consul':
      return 'consul';
    case 'jsonl or etcdctl':
      // Only Raftdeck's records have these fields, although the first record may not.
      return /"(keyBase64|valueBase64|createRevision)"\s*:/.test(file.head) ? 'jsonl' : null;
    case 'etcdctl or jsonl':
      return 'etcdctl';
    case 'jsonl or json':
      // A list of paths may be a dump in an envelope. Other lists, such as tags, are part of a document.
      return String(jsonShape(file).record?.key).startsWith('/') ? null : 'json';
    case 'yaml or properties':
      return 'yaml';
    case 'csv or rows':
      return USUAL_TABLE[tableShape(file)?.verdict ?? 'unclear'] ?? null;
    case 'lines or properties':
      // Keys such as user:1 are common, and keys with spaces are not.
      return /^\S+\r?\n/.test(file.head) ? 'lines' : null;
    case 'lines or workbench':
      return 'lines';
    case 'rows or workbench':
      return 'rows';
    default:
      return null;
  }
}
