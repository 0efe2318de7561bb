import { matrixOf, SERVER_TOPOLOGIES } from './matrix.ts';

matrixOf('3.5.4', [], SERVER_TOPOLOGIES);
