/** The one menu of a key, of a folder and of the selection. Rows, headings, the key's pane and the palette all show these. */
import type { MenuItem } from '#components/overlays/Menu.svelte';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { BulkScope } from '#contract/keys/bulk.ts';
import type { KeyRow } from '#contract/keys/rows.ts';
import { displayBytes, plainText } from '#lib/bytes.ts';
import { copyText } from '#lib/clipboard.ts';
import type { KeyAction } from '#lib/code/actions.ts';
import { SHELL_NAMES } from '#lib/code/command.ts';
import { toEtcdctl } from '#lib/code/etcdctl.ts';
import { toTypeScript } from '#lib/code/typescript.ts';
import { useApp, useMessages, useT } from '#lib/context.ts';
import type { BulkKind } from '../bulk/bulk-model.svelte.ts';
import { discardWithUndo } from '../changes/discard.ts';
import { MAX_DRAFTS } from '../detail/drafts/editor.svelte.ts';
import { keyDetailMessages } from '../detail/messages.ts';
import type { KeysModel } from '../keys-model.svelte.ts';
import type { StarList } from '../list/key-bookmarks.svelte.ts';
import { keysListMessages } from '../list/messages.ts';
import { keysMessages } from '../messages.ts';
import { keysTransferMessages } from '../transfer/messages.ts';
import { copyToCluster } from './copy-to-cluster.ts';
import { keysMenuMessages } from './messages.ts';

export interface ObjectMenus {
  /** `row` is null for a key that does not exist or has not been read yet, which cannot be changed. */
  ofKey(key: Uint8Array, row: KeyRow | null): MenuItem[];
  ofFolder(prefix: Uint8Array): MenuItem[];
  ofSelection(): MenuItem[];
  toggleStar(name: Uint8Array, list: StarList): void;
}

interface MenuHost {
  cluster: () => ClusterSummary;
  /** Returns the reason that writes are disabled, or null. */
  refusal: () => string | null;
}

/** The owner of a menu, with which the ids of its items start. `bulk` is the selection. */
type Owner = 'key' | 'folder' | 'bulk';
/** False stands for an item that is not offered. */
type Group = readonly (MenuItem | false)[];

const ICONS = { move: 'edit', copy: 'copy', lease: 'clock', delete: 'trash' } as const;

function joinGroups(...groups: Group[]): MenuItem[] {
  return groups
    .map((group) => group.filter((item) => item !== false))
    .filter((group) => group.length > 0)
    .flatMap((group, at) => group.map((item, i) => ({ ...item, separated: at > 0 && i === 0 })));
}

/** Must be called during component initialisation. */
export function useObjectMenus(model: KeysModel, { cluster, refusal }: MenuHost): ObjectMenus {
  const app = useApp();
  const t = useT();
  const w = useMessages(keysMenuMessages);
  const viewMessages = useMessages(keysMessages);
  const listMessages = useMessages(keysListMessages);
  const detailMessages = useMessages(keyDetailMessages);
  const transferMessages = useMessages(keysTransferMessages);
  const { browser, bookmarks } = model;
  const { selection, live, editor } = browser;

  function toggleStar(name: Uint8Array, list: StarList): void {
    if (!bookmarks.toggleStar(name, list)) app.toasts.failed(w('starLimit'));
  }

  async function copy(text: string | null): Promise<void> {
    if (text === null) {
      app.toasts.failed(t('common.notInShell', { shell: SHELL_NAMES[app.shell] }));
    } else if (await copyText(text)) app.toasts.done(t('common.copied'));
    else app.toasts.failed(t('common.copyFailed'));
  }

  function change(
    owner: Owner,
    kind: BulkKind,
    scope: BulkScope,
    run = () => model.change(kind, scope),
  ): MenuItem | false {
    // A TTL for several keys is a delayed deletion.
    const danger = kind === 'delete' || (kind === 'lease' && owner !== 'key');
    const item = { id: `${owner}-${kind}`, label: w(`change_${owner}_${kind}`), icon: ICONS[kind] };
    return model.offers(kind, scope) && { ...item, danger, refusal: refusal(), run };
  }

  function deleteLater(owner: Owner, scope: BulkScope, rows: readonly KeyRow[]): MenuItem | false {
    const run = () => {
      const existing = rows.filter((row) => !live.isDeleted(row));
      if (model.deleteLater(existing.map((row) => live.current(row)))) selection.clear();
      else app.toasts.failed(viewMessages('tooManyDrafts', { max: MAX_DRAFTS }));
    };
    const item = { id: `${owner}-delete-later`, label: viewMessages('deleteLater') };
    return rows.length > 0 && model.offers('delete', scope) && { ...item, refusal: refusal(), run };
  }

  function follow(owner: 'key' | 'folder', name: Uint8Array): Group {
    const isFolder = owner === 'folder';
    const [shown, list] = [displayBytes(name), isFolder ? 'folders' : 'starred'] as const;
    const starLabel = isFolder ? w('starFolder') : listMessages('star');
    return [
      {
        id: `${owner}-star`,
        label: bookmarks.isStarred(shown, list) ? listMessages('unstar') : starLabel,
        icon: 'star',
        run: () => toggleStar(name, list),
      },
      can(cluster(), 'watch') && {
        id: `${owner}-watch`,
        label: isFolder ? w('watchFolder') : detailMessages('watch'),
        icon: 'activity',
        run: () => app.navigate('watch', { key: shown, ...(isFolder && { prefix: '1' }) }),
      },
      can(cluster(), 'watch') &&
        !isFolder && {
          id: 'key-notify',
          label: w('notify'),
          run: () => app.navigate('watch', { key: shown, notify: '1' }),
        },
    ];
  }

  function clipboard(owner: 'key' | 'folder', key: Uint8Array): Group {
    const read: KeyAction = { kind: 'get', key, prefix: owner === 'folder' };
    return [
      {
        id: `${owner}-name`,
        label: owner === 'folder' ? w('copyPrefix') : viewMessages('copyKey'),
        run: () => void copy(plainText(key)),
      },
      // These commands need an etcd server.
      model.isLive && {
        id: `${owner}-etcdctl`,
        label: viewMessages('copyCommand'),
        icon: 'terminal',
        run: () => void copy(toEtcdctl(read, cluster())(app.shell)),
      },
      model.isLive && {
        id: `${owner}-typescript`,
        label: w('copyTypeScript'),
        icon: 'file',
        run: () => void copy(toTypeScript(read, cluster())),
      },
    ];
  }

  function transfer(owner: Owner, scope: BulkScope): Group {
    return [
      {
        id: `${owner}-copy-to`,
        label: w('copyToCluster'),
        run: () => copyToCluster(app, model, scope),
      },
      {
        id: `${owner}-export`,
        label: transferMessages('exportMenu'),
        icon: 'download',
        run: () => model.export(scope),
      },
    ];
  }

  function inspect(owner: Owner, scope: BulkScope): Group {
    if (scope.kind !== 'prefix' || scope.rangeEnd !== undefined) return [];
    const prefix = displayBytes(scope.prefix);
    const revision = browser.past === null ? {} : { rev: String(browser.past) };
    return [
      model.isLive && {
        id: `${owner}-changes`,
        label: w('changes'),
        icon: 'history',
        run: () => app.navigate('history', { prefix }),
      },
      {
        id: `${owner}-compare`,
        label: w('compare'),
        icon: 'diff',
        run: () => app.navigate('compare', { prefix, ...revision }),
      },
    ];
  }

  function ofKey(key: Uint8Array, row: KeyRow | null): MenuItem[] {
    const scope: BulkScope = { kind: 'keys', keys: [key] };
    const draft = editor.of(key);
    const discard: MenuItem | false = draft?.isChanged === true && {
      id: 'key-discard',
      label: detailMessages('discardEdit'),
      icon: 'close',
      danger: true,
      run: () => discardWithUndo(app, editor, [draft]),
    };
    if (row === null) return joinGroups(follow('key', key), clipboard('key', key), [discard]);
    const remove = () => model.delete(browser.rowOf(key) ?? live.current(row));
    return joinGroups(
      (['move', 'copy', 'lease'] as const).map((kind) => change('key', kind, scope)),
      follow('key', key),
      [...clipboard('key', key), ...transfer('key', scope)],
      [discard, change('key', 'delete', scope, remove), deleteLater('key', scope, [row])],
    );
  }

  function ofFolder(prefix: Uint8Array): MenuItem[] {
    const scope: BulkScope = { kind: 'prefix', prefix };
    const create: MenuItem | false = model.isWritable &&
      model.access.canWriteSome(prefix) && {
        id: 'folder-create',
        label: w('newKey'),
        icon: 'plus',
        refusal: refusal(),
        run: () => model.create({ folder: prefix }),
      };
    return joinGroups(
      [create, change('folder', 'move', scope), change('folder', 'copy', scope)],
      [...follow('folder', prefix), ...inspect('folder', scope)],
      [...clipboard('folder', prefix), ...transfer('folder', scope)],
      [change('folder', 'lease', scope), change('folder', 'delete', scope)],
    );
  }

  function ofSelection(): MenuItem[] {
    const { scope, rows } = selection;
    const [a, b, third] = rows;
    const compareTwo: MenuItem | false = a !== undefined &&
      b !== undefined &&
      third === undefined && {
        id: 'compare-two',
        label: listMessages('compareTwo'),
        run: () => model.tabs.compare(a.key, b.key),
      };
    return joinGroups(
      [change('bulk', 'move', scope), change('bulk', 'copy', scope)],
      [compareTwo, ...inspect('bulk', scope)],
      transfer('bulk', scope),
      [
        change('bulk', 'lease', scope),
        change('bulk', 'delete', scope),
        deleteLater('bulk', scope, rows),
      ],
    );
  }

  return { ofKey, ofFolder, ofSelection, toggleStar };
}
