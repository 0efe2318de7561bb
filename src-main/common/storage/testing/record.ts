/** Records the size curves of real etcd in eight minutes: `npx jiti src-main/common/storage/testing/record.ts [ETCD]`. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestClient } from '#test/support/client.ts';
import { startMember } from '#test/support/cluster.ts';
import { compactionAt, putsAt, RECORDED, type Workload } from './workload.ts';

const SECONDS = 480;
const TIMEOUT_MS = 30_000;

/** Returns a line for every other second: the second, the file's size, the size in use and the revision. */
async function run(client: TestClient, workload: Workload): Promise<string[]> {
  const startMs = performance.now();
  const revisions: number[] = [];
  const lines: string[] = [];
  for (let second = 0; second <= SECONDS; second++) {
    for (const [index, writer] of workload.writers.entries()) {
      for (let put = 0; put < putsAt(writer, second); put++) {
        const key = writer.createsKeys ? `/${index}/${second}/${put}` : `/${index}`;
        await client.put(key, 'x'.repeat(writer.valueBytes), TIMEOUT_MS);
      }
    }
    await sleep(Math.max(0, startMs + 1_000 * second - performance.now()));
    const { dbSize, dbSizeInUse, header } = await client.status(TIMEOUT_MS);
    revisions.push(header?.revision ?? 0);
    if (second % 2 === 0) lines.push([second, dbSize, dbSizeInUse, revisions[second]].join(','));
    const compacted = compactionAt(workload, second);
    if (compacted !== null) await client.compact(revisions[compacted] as number, false);
    if (second === workload.defragmentAtSecond) await client.defragment();
  }
  return lines;
}

async function record([name, workload]: [string, Workload]): Promise<void> {
  const program = process.argv[2];
  const member = await startMember('etcd', [], { command: program ? [program] : undefined });
  try {
    const { version } = await member.client.status(TIMEOUT_MS);
    const lines = await run(member.client, workload);
    const text = `# etcd ${version}: second,size,inUse,revision\n${lines.join(' ')}\n`;
    writeFileSync(new URL(`recordings/${name}.txt`, import.meta.url), text);
  } finally {
    await member.dispose();
  }
}

// Every member must be stopped before a failure ends the process.
for (const result of await Promise.allSettled(Object.entries(RECORDED).map(record))) {
  if (result.status === 'rejected') throw result.reason;
}
