/** Tracks recently viewed clusters for the dock menu and the Windows jump list. */
import { join } from 'node:path';
import { z } from 'zod';
import { Emitter } from '#base/emitter.ts';
import type { Logger } from '#base/logger.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { JsonFile } from '#services/shared/json-file.ts';
import type { MenuItem } from './menus.ts';
import type { NativeMessages } from './messages.ts';

const FILE = 'recent-clusters.json';
const MAX_RECENTS = 5;
const ID = '[A-Za-z0-9_-]{1,64}';
const FLAG = '--cluster=';

const schema = z.object({ clusterIds: z.array(z.string()) });

type Named = Pick<ClusterSummary, 'id' | 'name' | 'skipsTlsVerification'>;

function labelOf({ name, skipsTlsVerification }: Named, messages: NativeMessages): string {
  return skipsTlsVerification ? messages.unverifiedName.replace('{name}', () => name) : name;
}

export class RecentClusters {
  readonly #file: JsonFile<z.infer<typeof schema>>;
  readonly #changes = new Emitter<void>();
  #ids: readonly string[];

  private constructor(file: JsonFile<z.infer<typeof schema>>, ids: readonly string[]) {
    this.#file = file;
    this.#ids = ids;
  }

  static async open(dataDir: string, logger: Logger): Promise<RecentClusters> {
    const file = new JsonFile(join(dataDir, FILE), schema, logger);
    return new RecentClusters(file, (await file.read())?.clusterIds ?? []);
  }

  onChange(listener: () => void): void {
    this.#changes.on(listener);
  }

  /** Records a navigation to this URL. */
  note(url: string): void {
    const id = new RegExp(`#/c/(${ID})(?:[/?]|$)`).exec(url)?.[1];
    if (id === undefined || id === this.#ids[0]) return;
    this.#ids = [id, ...this.#ids.filter((other) => other !== id)].slice(0, MAX_RECENTS);
    // A failed write only loses the order of the list.
    this.#file.write({ clusterIds: [...this.#ids] }).catch(() => {});
    this.#changes.emit();
  }

  /** Returns the recent clusters that still exist, newest first. */
  of<T extends Named>(clusters: readonly T[]): T[] {
    return this.#ids.flatMap((id) => clusters.find((cluster) => cluster.id === id) ?? []);
  }
}

export interface DockOptions {
  messages: NativeMessages;
  recents: readonly Named[];
  showCluster(id: string): void;
  addCluster(): void;
}

/** macOS adds the window list and "Quit" automatically. */
export function dockMenu({ messages, recents, showCluster, addCluster }: DockOptions): MenuItem[] {
  const items = recents.map((cluster) => ({
    label: labelOf(cluster, messages),
    click: () => showCluster(cluster.id),
  }));
  return [...items, { label: messages.addCluster, click: () => addCluster() }];
}

export interface JumpOptions {
  messages: NativeMessages;
  recents: readonly Named[];
  /** The app's executable, and the arguments that open the app. */
  program: string;
  args: readonly string[];
  /** The arguments of entries that the user removed. Windows rejects the entire list if it contains them. */
  removed: readonly string[];
}

/** Builds the Windows jump list. Windows starts a new process with the arguments of the chosen entry. */
export function jumpList({ messages, recents, program, args, removed }: JumpOptions) {
  const items = recents
    .map((cluster) => {
      const name = labelOf(cluster, messages);
      const quoted = [...args.map((arg) => `"${arg}"`), `${FLAG}${cluster.id}`].join(' ');
      const icon = { iconPath: program, iconIndex: 0 };
      return {
        type: 'task' as const,
        title: name,
        description: name,
        program,
        args: quoted,
        ...icon,
      };
    })
    .filter((item) => !removed.includes(item.args));
  return items.length === 0
    ? []
    : [{ type: 'custom' as const, name: messages.recentClusters, items }];
}

/** Returns the cluster that a start from the jump list selects. */
export function clusterIn(argv: readonly string[], clusters: readonly Named[]): string | null {
  const wanted = argv.find((arg) => arg.startsWith(FLAG))?.slice(FLAG.length);
  return clusters.find(({ id }) => id === wanted)?.id ?? null;
}
