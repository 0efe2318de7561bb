import type { NewVersion } from '../../contract/app/app.ts';

const TIMEOUT_MS = 10_000;

/** Returns the URL of the project's latest release; null unless the homepage is on GitHub. */
export function releasesOf(homepage: string | undefined): string | null {
  return homepage?.startsWith('https://github.com/') ? `${homepage}/releases/latest` : null;
}

/** Reads the latest version from GitHub's redirect, whose URL ends in the release tag. Nothing is downloaded. */
export async function findNewer(releases: string, version: string): Promise<NewVersion | null> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const { headers } = await fetch(releases, { method: 'HEAD', redirect: 'manual', signal });
  const newest = /\/releases\/tag\/v(\d+\.\d+\.\d+)$/.exec(headers.get('location') ?? '')?.[1];
  if (newest === undefined || !isNewer(newest, version)) return null;
  return { version: newest, url: releases };
}

function isNewer(version: string, than: string): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) > 0;
}
