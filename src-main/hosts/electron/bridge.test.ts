import { describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { toCloneable } from '#common/cloneable.ts';
import type { ServerFrame } from '#contract/wire.ts';
import type { App } from '#services/app/app.ts';
import { Session } from '#services/session/dispatcher.ts';
import { featuresOf } from '#services/testing/features.ts';
import { APP_URL, CHANNELS } from '../security/window-policy.ts';
import { Bridge } from './bridge.ts';
import { windowEnvironment } from './launch.ts';

const ours = { frameUrl: APP_URL, isMainFrame: true };
const call = { t: 'call', id: 1, name: 'storeComparison.topics', input: {} };

function setUp() {
  const sessions: Session[] = [];
  const features = featuresOf({ 'storeComparison.topics': () => [] });
  const app: Pick<App, 'openSession'> = {
    openSession(send: (frame: ServerFrame) => void) {
      const session = new Session(features, send, silentLogger);
      sessions.push(session);
      return session;
    },
  };
  const sent: [string, ...unknown[]][] = [];
  const page = { id: 1, send: (...message: [string, ...unknown[]]) => void sent.push(message) };
  return { bridge: new Bridge(app, silentLogger), page, sent, sessions };
}

const settle = () => new Promise((resolve) => setImmediate(resolve));

describe('Bridge', () => {
  it('forwards frames from the top frame of the app', async () => {
    const { bridge, page, sent } = setUp();
    bridge.onHello(page, ours);
    bridge.onFrame(page, ours, call);
    await settle();
    expect(sent).toEqual([[CHANNELS.frame, { t: 'result', id: 1, output: [] }]]);
  });

  it.each([
    { frameUrl: 'https://evil.example/', isMainFrame: true },
    { frameUrl: APP_URL, isMainFrame: false },
    { frameUrl: null, isMainFrame: true },
  ])('ignores %j', async (sender) => {
    const { bridge, page, sent, sessions } = setUp();
    bridge.onHello(page, sender);
    expect(sessions).toHaveLength(0);
    bridge.onHello(page, ours);
    bridge.onFrame(page, sender, call);
    await settle();
    expect(sent).toEqual([]);
  });

  it('starts a new session after a reload, and drops responses of the old one', async () => {
    const { bridge, page, sent, sessions } = setUp();
    bridge.onHello(page, ours);
    bridge.onFrame(page, ours, call);
    bridge.onHello(page, ours);
    await settle();
    expect(sessions).toHaveLength(2);
    expect(sent).toEqual([]);
  });

  it('closes the session of a renderer that sends an invalid frame', async () => {
    const { bridge, page, sent } = setUp();
    bridge.onHello(page, ours);
    bridge.onFrame(page, ours, 'nonsense');
    bridge.onFrame(page, ours, call);
    await settle();
    expect(sent).toEqual([[CHANNELS.closed]]);
  });
});

describe('toCloneable', () => {
  it('copies a pooled Buffer into an array of its exact size', () => {
    const pooled = Buffer.from('key');
    const output = toCloneable({ rows: [{ key: pooled, lease: null }], count: 1 });
    expect(output).toEqual({ rows: [{ key: new Uint8Array(pooled), lease: null }], count: 1 });
    const { key } = (output as { rows: { key: Uint8Array }[] }).rows[0] ?? {};
    expect(key?.buffer.byteLength).toBe(3);
    expect(structuredClone(output)).toEqual(output);
  });
});

describe('windowEnvironment', () => {
  it('sets the data folder and removes ELECTRON_RUN_AS_NODE', () => {
    const env = windowEnvironment({ PATH: '/bin', ELECTRON_RUN_AS_NODE: '1' }, '/data');
    expect(env).toEqual({ PATH: '/bin', RAFTDECK_DATA_DIR: '/data' });
  });
});
