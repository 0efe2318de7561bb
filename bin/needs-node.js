// Loaded before anything else, in syntax that every Node version parses, so that an old one gets a clear error.

/** The same version is in .nvmrc, and in `engines` of package.json. */
const OLDEST_MAJOR = 26;

if (Number.parseInt(process.versions.node, 10) < OLDEST_MAJOR) {
  console.error(
    `raftdeck: this is Node ${process.versions.node}, and Raftdeck needs Node ${OLDEST_MAJOR} or later\n` +
      'hint: install it from https://nodejs.org, and run this command again',
  );
  // npm sets this variable while it builds a git URL. It deletes the installed version before it runs any of our scripts.
  if (process.env._PACOTE_NO_PREPARE_) {
    console.error(
      'warning: if you were upgrading, npm has already removed the old version of Raftdeck, but not your data',
    );
  }
  process.exit(1);
}
