import { matrixOf, SERVER_TOPOLOGIES } from './matrix.ts';

matrixOf('3.7.4', ['root'], SERVER_TOPOLOGIES);
