import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { isNewer } from '#base/version.ts';
import type { NewVersion } from '#contract/app/app.ts';
import { TlsAgent } from '#remote/tls/tls-agent.ts';
import { clientTlsContext } from '#remote/tls/tls-context.ts';

const TIMEOUT_MS = 10_000;

/** Returns the URL of the project's latest release; null unless the homepage is on GitHub. */
export function releasesOf(homepage: string | undefined): string | null {
  return homepage?.startsWith('https://github.com/') ? `${homepage}/releases/latest` : null;
}

/** Reads the latest version from GitHub's redirect, whose URL ends in the release tag. Nothing is downloaded. */
export async function findNewer(releases: string, version: string): Promise<NewVersion | null> {
  const options = { method: 'HEAD', agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const request = releases.startsWith('https:')
    ? httpsRequest(releases, {
        ...options,
        agent: new TlsAgent({ secureContext: clientTlsContext() }),
      })
    : httpRequest(releases, options);
  const [response] = (await once(request.on('error', () => {}).end(), 'response')) as [
    IncomingMessage,
  ];
  const { headers } = response.resume();
  const newest = /\/releases\/tag\/v(\d+\.\d+\.\d+)$/.exec(headers.location ?? '')?.[1];
  if (newest === undefined || !isNewer(newest, version)) return null;
  return { version: newest, url: releases };
}
