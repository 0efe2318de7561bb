/** Mounts the Keys view with one open key, whose value a test can rewrite. */
import type { EditorView } from '@codemirror/view';
import { onTestFinished, vi } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { DecodedValue } from '#contract/values/decoded.ts';
import { utf8Decode, utf8Encode } from '#lib/bytes.ts';
import { fakeApp, renderInApp, settled, until } from '#testing/app.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import KeysView from '../../index.svelte';
import type { KeysModel } from '../../keys-model.svelte.ts';
import { editorViewIn } from './editor-view.ts';

/** The fake decoder returns what follows the magic bytes of Kubernetes. */
export const object = (text: string) => utf8Encode(`k8s\0${text}`);

export async function openValue(value: Uint8Array, cluster: ClusterSummary = summary()) {
  const fake = new FakeClient();
  const stored = { value, modRevision: 1 };
  const decoder = { gate: Promise.resolve() };
  const numbers = { createRevision: 1, version: 1, lease: null, revision: 9 };
  fake.answer('keys.get', ({ key }) => ({ ...numbers, ...stored, key, valueBytes: 9 }));
  fake.answer('values.settings', () => ({ assignments: [], decryptionKeys: [] }));
  fake.answer('values.decode', async ({ items, reveal }) => {
    await decoder.gate;
    return items.map((item): DecodedValue => {
      const text = utf8Decode(item.value.subarray(4)) ?? '';
      const isSensitive = text.startsWith('secret');
      const isMasked = isSensitive && !reveal;
      return {
        format: 'kubernetes',
        title: 'Thing a',
        language: 'yaml',
        encryption: null,
        text: isMasked ? 'masked' : text,
        isSensitive,
        isMasked,
        isComplete: true,
        hasManagedFields: false,
        problems: [],
      };
    });
  });
  const app = fakeApp({ cluster });
  const kept = vi.spyOn(app, 'keep');
  const props = { cluster, overview: null, client: fake.client, params: { key: '/a' } };
  const { view, click } = renderInApp(KeysView, props, app);
  const model: KeysModel = kept.mock.results[0]?.value.model;
  onTestFinished(() => model.dispose());
  const host = () => view.querySelector<HTMLElement>('.code[data-ready=true]');
  const editor = async () => editorViewIn(await until(host));
  const text = () => {
    const found = host();
    return found && editorViewIn(found).state.doc.toString();
  };
  const write = async (next: Uint8Array) => {
    Object.assign(stored, { value: next, modRevision: stored.modRevision + 1 });
    await model.browser.opened.update();
    await settled();
  };
  /** Delays the decoder until the returned function is called. */
  const holdDecoder = () => {
    let release = () => {};
    decoder.gate = new Promise((resolve) => {
      release = resolve;
    });
    return release;
  };
  await editor();
  return { app, model, stored, view, click, editor, text, write, holdDecoder };
}

export function selectedText({ state }: EditorView): string {
  return state.sliceDoc(state.selection.main.from, state.selection.main.to);
}
