import { matrixOf, WAYS_OF_SERVERS } from './matrix.ts';

matrixOf('raftdeck', ['learner'], [...WAYS_OF_SERVERS, 'paused']);
