import { matrixOf } from './matrix.ts';

// This version differs only for users with limited permissions and for learners.
matrixOf('3.6.11', [], ['prefixUser', 'learner']);
