import { matrixOf, SERVER_TOPOLOGIES } from './matrix.ts';

matrixOf('raftdeck', ['learner'], [...SERVER_TOPOLOGIES, 'paused']);
