import type { PermissionRequest, Session, WebContents } from 'electron';
import type { DevTools } from './chromium.ts';
import { toApp, toChromium } from './schemes.ts';

type Check = Parameters<Session['setPermissionCheckHandler']>[0];
type Request = Parameters<Session['setPermissionRequestHandler']>[0];

export const permissionHandlers = { check: null as Check, request: null as Request };

/** Maps Electron's permission names to Chromium's. */
const PERMISSIONS = [
  ['notifications', { name: 'notifications' }],
  ['clipboard-read', { name: 'clipboard-read' }],
  ['clipboard-sanitized-write', { name: 'clipboard-write' }],
  ['geolocation', { name: 'geolocation' }],
] as const;

/**
 * docs/api/session.md, "ses.setPermissionRequestHandler(handler)": most web APIs check a permission, then request it if
 * the check fails. DevTools only accepts fixed settings, so both handlers are called when a page loads and Chromium
 * enforces the results.
 */
export async function decidePermissions(
  browser: DevTools,
  contents: WebContents,
  url: string,
): Promise<void> {
  const { origin } = new URL(toChromium(url));
  const details: PermissionRequest = { isMainFrame: true, requestingUrl: url };
  for (const [name, permission] of PERMISSIONS) {
    const { check, request } = permissionHandlers;
    // Without a handler everything is allowed.
    const isGranted =
      (check?.(contents, name, `${toApp(origin)}/`, details) ?? true) ||
      (await new Promise<boolean>((resolve) => request?.(contents, name, resolve, details)));
    const setting = isGranted ? 'granted' : 'denied';
    await browser.send('Browser.setPermission', { origin, permission, setting });
  }
}
