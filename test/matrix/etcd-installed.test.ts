import { matrixOf, SERVER_TOPOLOGIES } from './matrix.ts';

matrixOf('installed', [], SERVER_TOPOLOGIES);
