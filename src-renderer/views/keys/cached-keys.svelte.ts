import { on } from 'svelte/events';
import type { ContractClient } from '#api/client.ts';
import { storeIdOf } from '#common/clusters/store-id.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { UserAccess } from '#lib/access.svelte.ts';
import type { AppContext, RetainedState } from '#lib/context.ts';
import { storageIdOf } from '#lib/workspace/storage-id.ts';
import { StoredDrafts } from './changes/stored-drafts.svelte.ts';
import { keyDetailMessages } from './detail/messages.ts';
import { KeysModel } from './keys-model.svelte.ts';

/** Owns the model of the Keys view while other views are shown, with the inputs that the view last gave it. */
class CachedKeys implements RetainedState {
  readonly model: KeysModel;
  readonly #access = new UserAccess();
  #cluster: ClusterSummary;

  constructor(client: ContractClient, cluster: ClusterSummary, workspace: AppContext['workspace']) {
    this.#cluster = $state.raw(cluster);
    this.model = new KeysModel(
      client,
      () => this.#cluster,
      this.#access,
      workspace.of(cluster),
      workspace.browser,
    );
  }

  update(cluster: ClusterSummary, { user, isLoaded }: UserAccess): void {
    this.#cluster = cluster;
    this.#access.user = user;
    this.#access.isLoaded = isLoaded;
  }

  dispose(): void {
    this.model.dispose();
  }
}

export function cacheKeys(
  app: AppContext,
  client: ContractClient,
  cluster: ClusterSummary,
): CachedKeys {
  // A connection that switches to another store or user must not show the keys of the previous one.
  const { databaseUrl, user, tls } = cluster;
  const name = `keys of ${JSON.stringify([storeIdOf(cluster), databaseUrl, user, tls?.cert])}`;
  const cached = app.keep(cluster.id, name, () => new CachedKeys(client, cluster, app.workspace));
  const drafts = app.keep(cluster.id, 'drafts', () => storeDrafts(storageIdOf(cluster)));
  void drafts.attach(cached.model.browser.editor).then((n) => {
    if (n > 0) app.toasts.done(app.i18n.messages(keyDetailMessages)('restoredDrafts', { n }));
  });
  const last = app.keep(cluster.id, 'keys', () => new LastShown());
  if (last.model !== null && last.user !== cluster.user) cached.model.takeFormsOf(last.model);
  last.model = cached.model;
  last.user = cluster.user;
  return cached;
}

/** The model that the view showed last, and its user. */
class LastShown implements RetainedState {
  model = $state.raw<KeysModel | null>(null);
  user: string | undefined;

  get unsavedKeys(): string[] {
    return this.model?.browser.editor.changed.map(({ key }) => key.toHex()) ?? [];
  }

  dispose(): void {}
}

/** Its effects outlast the view, because a save can finish after the user has left. */
function storeDrafts(storageId: string): StoredDrafts {
  const drafts = new StoredDrafts(storageId);
  $effect.pre(() => drafts.persist());
  $effect.pre(() => on(window, 'pagehide', () => drafts.dispose()));
  return drafts;
}
