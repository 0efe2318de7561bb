/** The part of electron-builder.yml that depends on the repository and the environment. */
import type { Configuration } from 'electron-builder';
import { installModules } from './modules.ts';
import { originOf } from './origin.ts';

const NO_HOMEPAGE =
  'Skipping deb and rpm: they require a homepage, and this repository has no `origin` with a web address. Add one with `git remote add origin URL`, or install the npm package.';

export default (): Configuration => {
  const { homepage, author } = originOf(process.env, import.meta.dirname);
  const hasAppleKey = Boolean(process.env.CSC_LINK || process.env.CSC_NAME);
  return {
    extraMetadata: { ...(homepage && { homepage }), ...(author && { author }) },
    /** Returns false so that electron-builder takes the modules from `files`. */
    beforeBuild: async ({ platform, arch }) => {
      const system = platform.buildConfigurationKey;
      if (system === 'linux' && homepage === null) console.log(NO_HOMEPAGE);
      installModules(system, arch);
      return false;
    },
    // There is no AppImage, because its launcher silently disables Chromium's sandbox on some systems.
    linux: { target: homepage === null ? ['dir'] : ['deb', 'rpm'] },
    // Apple silicon runs only signed code. Without a key the app is signed ad hoc, and the hardened runtime would then
    // reject the app's own libraries.
    mac: hasAppleKey ? { hardenedRuntime: true } : { identity: '-', hardenedRuntime: false },
  };
};
