/** Separates the password from a database URL. The URL without it is displayed and stored in the cluster definition. */

export interface DatabaseUrl {
  url: string;
  /** Still percent-encoded, as it appeared in the URL. */
  password: string | undefined;
}

/** Returns null unless the text has the form postgres://user:password@host:5432/database. */
export function parseDatabaseUrl(text: string): DatabaseUrl | null {
  const trimmed = text.trim();
  if (!/^postgres(?:ql)?:\/\//i.test(trimmed) || !URL.canParse(trimmed)) return null;
  const url = new URL(trimmed);
  // A Unix socket URL can carry its password only as a query parameter.
  const password = url.password || url.searchParams.get('password') || undefined;
  url.password = '';
  if (url.searchParams.has('password')) url.searchParams.delete('password');
  return { url: url.href, password };
}

export function withPassword({ url: text, password }: DatabaseUrl): string {
  if (password === undefined) return text;
  const url = new URL(text);
  if (url.host === '') url.searchParams.set('password', password);
  else url.password = password;
  return url.href;
}
