/**
 * Only an embedder can register custom schemes in Chromium. The page therefore gets an https URL whose requests never
 * leave this process, while the app sees only its own URLs.
 */
import type { CustomScheme } from 'electron';

const schemes = new Map<string, CustomScheme>();

export function addSchemes(added: readonly CustomScheme[]): void {
  for (const scheme of added) schemes.set(scheme.scheme, scheme);
}

/** "app://raftdeck/x" becomes "https://raftdeck.app.invalid/x", or http if the scheme is not secure. */
export function toChromium(url: string): string {
  const [, name = '', host = '', rest = ''] = /^([\w+.-]+):\/\/([^/?#]*)(.*)$/.exec(url) ?? [];
  const scheme = schemes.get(name);
  if (scheme === undefined) return url;
  // docs/api/protocol.md, "protocol.registerSchemesAsPrivileged(customSchemes)"
  if (scheme.privileges?.standard !== true) throw new Error(`${name}: is no standard scheme`);
  return `${scheme.privileges.secure ? 'https' : 'http'}://${host}.${name}.invalid${rest}`;
}

/** Reverses `toChromium`, including inside blob URLs. */
export function toApp(url: string): string {
  return url.replace(/^(blob:)?https?:\/\/([^/?#]*)\.([^./?#]+)\.invalid(?=[/?#]|$)/, '$1$3://$2');
}
