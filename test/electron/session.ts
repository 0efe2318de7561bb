import type { Session } from 'electron';
import { emitting } from './events.ts';
import { needsReady } from './life.ts';
import { permissionHandlers } from './permissions.ts';
import { protocols, webRequest } from './requests.ts';
import { type Members, strict } from './strict.ts';

/** docs/api/session.md, "ses.setSpellCheckerLanguages(languages)": Electron starts with the system's language. */
let spellCheckerLanguages = ['en-US'];

export const defaultSession = emitting('session', ['will-download'], {
  protocol: protocols as Session['protocol'],
  webRequest: webRequest as unknown as Session['webRequest'],
  setPermissionCheckHandler(handler) {
    permissionHandlers.check = handler;
  },
  setPermissionRequestHandler(handler) {
    permissionHandlers.request = handler;
  },
  getSpellCheckerLanguages: () => spellCheckerLanguages,
  setSpellCheckerLanguages(languages) {
    spellCheckerLanguages = languages;
  },
  // No test uses a device.
  setDevicePermissionHandler() {},
} satisfies Members<Session>) as unknown as Session;

export const session = strict('session', {
  get defaultSession() {
    needsReady('Session can only be received when app is ready');
    return defaultSession;
  },
} satisfies Members<typeof Electron.Session>);
