import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { freeName, nameProblem } from '#lib/cluster-names.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { LocalForm } from './add-cluster.svelte.ts';

const others = [summary({ name: 'dev' }), summary({ name: 'dev-2' })];

describe('cluster names', () => {
  it('must be non-empty, short and unused, and freeName suggests an unused one', () => {
    expect(nameProblem('  ', [])).toBe('errName');
    expect(nameProblem('x'.repeat(65), [])).toBe('errNameLong');
    expect(nameProblem(' dev ', others)).toBe('errNameTaken');
    expect(nameProblem('dev-3', others)).toBeNull();
    expect(freeName('dev', others)).toBe('dev-3');
    expect(freeName('lab', others)).toBe('lab');
  });
});

describe('LocalForm', () => {
  it('creates a cluster with the entered name, node count and port', async () => {
    const fake = new FakeClient();
    const form = new LocalForm(fake.client, ' lab ');
    form.nodes = '5';
    form.port = '3000';
    const done = form.submit(others);
    expect(form.call.isRunning).toBe(true);
    expect(fake.lastCall('clusters.createLocal').input).toEqual({
      name: 'lab',
      nodes: 5,
      basePort: 3_000,
    });
    fake.lastCall('clusters.createLocal').resolve(summary({ id: 'new' }));
    expect(await done).toMatchObject({ id: 'new' });
    expect(form.call.isRunning).toBe(false);
  });

  it('sends nothing while a field is invalid, and shows an error from the main process', async () => {
    const fake = new FakeClient();
    const form = new LocalForm(fake.client, 'dev');
    expect(await form.submit(others)).toBeNull();
    form.name = 'lab';
    form.port = '80';
    expect(form.portProblem).toBe('errPort');
    expect(await form.submit(others)).toBeNull();
    expect(fake.calls).toEqual([]);
    form.port = '2379';
    const done = form.submit(others);
    const error = new ContractCallError('PortInUse', 'port 2379 is taken', 'Choose another.');
    fake.lastCall('clusters.createLocal').reject(error);
    expect(await done).toBeNull();
    expect(form.call.errorText).toBe('Port 2379 is taken. Choose another.');
  });
});
