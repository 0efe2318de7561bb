/**
 * Import and export formats. They are separate from the schemas, so that the command line can list them without zod.
 */

export const EXPORT_FORMATS = ['jsonl', 'yaml', 'csv', 'env'] as const;
export type ExportFormat = (typeof EXPORT_FORMATS)[number];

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
] as const;
export type ImportFormat = (typeof IMPORT_FORMATS)[number];
