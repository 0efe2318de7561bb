import { matrixOf } from './matrix.ts';

matrixOf('3.6.17', [], ['learner']);
