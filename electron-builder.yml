# Packages of the desktop app. `npm run package` builds for this machine, `-- --x64 --arm64` for both architectures.

# Adds the settings that depend on the repository and on signing keys, and the hook that installs native modules.
extends: file:resources/packaging/computed-config.ts

# Must equal APP_ID in src-main/hosts/desktop/app-id.ts.
appId: dev.raftdeck.app
productName: Raftdeck
copyright: Copyright © 2026 the Raftdeck authors
directories:
  output: dist/packages
# Nothing is uploaded from here, and no package updates itself.
publish: null
artifactName: ${name}-${version}-${os}-${arch}.${ext}
extraMetadata:
  # The window's app id on Linux, which the desktop uses to find its icon.
  desktopName: raftdeck.desktop

files:
  - package.json
  - LICENSE
  - dist/THIRD-PARTY-NOTICES.txt
  - dist/main/{app,cli,node}/*
  - dist/renderer/**/*
  - bin/{raftdeck,needs-node.js,package.json}
  - resources/icons/icon.png
  - resources/{scenarios,store-comparison}/**/*
  - '!**/.vite{,/*}'
  - '!**/*.map'
  - from: dist/modules/${os}-${arch}/node_modules
    to: node_modules
    filter:
      - '**/*'
      - '!.package-lock.json'
      # Sources, tests, and binaries for runtimes other than Electron.
      - '!lmdb/{dependencies,dict,src}/**/*'
      - '!**/{.github,benchmarks,docs,examples,test}/**/*'
      - '!**/*.{map,ts,cts}'
      - '!**/node.{abi*,napi.musl.node}'
      # Speeds up MessagePack, which we do not store in LMDB.
      - '!{msgpackr-extract,@msgpackr-extract}/**/*'
      - '!node-addon-api/**/*'
asar: true
# The operating system loads native modules and a browser opens the manual, and neither can read the archive.
asarUnpack: ['**/*.node', dist/renderer/manual/*]
electronLanguages: [en-US, zh-CN]

electronFuses:
  # The `raftdeck` command needs Node. Started as an app, Electron needs a display on Linux, has no console on Windows
  # and appears in the macOS dock, and a separate Node would add 100 MB to each package. The cost: any program of the
  # user can run code under the app's name. The app has no permissions that the user's own programs lack.
  runAsNode: true
  # Electron then deletes Node's variables; see src-main/hosts/desktop/node-variables.ts.
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  # The window has no cookies. Encrypting them would open the keychain at every start, which may prompt the user.
  enableCookieEncryption: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  # Pages come from app://, never from file://.
  grantFileProtocolExtraPrivileges: false

linux:
  icon: resources/icons/icon.png
  extraResources: &command { from: resources/packaging, to: bin, filter: [raftdeck] }
  category: Development
  synopsis: Local Raft key-value clusters that speak etcd's API, and a window onto any etcd
  # This leaves the name `raftdeck` free for the command line.
  executableName: raftdeck-window
  syncDesktopName: true
deb:
  fpm: &link [resources/packaging/raftdeck=/usr/bin/raftdeck]
  # electron-builder's default lists lack ALSA and GBM, without which not even the command line loads. GTK brings
  # the other libraries that Electron links. The defaults also have libXss, which Electron no longer links and
  # Enterprise Linux 10 lacks.
  depends:
    # On Ubuntu 24.04 the old name alone can select an OSS emulation, which lacks symbols.
    - libasound2t64 | libasound2
    - libatspi2.0-0
    - libgbm1
    - libgtk-3-0
    - libnotify4
    - libnss3
    - libsecret-1-0
    - libudev1
    - libuuid1
    - libxtst6
    - xdg-utils
rpm:
  fpm: *link
  # These name the libraries, because their packages have different names in Fedora and openSUSE.
  depends:
    - libasound.so.2()(64bit)
    - libatspi.so.0()(64bit)
    - libgbm.so.1()(64bit)
    - libgtk-3.so.0()(64bit)
    - libnotify.so.4()(64bit)
    - libnss3.so()(64bit)
    - libsecret-1.so.0()(64bit)
    - libudev.so.1()(64bit)
    - libuuid.so.1()(64bit)
    - libXtst.so.6()(64bit)
    - xdg-utils

mac:
  icon: resources/icons/icon.png
  extraResources: *command
  category: public.app-category.developer-tools
  target: [dmg, zip]
  # Without this, macOS 15 and later block the local network and show no prompt.
  extendInfo:
    NSLocalNetworkUsageDescription: Raftdeck connects to the etcd clusters that you add.

win:
  icon: resources/icons/icon.png
  extraResources: { from: resources/packaging, to: bin, filter: [raftdeck.cmd] }
  target: nsis
nsis:
  oneClick: false
  perMachine: false
  allowToChangeInstallationDirectory: true
  buildUniversalInstaller: false
