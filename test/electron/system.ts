/** A simulated desktop with one screen and no user. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type {
  Clipboard,
  Dialog,
  Display,
  NativeImage,
  NativeTheme,
  PowerMonitor,
  SafeStorage,
  Screen,
  Shell,
} from 'electron';
import { app } from './app.ts';
import { emitting } from './events.ts';
import { life, needsReady } from './life.ts';
import { type Members, strict } from './strict.ts';

const screenArea = { x: 0, y: 0, width: 1920, height: 1080 };
const display = strict('display', {
  id: 1,
  bounds: screenArea,
  workArea: screenArea,
} satisfies Members<Display>) as Display;

/** docs/api/screen.md: unavailable until the app is ready. */
export const screen = strict('screen', {
  getPrimaryDisplay: () => allDisplays()[0] as Display,
  getAllDisplays: () => allDisplays(),
} satisfies Members<Screen>);

function allDisplays(): Display[] {
  needsReady("The 'screen' module can't be used before the app 'ready' event");
  return [display];
}

/** The simulated system never suspends, so tests emit these events themselves. */
export const powerMonitor = emitting(
  'powerMonitor',
  ['suspend', 'resume'],
  {} satisfies Members<PowerMonitor>,
);

/**
 * docs/api/safe-storage.md. RAFTDECK_TEST_KEYRING is `none` on a desktop that Electron knows no keyring for, and
 * `stopped` on one whose secret service is not running. Both fall back to Chromium's fixed key, tagged v10.
 */
const keyring = (): string | undefined => process.env.RAFTDECK_TEST_KEYRING;

function keyOf(tag: string): Buffer {
  // The keyring is a file in the window's profile. It exists once the app has used safeStorage.
  const file = join(app.getPath('userData'), 'test-keyring');
  if (!existsSync(file)) writeFileSync(file, randomBytes(32), { mode: 0o600 });
  if (tag === 'v10') return Buffer.alloc(32, 'peanuts');
  if (tag === 'v11' && keyring() === undefined) return readFileSync(file);
  throw new Error('Error while decrypting');
}

export const safeStorage = strict('safeStorage', {
  getSelectedStorageBackend() {
    if (!life.isReady) return 'unknown';
    return keyring() === 'none' ? 'basic_text' : 'gnome_libsecret';
  },
  isAsyncEncryptionAvailable: async () => life.isReady && keyOf('v10').length > 0,
  async encryptStringAsync(text) {
    needsReady('safeStorage cannot be used before app is ready');
    const tag = keyring() === undefined ? 'v11' : 'v10';
    const nonce = randomBytes(12);
    const cipher = createCipheriv('aes-256-gcm', keyOf(tag), nonce);
    const body = Buffer.concat([cipher.update(text, 'utf8'), cipher.final()]);
    return Buffer.concat([Buffer.from(tag), nonce, cipher.getAuthTag(), body]);
  },
  async decryptStringAsync(encrypted) {
    needsReady('safeStorage cannot be used before app is ready');
    const key = keyOf(encrypted.toString('latin1', 0, 3));
    const decipher = createDecipheriv('aes-256-gcm', key, encrypted.subarray(3, 15));
    decipher.setAuthTag(encrypted.subarray(15, 31));
    const body = [decipher.update(encrypted.subarray(31)), decipher.final()];
    return { result: Buffer.concat(body).toString(), shouldReEncrypt: false };
  },
} satisfies Members<SafeStorage>);

/** The simulated desktop has a light theme. */
let themeSource: NativeTheme['themeSource'] = 'system';

export const nativeTheme = emitting('nativeTheme', ['updated'], {
  get shouldUseDarkColors() {
    return themeSource === 'dark';
  },
  get themeSource() {
    return themeSource;
  },
  set themeSource(theme) {
    if (theme === themeSource) return;
    themeSource = theme;
    nativeTheme.emit('updated');
  },
} satisfies Members<NativeTheme>);

/** A test that expects a dialog replaces the method, which also works in real Electron. */
export const dialog = strict('dialog', {
  // docs/api/dialog.md, "dialog.showErrorBox(title, content)": writes to stderr if no window can be shown.
  showErrorBox: (title, content) => void process.stderr.write(`${title}\n${content}\n`),
  // The dialog never closes.
  showMessageBox: () => {
    needsReady('dialog module can only be used after app is ready');
    return new Promise<never>(() => {});
  },
} satisfies Members<Dialog>);

/** The simulated desktop displays no notifications. */
export class Notification {
  constructor() {
    needsReady('Cannot create Notification before app is ready');
  }

  show(): void {}
}

let copied = '';

/** The main process's clipboard, separate from the Chromium clipboard that pages use. */
export const clipboard = strict('clipboard', {
  readText: async () => copied,
  writeText: async (text) => {
    copied = text;
  },
} satisfies Members<Clipboard>);

export const shell = strict('shell', {
  openExternal: async () => {},
  // docs/api/shell.md, "shell.openPath(path)": resolves with the error message, or '' on success.
  openPath: async () => '',
} satisfies Members<Shell>);

export const nativeImage = strict('nativeImage', {
  createEmpty: () => image(true),
  createFromPath: (path) => image(!existsSync(path)),
} satisfies Members<typeof Electron.NativeImage>);

/** docs/api/native-image.md, "nativeImage.createFromPath(path)": the image is empty if the file is missing. */
function image(isEmpty: boolean): NativeImage {
  return strict('image', {
    isEmpty: () => isEmpty,
    resize: () => image(isEmpty),
    toPNG: () => Buffer.alloc(0),
    addRepresentation: () => {
      isEmpty = false;
    },
  } satisfies Members<NativeImage>) as unknown as NativeImage;
}
