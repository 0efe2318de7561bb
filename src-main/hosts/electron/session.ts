import { protocol, type Session } from 'electron';
import type { StaticFiles } from '../security/static-files.ts';
import {
  APP_SCHEME,
  appResponse,
  isAllowedDownload,
  isAllowedPermission,
  isAllowedRequest,
} from '../security/window-policy.ts';

/** Must be called before the app is ready. */
export function registerScheme(): void {
  // With `codeCache`, later starts reuse the compiled scripts.
  const privileges = { standard: true, secure: true, supportFetchAPI: true, codeCache: true };
  protocol.registerSchemesAsPrivileged([{ scheme: APP_SCHEME, privileges }]);
}

/** Restricts the renderer to its own files and to the permissions in window-policy.ts. */
export function secureSession(session: Session, files: StaticFiles): void {
  // A session downloads a dictionary even if no page checks spelling. macOS has its own checker, and ignores this.
  session.setSpellCheckerLanguages([]);
  session.protocol.handle(APP_SCHEME, (request) => appResponse(request, files));
  session.setPermissionRequestHandler((_contents, permission, decide, { requestingUrl }) =>
    decide(isAllowedPermission(permission, requestingUrl)),
  );
  session.setPermissionCheckHandler((_contents, permission, origin) =>
    isAllowedPermission(permission, origin),
  );
  session.setDevicePermissionHandler(() => false);
  session.webRequest.onBeforeRequest((details, decide) =>
    decide({ cancel: !isAllowedRequest(details.url) }),
  );
  // downloads.ts shows the save dialog.
  session.on('will-download', (event, item) => {
    if (!isAllowedDownload(item.getURL())) event.preventDefault();
  });
}
