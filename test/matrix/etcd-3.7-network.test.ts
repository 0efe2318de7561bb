import { matrixOf, NETWORK_TOPOLOGIES } from './matrix.ts';

matrixOf('3.7.4', [], NETWORK_TOPOLOGIES);
