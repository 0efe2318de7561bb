/** Commands that start at the same time while the app is closed. */
import { beforeAll, expect, it } from 'vitest';
import { inFull } from '../support/full.ts';
import { raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

it(
  'four commands record requests at the same time, and release the data folder',
  inFull,
  async () => {
    const env = { RAFTDECK_DATA_DIR: await tempDir() };
    const run = (line: string) => raftdeck(line.split(' '), env);
    expect(await run('clusters create dev --nodes 1').exit).toMatchObject({ code: 0 });
    const recorders = Array.from({ length: 4 }, () => run('requests --cluster dev'));
    for (const { stderr } of recorders) {
      await expect.poll(stderr, { timeout: 60_000 }).toContain('Recording requests on 1 node.');
    }
    expect(await run('keys put --cluster dev /a 1').exit).toMatchObject({ code: 0 });
  },
);
