import { expect, it } from 'vitest';
import { wrapHelp, wrapProse } from './wrap.ts';

const terminal = (columns: number) => ({ isTTY: true, columns }) as NodeJS.WriteStream;
const PIPE = { columns: 30 } as NodeJS.WriteStream;
const SENTENCE = "hint: the cluster's members didn't respond, so check that 节点节点 are running\n";
const FLAGS = "keys undo b1 --cluster 'shop; east' --data-dir /var/lib/shop";

it('breaks a sentence at spaces, and counts wide characters twice', () => {
  expect(wrapProse(SENTENCE, terminal(30))).toBe(
    "hint: the cluster's members\ndidn't respond, so check that\n节点节点 are running\n",
  );
});

it('keeps the space after a prompt', () => {
  expect(wrapProse('This deletes 12 keys on prod. Continue? (yes/no) ', terminal(30))).toBe(
    'This deletes 12 keys on prod.\nContinue? (yes/no) ',
  );
});

it.each([
  ['To undo this, run: ', `raftdeck ${FLAGS}`, ''],
  ['To restore the keys, use ', `raftdeck ${FLAGS}`, ' before the next compaction'],
  ['To restore the keys, use ', `/usr/local/bin/node /opt/shop/bin/raftdeck ${FLAGS}`, ''],
  ['To restore the keys: ', `& 'C:\\Program Files\\nodejs\\node.exe' C:\\raftdeck ${FLAGS}`, ''],
  ['To restore the keys: ', `MSYS_NO_PATHCONV=1 raftdeck ${FLAGS}`, '; then check the keys'],
  ['To restore the keys, use ', `raftdeck ${FLAGS}`, '. It may also need --include-leased.'],
  ['To create the objects: ', 'kubectl create -f shop.yaml && kubectl get all', ''],
  ['To forget the host key, run: ', 'ssh-keygen -R bastion.shop.example -f known_hosts', ''],
])('keeps the command in "%s%s%s" on one line', (before, command, after) => {
  const lines = wrapProse(before + command + after, terminal(30)).split('\n');
  const [long = '', ...others] = lines.filter((line) => line.length > 30);
  expect(others).toEqual([]);
  expect(long).toContain(command);
  expect(long).not.toMatch(/then|may|compaction/);
  expect(lines.join(' ')).toBe(before + command + after);
});

it.each([
  '  an indented item or command that is too long',
  'NAME  ENDPOINTS              ROUTE   USER',
  '{"ok":false,"error":{"message":"there is no such cluster"}}',
])('does not wrap %j', (line) => {
  expect(wrapProse(line, terminal(30))).toBe(line);
});

const HELP = `
Lists the leases of a cluster, the first to expire
first.

Examples:
  heal    start the stopped nodes and cancel faults
  raftdeck leases --cluster prod    in production
  raftdeck leases --prefix /locks/nightly/ --json`;

it('fills the paragraphs of a help again, and keeps its examples whole', () => {
  expect(wrapHelp(HELP, terminal(40))).toBe(`
Lists the leases of a cluster, the first
to expire first.

Examples:
  heal    start the stopped nodes and
          cancel faults
  raftdeck leases --cluster prod
      in production
  raftdeck leases --prefix /locks/nightly/ --json`);
});

it('changes nothing in a pipe', () => {
  expect([wrapProse(SENTENCE, PIPE), wrapHelp(HELP, PIPE)]).toEqual([SENTENCE, HELP]);
});
