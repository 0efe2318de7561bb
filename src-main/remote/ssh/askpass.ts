/** The program that ssh runs for each prompt, with the prompt as its argument. */
import { writeFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';

/** Forwards the prompt and prints the reply. Without a reply it fails, and ssh gives up. */
const SCRIPT = String.raw`
const socket = require('node:net').connect(process.env.RAFTDECK_ASK);
let answer = '';
socket.setEncoding('utf8').on('data', (text) => { answer += text; });
socket.on('error', () => process.exit(1));
socket.on('end', () => {
  if (!answer.endsWith('\n')) process.exit(1);
  process.stdout.write(answer);
});
socket.write(process.env.RAFTDECK_ASK_TOKEN + '\n' + process.argv.slice(2).join(' ') + '\0');
`;

/** Writes the program into a private folder, and returns the variables that make ssh run it. */
export function installAskpass(
  dir: string,
  platform: NodeJS.Platform = process.platform,
): NodeJS.ProcessEnv {
  const script = join(dir, 'ask.cjs');
  writeFileSync(script, SCRIPT);
  // Before OpenSSH 8.4, SSH_ASKPASS is only used if DISPLAY is set.
  const forced = { SSH_ASKPASS_REQUIRE: 'force', DISPLAY: process.env.DISPLAY || ':0' };
  if (platform === 'win32') {
    // OpenSSH for Windows takes a value that starts with a quote as a command line (build_commandline_string). A batch
    // file is no alternative: cmd would cut off a host key's fingerprint, and run commands in a server's prompt.
    // ssh reads the value in the ANSI code page and decodes it as UTF-8, so it must be ASCII. Both paths may contain
    // the account's name, and therefore travel in other variables. "ask" takes the place of the script in argv.
    return {
      ...forced,
      SSH_ASKPASS: `"${basename(process.execPath)}" -e require(process.env.RAFTDECK_ASK_SCRIPT) ask`,
      RAFTDECK_ASK_SCRIPT: script,
      PATH: [dirname(process.execPath), process.env.PATH ?? []].flat().join(delimiter),
      // Windows would otherwise prefer a program of the same name in the working folder.
      NoDefaultCurrentDirectoryInExePath: '1',
      ELECTRON_RUN_AS_NODE: '1',
    };
  }
  const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
  // This variable makes the Electron binary behave like Node.
  const command = `ELECTRON_RUN_AS_NODE=1 exec ${quoted(process.execPath)} ${quoted(script)} "$1"`;
  const program = join(dir, 'ask');
  writeFileSync(program, `#!/bin/sh\n${command}\n`, { mode: 0o700 });
  return { ...forced, SSH_ASKPASS: program };
}
