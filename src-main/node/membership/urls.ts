import { succeeds } from '#base/or-else.ts';
import { parseUrl } from '../config/values.ts';

/**
 * Returns the peer URLs sorted and without trailing slashes, or undefined if any is invalid. A URL needs a scheme, host
 * and port, and no path (etcd's types.NewURLs). It is validated with `parseUrl`, which members also use to connect.
 */
export function checkPeerUrls(urls: readonly string[]): string[] | undefined {
  if (urls.length === 0) return undefined;
  const trimmed = urls.map((url) => url.trim());
  if (!trimmed.every((url) => succeeds(() => parseUrl(url)))) return undefined;
  return trimmed.map((url) => url.replace(/\/$/, '')).sort();
}
