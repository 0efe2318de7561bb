import { existsSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { HELP, parseArguments } from './arguments.ts';
import { etcdEngine, ourEngine } from './cluster.ts';
import { goPrograms } from './go-client.ts';
import { runMode } from './modes.ts';
import { describeMachine, machineLine, measureBusyCores } from './report/machine.ts';
import {
  captionOf,
  checkEtcd,
  checkIdle,
  checkOptions,
  isComplete,
  PAGE,
  publish,
} from './report/publish.ts';
import { markdown, Results } from './report/table.ts';

async function main(args: string[]): Promise<void> {
  const wanted = parseArguments(args);
  const { scale, only, json, before, noEtcd, tls } = wanted;
  if (wanted.help) {
    console.log(HELP);
    return;
  }
  if (before !== undefined && !existsSync(join(before, 'dist/main'))) {
    throw new Error(
      `--before needs the folder of a built checkout, but ${before} has no dist/main`,
    );
  }
  if (wanted.publish) checkOptions(wanted);
  const go = await goPrograms(
    !wanted.commands &&
      !wanted.remote &&
      !wanted.incident &&
      !wanted.window &&
      !wanted.connections &&
      !wanted.summaries &&
      !wanted.production,
  );
  const etcd = noEtcd ? undefined : etcdEngine(wanted.etcd ?? go?.etcd);
  if (etcd === undefined && !noEtcd) console.warn('etcd is not on PATH: figures without a ratio');
  const engines = [
    ourEngine(),
    ...(before === undefined ? [] : [ourEngine('before', before)]),
    ...(etcd === undefined ? [] : [etcd]),
  ].map((engine) => ({ ...engine, secure: tls }));
  const machine = describeMachine(etcd?.command);
  console.log(machineLine(machine));
  if (wanted.publish) {
    if (!noEtcd) checkEtcd(machine.etcd);
    checkIdle(await measureBusyCores());
  }

  const wants = (id: string) => only.length === 0 || only.some((part) => id.includes(part));
  const say = (line: string) => console.log(line);
  const results = new Results();
  const plan = { engines, scale, results, wants, say };
  const { tables, details } = await runMode(wanted, plan, go?.client);
  for (const { head, rows } of tables.filter(isComplete)) say(`\n${markdown(head, rows)}`);
  save(json, { machine, scale, samples: results.toJson(), ...details });

  if (wanted.publish) {
    checkIdle(await measureBusyCores());
    const written = publish(PAGE, tables, captionOf(args, machine));
    say(`\nWrote these tables to ${PAGE}: ${written.join(', ')}`);
  }
}

function save(file: string | undefined, figures: object): void {
  if (file !== undefined) writeFileSync(file, `${JSON.stringify(figures, undefined, 2)}\n`);
}

// Exit through the 'exit' handlers, which stop the servers and remove their data.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => process.exit(128 + constants.signals[signal]));
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(`bench: ${errorMessage(error)}`);
  process.exitCode = 1;
});
