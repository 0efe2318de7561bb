import { EVERY_TOPOLOGY, matrixOf } from './matrix.ts';

matrixOf('3.7.4', ['root'], EVERY_TOPOLOGY);
