/** Packages of the desktop app. `npm run package` builds for the machine it runs on, `-- --x64 --arm64` for both processors. */
import type { Configuration } from 'electron-builder';
import { installModules } from './packaging/modules.ts';
import { originOf } from './packaging/origin.ts';
import { APP_ID } from './src-main/hosts/desktop/app-id.ts';

const NO_HOMEPAGE =
  'No deb and no rpm: they name a homepage, and this repository has no `origin` with a web address.';
const icon = 'resources/icons/icon.png';
/** The window's program is called raftdeck-window, so the name `raftdeck` is free for the command line. */
const fpm = ['packaging/raftdeck=/usr/bin/raftdeck'];
const command = (name: string) => ({ from: 'packaging', to: 'bin', filter: [name] });

export default (): Configuration => {
  const { homepage, author } = originOf(process.env, import.meta.dirname);
  const hasAppleKey = Boolean(process.env.CSC_LINK || process.env.CSC_NAME);
  return {
    appId: APP_ID,
    productName: 'Raftdeck',
    copyright: 'Copyright © 2026 the Raftdeck authors',
    directories: { output: 'dist/packages' },
    // Nothing is uploaded from here, and no package updates itself.
    publish: null,
    // biome-ignore lint/suspicious/noTemplateCurlyInString: electron-builder fills it in.
    artifactName: '${name}-${version}-${os}-${arch}.${ext}',
    extraMetadata: {
      // The window's app id on Linux, by which the desktop finds its icon.
      desktopName: 'raftdeck.desktop',
      ...(homepage && { homepage }),
      ...(author && { author }),
    },
    /** False: the modules come from `files`. */
    beforeBuild: async ({ platform, arch: forArch }) => {
      const system = platform.buildConfigurationKey;
      if (system === 'linux' && homepage === null) console.log(NO_HOMEPAGE);
      installModules(system, forArch);
      return false;
    },
    files: [
      'package.json',
      'LICENSE',
      'dist/main/{app,cli,node}/*',
      'dist/renderer/**/*',
      'bin/{raftdeck,needs-node.js,package.json}',
      'resources/icons/icon.png',
      'resources/{notes,scenarios}/**/*',
      '!**/*.map',
      {
        // biome-ignore lint/suspicious/noTemplateCurlyInString: electron-builder fills it in.
        from: 'dist/modules/${os}-${arch}/node_modules',
        to: 'node_modules',
        filter: [
          '**/*',
          '!.package-lock.json',
          // Sources, tests, and binaries for other runtimes than Electron.
          '!lmdb/{dependencies,dict,src}/**/*',
          '!**/{.github,benchmarks,docs,examples,test}/**/*',
          '!**/*.{map,ts,cts}',
          '!**/node.{abi*,napi.musl.node}',
          '!hash-wasm/{lib,dist/lib,dist/index*}{,/**/*}',
          // Makes MessagePack faster, which nothing here reads from LMDB.
          '!{msgpackr-extract,@msgpackr-extract}/**/*',
          '!node-addon-api/**/*',
        ],
      },
    ],
    asar: true,
    // The operating system loads these, and cannot read the archive.
    asarUnpack: ['**/*.node'],
    electronLanguages: ['en-US', 'zh-CN'],
    electronFuses: {
      // `raftdeck` needs a Node. Started as an app, Electron wants a display on Linux, has no console on Windows and shows
      // up in the dock of macOS, and a Node of its own would add 100 MB to each package. What this costs: whoever can start
      // programs as the user can run code under the app's name. The app holds no rights that the user's own programs lack.
      runAsNode: true,
      enableNodeOptionsEnvironmentVariable: false,
      enableNodeCliInspectArguments: false,
      // The window has no cookies. Encrypting them would open the keychain at every start, which may prompt the user.
      enableCookieEncryption: false,
      enableEmbeddedAsarIntegrityValidation: true,
      onlyLoadAppFromAsar: true,
      // Pages come from app://, never from file://.
      grantFileProtocolExtraPrivileges: false,
    },

    // The newer tools make an AppImage that runs without libfuse2, which current distributions don't install.
    toolsets: { appimage: '1.0.3' },
    linux: {
      icon,
      extraResources: command('raftdeck'),
      category: 'Development',
      synopsis: "Local Raft key-value clusters that speak etcd's API, and a window onto any etcd",
      executableName: 'raftdeck-window',
      syncDesktopName: true,
      target: homepage === null ? ['AppImage'] : ['AppImage', 'deb', 'rpm'],
    },
    deb: { fpm },
    rpm: { fpm },

    mac: {
      icon,
      extraResources: command('raftdeck'),
      category: 'public.app-category.developer-tools',
      // Apple silicon starts nothing unsigned. Without a key the app is signed by nobody in particular ("ad hoc"), which the
      // hardened runtime would hold against its own libraries.
      ...(hasAppleKey ? { hardenedRuntime: true } : { identity: '-', hardenedRuntime: false }),
      target: ['dmg', 'zip'],
    },

    win: {
      icon,
      extraResources: command('raftdeck.cmd'),
      target: 'nsis',
    },
    nsis: {
      oneClick: false,
      perMachine: false,
      allowToChangeInstallationDirectory: true,
      buildUniversalInstaller: false,
    },
  };
};
