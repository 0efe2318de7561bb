/**
 * The security policy of the Electron window. It is pure: hosts/electron connects these functions to Electron's events,
 * and hosts/electron/security-checklist.test.ts checks them without Electron.
 */
import { MANUAL_PATH } from '#contract/app/shared.ts';
import { securityHeaders } from './policy.ts';
import type { StaticFiles } from './static-files.ts';

export const APP_SCHEME = 'app';
export const APP_ORIGIN = `${APP_SCHEME}://raftdeck`;
export const APP_URL = `${APP_ORIGIN}/index.html`;
export const MANUAL_URL = `${APP_ORIGIN}/${MANUAL_PATH}`;

/** The IPC channels. The preload script cannot import, so it repeats these names, and a test compares them. */
export const CHANNELS = {
  /** Renderer to main: the renderer has loaded and requests a session. */
  hello: 'raftdeck:hello',
  /** Both directions: one ClientFrame or ServerFrame. */
  frame: 'raftdeck:frame',
  /** Main to renderer: the session is closed. */
  closed: 'raftdeck:closed',
} as const;

export const WEB_PREFERENCES = {
  contextIsolation: true,
  sandbox: true,
  nodeIntegration: false,
  nodeIntegrationInWorker: false,
  nodeIntegrationInSubFrames: false,
  webSecurity: true,
  allowRunningInsecureContent: false,
  experimentalFeatures: false,
  webviewTag: false,
  navigateOnDragDrop: false,
  // Other systems need dictionaries from Google, whose download `secureSession` prevents.
  spellcheck: process.platform === 'darwin',
} as const;

/** The sites that the store comparison, the plans and the help menu link to. No other URL is opened in the user's browser. */
export const EXTERNAL_HOSTS: ReadonlySet<string> = new Set([
  'etcd.io',
  'github.com',
  'raft.github.io',
  'web.stanford.edu',
  'zookeeper.apache.org',
  'curator.apache.org',
  'developer.hashicorp.com',
  'www.consul.io',
  'www.hashicorp.com',
  'kubernetes.io',
  'grpc.io',
  'pkg.go.dev',
  'jepsen.io',
  'www.usenix.org',
  'marcoserafini.github.io',
  'alibabacloud.com',
  'cloud.ibm.com',
  'cloud.tencent.com',
  'docs.k3s.io',
  'docs.rke2.io',
  'kafka.apache.org',
]);

/** Returns whether a URL belongs to the app. */
export function isAppUrl(url: string): boolean {
  const parsed = URL.parse(url);
  return parsed !== null && parsed.protocol === `${APP_SCHEME}:` && parsed.host === 'raftdeck';
}

/** The window may reload the app, but never navigate away from it. */
export function isAllowedNavigation(url: string): boolean {
  const parsed = URL.parse(url);
  if (parsed === null || !isAppUrl(url)) return false;
  return parsed.pathname === '/' || parsed.pathname === '/index.html';
}

/** Returns whether the renderer may send a request. DevTools load their own files. */
export function isAllowedRequest(url: string): boolean {
  return isAppUrl(url) || url.startsWith('devtools://devtools/') || url.startsWith('data:image/');
}

/** Watch rules need notifications, and copy buttons write to the clipboard. The renderer never reads the clipboard. */
const PERMISSIONS: ReadonlySet<string> = new Set(['notifications', 'clipboard-sanitized-write']);

/** Returns whether `origin` may use a permission. */
export function isAllowedPermission(permission: string, origin: string): boolean {
  return PERMISSIONS.has(permission) && isAppUrl(origin);
}

/** Allows only downloads that the renderer created itself, which are its exports. */
export function isAllowedDownload(url: string): boolean {
  return url.startsWith(`blob:${APP_ORIGIN}/`);
}

export interface IpcSender {
  /** The URL of the sending frame, or null if the frame is gone. */
  frameUrl: string | null;
  /** Whether it is the window's top frame. */
  isMainFrame: boolean;
}

/** Only the app's own top frame may send messages to the main process. */
export function isTrustedSender(sender: IpcSender): boolean {
  return sender.isMainFrame && sender.frameUrl !== null && isAppUrl(sender.frameUrl);
}

/** Returns the URL to open in the user's browser, or null if it is not allowed. */
export function externalUrl(url: string): string | null {
  const parsed = URL.parse(url);
  if (parsed === null || parsed.protocol !== 'https:') return null;
  if (parsed.username !== '' || parsed.password !== '' || parsed.port !== '') return null;
  return EXTERNAL_HOSTS.has(parsed.hostname) ? parsed.href : null;
}

/** Responds to requests for app://raftdeck/…, the window's only origin. */
export async function appResponse(
  request: { method: string; url: string },
  files: StaticFiles,
): Promise<Response> {
  const headers = { ...securityHeaders("'none'"), 'Cache-Control': 'no-store' };
  const parsed = URL.parse(request.url);
  if (parsed === null || !isAppUrl(request.url) || request.method !== 'GET') {
    return new Response('Forbidden', { status: 403, headers });
  }
  const file = await files.read(parsed.pathname);
  if (file === null) return new Response('Not found', { status: 404, headers });
  return new Response(new Uint8Array(file.content), {
    headers: { ...headers, 'Content-Type': file.type },
  });
}
