import type { Distinctions } from '#common/clusters/distinct.ts';
import type { ClusterSummary, ClusterTraits } from '#contract/clusters/summary.ts';
import type { ClusterMarks } from '../session/protection.ts';
import type { ClusterAppearance, ClusterAppearances } from './cluster-appearances.ts';
import type { ClusterSet } from './cluster-set.ts';
import type { RemoteProfiles } from './connections/profiles.ts';
import type { Workspace } from './workspace.ts';

export interface Marks {
  readOnly: ClusterMarks;
  guarded: ClusterMarks;
  distinct: ClusterMarks;
}

type Protections = Pick<
  ClusterTraits,
  'readOnly' | 'guarded' | 'sharesProtectedId' | 'protectedBy'
> &
  Distinctions;

/** The user's settings that apply to local and remote clusters alike: protection, colour, group, order and workspace. */
export class ClusterPreferences {
  readonly workspace: Workspace;
  readonly #clusters: ClusterSet;
  readonly #marks: Marks;
  readonly #appearances: ClusterAppearances;
  readonly #profiles: RemoteProfiles;

  constructor(
    clusters: ClusterSet,
    marks: Marks,
    appearances: ClusterAppearances,
    workspace: Workspace,
    profiles: RemoteProfiles,
  ) {
    this.#profiles = profiles;
    this.workspace = workspace;
    this.#clusters = clusters;
    this.#marks = marks;
    this.#appearances = appearances;
  }

  of(id: string): Protections & ClusterAppearance {
    const { readOnly, guarded, distinct } = this.#marks;
    const protections: Protections = { readOnly: readOnly.has(id), guarded: guarded.has(id) };
    if (distinct.has(id)) protections.isDistinct = true;
    const distinctFrom = this.#profiles.distinctFrom(id);
    if (distinctFrom.length > 0) protections.distinctFrom = distinctFrom;
    const others = this.#protectedWithSameId(id, [id, ...distinctFrom]);
    if (others.length > 0) protections.sharesProtectedId = true;
    if (others.length > 0 && !protections.isDistinct) protections.protectedBy = others;
    return { ...protections, ...this.#appearances.of(id) };
  }

  #protectedWithSameId(id: string, ignored: readonly string[]): string[] {
    const { readOnly, guarded } = this.#marks;
    const all = this.#clusters.all();
    const etcdId = all.find((one) => one.id === id)?.etcdId;
    if (etcdId === undefined) return [];
    return all
      .filter((one) => !ignored.includes(one.id) && one.etcdId === etcdId)
      .map((one) => one.id)
      .filter((other) => readOnly.has(other) || guarded.has(other));
  }

  /**
   * Gives a duplicate the protections, colour and group of its original, with immediate effect. Exemptions from the
   * protections of other connections are copied only if both lead to the same cluster.
   */
  async copy(from: string, to: string, isSameCluster: boolean): Promise<void> {
    const { readOnly, guarded, isDistinct, color, group } = this.of(from);
    await Promise.all([
      readOnly && this.mark(to, 'readOnly', true),
      guarded && this.mark(to, 'guarded', true),
      this.setAppearance(to, { color, group }),
      isSameCluster && isDistinct && this.mark(to, 'distinct', true),
      isSameCluster && this.#profiles.copyDistinctions(from, to),
    ]);
    this.#clusters.changed(this.#clusters.connection(to));
  }

  async mark(id: string, kind: keyof Marks, isMarked: boolean): Promise<ClusterSummary> {
    const cluster = this.#clusters.connection(id);
    await this.#marks[kind].set(id, isMarked);
    return this.#clusters.changed(cluster);
  }

  /** Clearing the mark also clears the list of single clusters, so that all protections apply again. */
  async setDistinct(id: string, isDistinct: boolean): Promise<ClusterSummary> {
    const hasList = this.#profiles.distinctFrom(id).length > 0;
    if (!isDistinct && hasList) await this.#profiles.setDistinctFrom(id, []);
    return this.mark(id, 'distinct', isDistinct);
  }

  async setAppearance(id: string, appearance: ClusterAppearance): Promise<ClusterSummary> {
    const cluster = this.#clusters.connection(id);
    await this.#appearances.set(id, appearance);
    return this.#clusters.changed(cluster);
  }

  async arrange(clusterIds: readonly string[]): Promise<void> {
    await this.#appearances.arrange(clusterIds);
    this.#clusters.notify();
  }

  /** Resets the settings of a removed cluster. */
  async forget(id: string): Promise<void> {
    await this.#marks.readOnly.set(id, false);
    await this.#marks.guarded.set(id, false);
    await this.#marks.distinct.set(id, false);
    await this.#appearances.forget(id);
    await this.workspace.forget(id);
  }
}
