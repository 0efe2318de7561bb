/**
 * Creates fake Electron distributions with only the files that electron-builder uses, so that its checks, renames,
 * fuses and resource edits run as they would on a real download.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fromLib } from './from-builder.ts';

export type System = 'linux' | 'mac' | 'win';

/** The block that @electron/fuses looks for in a binary: sentinel, version, fuse count and fuse states. */
const FUSES = Buffer.from(`dL7pKGdnNz796PbbjQWNKmHXBZaB9tsX\u0001\u0008${'1'.repeat(8)}`, 'latin1');
const LANGUAGES = ['de', 'en-US', 'fr', 'zh-CN'];

export function makeElectron(system: System, folder: string): void {
  const write = (path: string, content: string | Buffer = '', mode = 0o644) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content, { mode });
  };
  write('LICENSE', 'Electron');
  write('LICENSES.chromium.html', 'Chromium');
  if (system === 'mac') {
    makeBundle(write);
    return;
  }
  for (const language of LANGUAGES) write(`locales/${language}.pak`);
  if (system === 'win') write('electron.exe', windowsProgram());
  else {
    // With the RunAsNode fuse enabled, ELECTRON_RUN_AS_NODE makes Electron run as Node.
    const script = `#!/bin/sh\n[ "$ELECTRON_RUN_AS_NODE" = 1 ] && exec "${process.execPath}" "$@"\nexit 3\n`;
    write('electron', Buffer.concat([Buffer.from(script), FUSES]), 0o755);
    write('chrome-sandbox', '', 0o755);
  }
}

function makeBundle(write: (path: string, content?: string | Buffer, mode?: number) => void): void {
  const contents = 'Electron.app/Contents';
  const framework = `${contents}/Frameworks/Electron Framework.framework`;
  const plist =
    '<plist version="1.0"><dict><key>CFBundleName</key><string>Electron</string></dict></plist>';
  write(`${contents}/Info.plist`, plist);
  write(`${contents}/MacOS/Electron`, '', 0o755);
  write(`${framework}/Electron Framework`, FUSES, 0o755);
  for (const language of ['en', 'fr', 'zh_CN']) {
    write(`${contents}/Resources/${language}.lproj/locale.pak`);
    write(`${framework}/Versions/A/Resources/${language}.lproj/locale.pak`);
  }
  for (const helper of ['', ' (GPU)', ' (Plugin)', ' (Renderer)']) {
    const name = `Electron Helper${helper}`;
    write(`${contents}/Frameworks/${name}.app/Contents/Info.plist`, plist);
    write(`${contents}/Frameworks/${name}.app/Contents/MacOS/${name}`, '', 0o755);
  }
}

/** Returns a Windows executable with only resources, built with the library that electron-builder edits them with. */
function windowsProgram(): Buffer {
  const { NtExecutable, NtExecutableResource, Resource } = fromLib('resedit');
  const program = NtExecutable.createEmpty(false, false);
  const resources = NtExecutableResource.from(program);
  const version = Resource.VersionInfo.createEmpty();
  version.setStringValues({ lang: 1033, codepage: 1200 }, { ProductName: 'Electron' });
  version.outputToResourceEntries(resources.entries);
  resources.entries.push({ type: 10, id: 1, lang: 1033, codepage: 1200, bin: FUSES });
  resources.outputResource(program);
  return Buffer.from(program.generate());
}

/** Replaces the icon tool that electron-builder would download. It wraps the image in an ICNS or ICO header. */
const ICON_TOOL = `
const { readFileSync, writeFileSync } = require('node:fs');
const [input, format, out] = process.argv.slice(2).map((flag) => flag.split('=')[1]);
const picture = readFileSync(input);
const header = Buffer.alloc({ ico: 22, icns: 16, set: 0 }[format]);
if (format === 'ico') {
  [[0, 0], [2, 1], [4, 1], [10, 1], [12, 32]].forEach(([at, value]) => header.writeUInt16LE(value, at));
  header.writeUInt32LE(picture.length, 14);
  header.writeUInt32LE(22, 18);
} else if (format === 'icns') {
  header.write('icns', 0);
  header.writeUInt32BE(picture.length + 16, 4);
  header.write('ic09', 8);
  header.writeUInt32BE(picture.length + 8, 12);
}
writeFileSync(out + (format === 'set' ? '/512x512.png' : '/icon.' + format), Buffer.concat([header, picture]));
`;

export function makeIconTool(folder: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'icon-tool.js'), ICON_TOOL);
}
