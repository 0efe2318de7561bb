import { matrixOf } from './matrix.ts';

matrixOf('3.5.37', [], ['prefixUser']);
