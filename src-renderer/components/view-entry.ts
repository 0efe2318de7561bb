import type { Component } from 'svelte';
import type { Capability } from '#contract/clusters/capabilities.ts';
import type { CheckId } from '#contract/diagnosis/findings.ts';
import type { Language } from '#lib/format.ts';
import type { ViewProps } from '#lib/view.ts';
import type { IconName } from './icons.ts';

/** The groups of views, in the order of the palette. An `unlisted` view is in the sidebar only while it is open. */
export const VIEW_GROUPS = ['data', 'cluster', 'unlisted', 'bottom'] as const;
export type ViewGroup = (typeof VIEW_GROUPS)[number];

/**
 * Describes a view to the shell. It is the default export of `views/<name>/view.ts`, and the folder's name is the view's
 * name in routes. That file is loaded at startup, so it must import only types.
 */
export interface ViewEntry {
  icon: IconName;
  group: ViewGroup;
  /** The position within the group, lowest first. It is unique in the group. */
  order: number;
  /** The capability that a cluster must have. With null, ZooKeeper and Consul show the view too. */
  needs: Capability | null;
  /** `label` names the view. `detail` follows it in the palette, and lists what the view offers. */
  text: Readonly<Record<Language, { label: string; detail: string }>>;
  /** English and Chinese synonyms for the palette's search, separated by spaces. */
  keywords?: string;
  /** The findings that the view helps to resolve. They colour its count in the sidebar. */
  resolves?: readonly CheckId[];
  load: () => Promise<{ default: Component<ViewProps> }>;
}
