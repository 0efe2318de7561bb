/** Runs the experiments of the comparison, each as a stream that closes when the experiment finishes. */

import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ExperimentItem } from '#contract/store-comparison/experiments.ts';
import type { StreamParsed } from '#contract/streams.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import { clientUrl } from '#supervisor/layout.ts';
import type { Cluster } from '../../clusters/cluster.ts';
import type { ClustersService } from '../../clusters/clusters.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { failure } from '../../shared/errors.ts';
import { EXPERIMENT_TIMEOUT_MS, ExperimentRun } from './experiment-run.ts';
import { type Experiment, experimentOf, type IsolatedExperiment } from './experiments.ts';
import { OwnCluster } from './own-cluster.ts';
import { TemporaryClusters } from './temporary-clusters.ts';

/** The maximum number of concurrent experiments, across all windows. */
export const MAX_EXPERIMENTS = 4;

export class Experiments {
  readonly #clusters: ClustersService;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #running = new Set<Promise<void>>();
  readonly #ends = new Set<AbortController>();

  constructor(clusters: ClustersService, clock: Clock, logger: Logger) {
    this.#clusters = clusters;
    this.#clock = clock;
    this.#logger = logger;
  }

  /**
   * Starts an experiment. Throws NotFound, InvalidArgument, FailedPrecondition, or Unsupported for a remote cluster.
   */
  open(
    { clusterId, experiment: id }: StreamParsed<'storeComparison.runExperiment'>,
    sink: StreamSink<ExperimentItem>,
  ): StreamSource {
    const experiment = experimentOf(id);
    if (experiment === null)
      throw failure('NotFound', experimentsMessage('unknownExperiment', { id }));
    const cluster = experiment.own === undefined ? this.#chosen(clusterId) : null;
    if (this.#running.size >= MAX_EXPERIMENTS) {
      throw failure(
        'FailedPrecondition',
        experimentsMessage('tooManyRunning', { n: MAX_EXPERIMENTS }),
      );
    }
    const end = new AbortController();
    const cancelTimer = this.#clock.setTimer(EXPERIMENT_TIMEOUT_MS, () =>
      end.abort(
        failure('Timeout', experimentsMessage('timedOut', { n: EXPERIMENT_TIMEOUT_MS / 1_000 })),
      ),
    );
    const run = this.#run(experiment, cluster, sink, end.signal).finally(() => {
      cancelTimer();
      this.#running.delete(run);
      this.#ends.delete(end);
    });
    this.#running.add(run);
    this.#ends.add(end);
    return { dispose: () => end.abort(failure('Cancelled', experimentsMessage('stopped'))) };
  }

  /** Stops all experiments and waits until they have cleaned up. */
  async close(): Promise<void> {
    for (const end of this.#ends) end.abort(failure('Cancelled', experimentsMessage('appClosing')));
    await Promise.allSettled([...this.#running]);
  }

  /** Returns the cluster that the user selected, which must be local. */
  #chosen(clusterId: string | undefined): Cluster {
    if (clusterId === undefined) throw failure('InvalidArgument', experimentsMessage('noCluster'));
    const cluster = this.#clusters.get(clusterId);
    if (can(cluster.monitor.summary(), 'processes')) return cluster;
    throw failure(
      'Unsupported',
      experimentsMessage('localOnly', { name: cluster.name }),
      experimentsMessage('chooseLocal'),
    );
  }

  async #run(
    experiment: Experiment,
    chosen: Cluster | null,
    sink: StreamSink<ExperimentItem>,
    signal: AbortSignal,
  ): Promise<void> {
    const push = (item: ExperimentItem) => sink.push(item);
    const begin = (cluster: Cluster) => {
      const run = new ExperimentRun({ etcd: cluster.etcd, push, signal, clock: this.#clock });
      push({ kind: 'begin', cluster: cluster.name, prefix: run.prefix });
      return run;
    };
    try {
      let held = false;
      if (experiment.own !== undefined) held = await this.#runIsolated(experiment, begin, push);
      else if (chosen !== null) {
        const run = begin(chosen);
        try {
          await experiment.run(run);
          push({ kind: 'server', etcd: await etcdVersion(chosen, signal) });
        } finally {
          push({ kind: 'cleanup', ...(await run.cleanUp()), cluster: null });
        }
        held = run.held;
      }
      push({ kind: 'verdict', held });
      sink.end();
    } catch (error) {
      // The abort reason is more informative than the error of the interrupted call.
      sink.end(signal.aborted ? signal.reason : error);
    }
  }

  /** Runs an experiment on temporary clusters and deletes them afterwards. Returns whether all checks passed. */
  async #runIsolated(
    { own, run }: IsolatedExperiment,
    begin: (cluster: Cluster) => ExperimentRun,
    push: (item: ExperimentItem) => void,
  ): Promise<boolean> {
    const temporary = new TemporaryClusters(this.#clusters);
    let name = '';
    try {
      const cluster = await temporary.start(own);
      name = cluster.name;
      const experiment = begin(cluster);
      const ready = await OwnCluster.ready(experiment, temporary, cluster);
      push({ kind: 'server', etcd: await etcdVersion(cluster, experiment.signal) });
      await run(experiment, ready);
      return experiment.held;
    } finally {
      let left = 0 as number | null;
      try {
        await temporary.remove();
      } catch (error) {
        left = null;
        const fields = { cluster: name, error: errorMessage(error) };
        this.#logger.error('cannot remove the cluster of an experiment', fields);
      }
      if (name !== '') push({ kind: 'cleanup', keys: 0, leases: 0, left, cluster: name });
    }
  }
}

/** Returns the server's etcd version, or null for Raftdeck's own node. */
async function etcdVersion(cluster: Cluster, signal: AbortSignal): Promise<string | null> {
  const definition = cluster.supervisor?.definition;
  if (definition === undefined || definition.engine.kind === 'bundled') return null;
  const statuses = definition.nodes.map((node) => cluster.etcd.status(clientUrl(node), { signal }));
  return (await Promise.any(statuses)).version;
}
