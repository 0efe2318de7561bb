import { matrixOf, WAYS_OF_SERVERS } from './matrix.ts';

matrixOf('3.5.4', [], WAYS_OF_SERVERS);
