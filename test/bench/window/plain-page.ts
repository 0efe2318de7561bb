/** The baseline of `--window`: an empty Node serves a page that shows one value from etcd's gateway. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Expectation } from './probe.ts';
import type { Recorder } from './session.ts';
import { keyOf, markOf } from './store.ts';
import { TimedPage } from './timed-page.ts';

const CLICKS = 5;

const SERVER = `
const server = require('node:http').createServer((request, response) => {
  response.setHeader('Content-Type', 'text/html');
  response.end(process.argv[1]);
});
server.listen(0, '127.0.0.1', () => console.log('http://127.0.0.1:' + server.address().port));`;

function pageOf(etcdUrl: string): string {
  const keys = Array.from({ length: CLICKS + 1 }, (_, i) => keyOf(i));
  return `<!doctype html><button>Next</button><pre></pre><script>
const keys = ${JSON.stringify(keys)};
async function showNext() {
  const body = JSON.stringify({ key: btoa(keys.shift()) });
  const { kvs } = await (await fetch('${etcdUrl}/v3/kv/range', { method: 'POST', body })).json();
  document.querySelector('pre').textContent = JSON.stringify(JSON.parse(atob(kvs[0].value)), null, 2);
}
document.querySelector('button').onclick = showNext;
showNext();
</script>`;
}

export async function timePlainPage(etcdUrl: string, record: Recorder): Promise<void> {
  const shown = (i: number): Expectation[] => [{ selector: 'pre', pattern: markOf(i) }];
  const timed = await TimedPage.open();
  let stop = (): void => {};
  const start = async (): Promise<string> => {
    const server = spawn(process.execPath, ['-e', SERVER, pageOf(etcdUrl)]);
    stop = () => void server.kill();
    process.once('exit', stop);
    return String(await once(server.stdout, 'data')).trim();
  };
  try {
    record('plain-start', await timed.timeStart(start, shown(0)));
    const next = timed.click(timed.page.getByRole('button'));
    for (let i = 1; i <= CLICKS; i++) record('plain-click', await timed.time(next, shown(i)));
  } finally {
    process.off('exit', stop);
    stop();
    await timed.close();
  }
}
