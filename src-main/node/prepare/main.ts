/** The node's mode that prepares the data of a cluster. base/data-jobs.ts has its protocol. */
import { once } from 'node:events';
import type { DataJob, DataJobReply, DataJobResult } from '#base/data-jobs.ts';
import { errorMessage } from '#base/errors.ts';
import { restoreState } from '../bolt/from-etcd.ts';
import { LmdbStateStore } from '../storage/lmdb-store.ts';

/** Resolves when the parent disconnects, which also happens if the parent is killed. */
export async function prepareData(): Promise<number> {
  if (process.send === undefined) return 2;
  if (!process.connected) return 0;
  const reply = (message: DataJobReply) => process.send?.(message, () => {});
  const fail = (error: unknown) => reply({ error: errorMessage(error) });
  // On a full disk LMDB rejects promises that nothing handles.
  process.on('uncaughtException', fail);
  process.once('message', (job: DataJob) => run(job).then((result) => reply({ result }), fail));
  await once(process, 'disconnect');
  return 0;
}

async function run(job: DataJob): Promise<DataJobResult> {
  if (job.kind === 'edit') return (await import('./edit-snapshot.ts')).editSnapshot(job);
  if (job.kind === 'inspect') return (await import('./inspect-data.ts')).inspectData(job.dataDirs);
  const store = await LmdbStateStore.open(job.stateDir);
  await restoreState(store, job.snapshot);
  await store.close();
  return {};
}
