import { matrixOf, WAYS_OF_SERVERS } from './matrix.ts';

matrixOf('installed', [], WAYS_OF_SERVERS);
