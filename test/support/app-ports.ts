/** Runs before each test file, so that an in-process app gets its own ports, as a spawned app does. */
import { appEnv } from './tools.ts';

process.env.RAFTDECK_BASE_PORT = appEnv().RAFTDECK_BASE_PORT;
