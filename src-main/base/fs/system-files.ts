/** The names that a file manager or a file system creates in an otherwise empty folder. */
export const SYSTEM_FILES: readonly string[] = [
  '.DS_Store',
  '.localized',
  'Thumbs.db',
  'desktop.ini',
  'lost+found',
];
