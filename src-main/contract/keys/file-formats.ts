/**
 * Import and export formats. They are separate from the schemas, so that the command line can list them without zod.
 */

/** `json` is one array. `decoded` is YAML for reading, with secrets masked, and cannot be imported. */
export const EXPORT_FORMATS = ['jsonl', 'json', 'yaml', 'csv', 'env', 'decoded'] as const;
export type ExportFormat = (typeof EXPORT_FORMATS)[number];

export function extensionOf(format: ExportFormat): string {
  return format === 'decoded' ? 'decoded.yaml' : format;
}

/** Returns the format that a file name suggests, or JSON Lines. */
export function exportFormatOf(fileName: string): ExportFormat {
  const name = fileName.toLowerCase().replace(/\.yml$/, '.yaml');
  return EXPORT_FORMATS.findLast((format) => name.endsWith(`.${extensionOf(format)}`)) ?? 'jsonl';
}

/** The encodings that a user can choose. A byte order mark overrides the choice. */
export const IMPORT_ENCODINGS = [
  ...(['utf-8', 'windows-1252', 'windows-1250', 'windows-1251'] as const),
  ...(['gb18030', 'big5', 'shift_jis', 'euc-kr', 'euc-jp'] as const),
  ...(['windows-1253', 'windows-1254', 'windows-1255', 'windows-1256', 'windows-1257'] as const),
  ...(['windows-874', 'iso-8859-2', 'iso-8859-15', 'koi8-r', 'ibm866', 'macintosh'] as const),
  ...(['utf-16le', 'utf-16be'] as const),
] as const;
export type ImportEncoding = (typeof IMPORT_ENCODINGS)[number];

/** The formats that an import recognizes. */
export const IMPORT_FORMATS = [
  /** JSON objects with text fields, as Raftdeck exports them. */
  'jsonl',
  /** JSON objects with base64 fields, as etcdctl and other etcd clients write them. */
  'etcdctl',
  /** Alternating key and value lines, as etcdctl prints them without -w json. */
  'lines',
  'consul',
  /** Nested objects whose property paths become keys. */
  'json',
  /** Nested mappings, or a list as Raftdeck exports it. */
  'yaml',
  /** ConfigMaps and Secrets. */
  'kubernetes',
  /** CSV with a header row, and CSV without one. */
  ...(['csv', 'rows'] as const),
  'env',
  'properties',
  /** One key:value per line without escapes, as `consul kv get -recurse` prints them. */
  'pairs',
  /** Keys and values in hexadecimal, as etcd-workbench exports them. */
  'workbench',
  /** The JSON bundle of dbx. Its CSV export is read as `csv`. */
  'dbx',
] as const;
export type ImportFormat = (typeof IMPORT_FORMATS)[number];
