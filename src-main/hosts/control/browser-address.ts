/** Requests the address that a running app serves to browsers. */
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { readAddress } from './address.ts';
import { MAX_SILENCE_MS } from './heartbeat.ts';

const appAddressSchema = z.object({ url: z.string(), urlToOpen: z.string() });
/** The browser addresses of the app: one with the permanent token, and one with a single-use token. */
export type AppAddress = z.infer<typeof appAddressSchema>;

/** Returns null if the app has no browser address. */
function parseAppAddress(text: string): AppAddress | null {
  return text === '' ? null : appAddressSchema.parse(JSON.parse(text));
}

/**
 * Returns the browser address of the app that holds this data folder, or null if there is no app or it uses Electron.
 */
export async function runningAddress(dataDir: string): Promise<AppAddress | null> {
  const address = readAddress(dataDir);
  if (address === null) return null;
  const headers = { Authorization: `Bearer ${address.token}` };
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(MAX_SILENCE_MS);
    request({ socketPath: address.path, headers, signal }, (response) => {
      text(response).then(
        (body) => resolve(parseAppAddress(body)),
        () => resolve(null),
      );
    })
      .once('error', () => resolve(null))
      .end();
  });
}
