import type { ContractClient } from '#api/client.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';

/** From the route: `#/c/<id>/keys?prefix=%2Fconfig%2F`. */
export type ViewParams = Readonly<Record<string, string>>;

/** The props of a component that sends calls to a cluster and also needs its name or capabilities. */
export interface ClusterProps {
  client: ContractClient;
  cluster: ClusterSummary;
}

/** The props of every view. */
export interface ViewProps extends ClusterProps {
  /** The newest item of the shared overview stream; null until the first. */
  overview: ClusterOverview | null;
  params: ViewParams;
}

/** The sentence in a view's header. */
export interface Sentence {
  /** The main statement, which has the colour of `tone`. */
  lead: string;
  rest: string;
  tone: 'plain' | 'warn' | 'danger';
}

/** Saved routes and recent commands can contain these names of views. */
const FORMER_NAMES = new Map([
  ['diff', 'compare'],
  ['notes', 'store-comparison'],
]);

/** Returns the current name of a view whose name was read from stored data. */
export function currentViewName(name: string): string {
  return FORMER_NAMES.get(name) ?? name;
}
