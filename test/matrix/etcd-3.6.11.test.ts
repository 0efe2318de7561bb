import { matrixOf } from './matrix.ts';

// What is special of it concerns users with few rights, and learners.
matrixOf('3.6.11', [], ['prefixUser', 'learner']);
